package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/fn/embedded"
	"weir/stream/sql/parse"
)

// arrangeInputs returns the arguments that follow the name of a model, in the order of its inputs.
func (b *binder) arrangeInputs(m *namedModel, args []ast.Node) ([]ast.Node, error) {
	first := slices.IndexFunc(args, isNamed)
	if first < 0 || !b.rules.Supports(feature.NamedInputs) {
		return args, b.checkInputOrder(m, args)
	}
	exact, folded := map[string]int{}, map[string]int{}
	for i, in := range m.Inputs {
		if _, twice := folded[foldASCII(in.Name)]; twice {
			folded[foldASCII(in.Name)] = -1 // only the exact names tell these apart
		} else {
			folded[foldASCII(in.Name)] = i
		}
		exact[in.Name] = i
	}
	out := make([]ast.Node, max(len(m.Inputs), first))
	copy(out, args[:first])
	for _, n := range args[first:] {
		arg, ok := n.(*ast.NamedArgExpr)
		if !ok {
			return nil, b.errorf(n.Location(), stateSyntax,
				"positional argument cannot follow named argument")
		}
		at, ok := exact[arg.Name]
		if !ok {
			at, ok = folded[foldASCII(arg.Name)]
		}
		if !ok || at < 0 {
			return nil, b.inputsError(n.Location(), "model %q has no input %q", m.name, arg.Name)
		}
		if out[at] != nil {
			return nil, b.errorf(n.Location(), stateSyntax, "argument name %q used more than once",
				arg.Name)
		}
		out[at] = arg.Arg
	}
	if at := slices.Index(out, nil); at >= 0 {
		return nil, b.inputsError(args[first].Location(), "input %q of model %q is missing",
			m.Inputs[at].Name, m.name)
	}
	return out, b.checkPositions(m, out, first)
}

// inputsError returns the error for arguments that do not match the inputs of a model.
func (b *binder) inputsError(at int, format string, args ...any) error {
	e := b.errorf(at, "42883", format, args...)
	e.Hint = "SELECT inputs FROM weir_models lists them."
	return e
}

// checkInputOrder rejects arguments that appear to be in another order than the model's inputs,
// since swapped features would give wrong scores without an error.
func (b *binder) checkInputOrder(m *namedModel, args []ast.Node) error {
	if len(args) == 1 {
		if array, ok := withoutCasts(args[0]).(*ast.ArrayExpr); ok {
			args = Items(array.Elements)
		}
	}
	return b.checkPositions(m, args, len(args))
}

// checkPositions checks the first arguments, which are passed by position. A plain column must not
// have the name of another input. An expression may read such a column, as in km / stops, but only
// if the argument of that input reads it too.
func (b *binder) checkPositions(m *namedModel, args []ast.Node, positional int) error {
	if len(args) != len(m.Inputs) {
		return nil
	}
	positions := map[string]int{}
	for i, in := range m.Inputs {
		positions[foldASCII(in.Name)] = i // a model file keeps the case that SQL folds
	}
	columns, inPlace := make([][]*ast.ColumnRef, len(args)), map[string]bool{}
	for i, n := range args {
		own := foldASCII(m.Inputs[i].Name)
		columns[i] = columnsRead(n)
		inPlace[own] = inPlace[own] || slices.ContainsFunc(columns[i], func(ref *ast.ColumnRef) bool {
			return foldASCII(LastPart(ref.Fields)) == own
		})
	}
	for i, n := range args[:positional] {
		_, plain := withoutCasts(n).(*ast.ColumnRef)
		for _, ref := range columns[i] {
			name := LastPart(ref.Fields)
			at, named := positions[foldASCII(name)]
			if !named || foldASCII(name) == foldASCII(m.Inputs[i].Name) ||
				!plain && (inPlace[foldASCII(name)] || at >= positional ||
					b.rules.Has(legacy.SwappedInputsInExpressions)) {
				continue
			}
			e := b.errorf(n.Location(), stateBadParameter,
				"%q is input %d of model %q, but is passed as input %d", name, at+1, m.name, i+1)
			e.Hint = "Pass the inputs in the order that weir_models shows, or rename the column."
			if !plain {
				e.Hint = "Pass the inputs in the order that weir_models shows, or as name => value."
			}
			return e
		}
	}
	return nil
}

// columnsRead returns the columns in an argument of a model. It skips subqueries and calls of
// models, whose columns mean something else. No node is thus visited for two calls.
func columnsRead(arg ast.Node) (refs []*ast.ColumnRef) {
	parse.Visit(withoutCasts(arg), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ColumnRef:
			refs = append(refs, n)
		case *ast.SubLink:
			return false
		case *ast.FuncCall:
			_, model := modelResults[embedded.ModelPrefix+LastPart(n.Funcname)]
			return !model
		}
		return true
	})
	return refs
}
