package call

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/embedded"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

var float8Type = value.Of(value.Float8)

// modelResults maps the functions of models to their result types.
var modelResults = map[string]value.Type{
	embedded.Predict:    float8Type,
	embedded.PredictAll: value.ArrayOf(float8Type),
	embedded.PredictWhy: value.Of(value.JSONB),
}

// Model is a model that a statement has named.
type Model struct {
	*catalog.Model
	Name string
}

// FindModel returns the function that stores the named model, or nil.
func (b *Binder) FindModel(schema, name string, at int) (*catalog.Function, error) {
	in := b.Catalog
	if schema != "" {
		id, err := b.Schema(schema, at)
		if err != nil {
			return nil, err
		}
		in = in.Within(id)
	}
	for _, f := range b.Candidates(in, schema, name) {
		if f.IsModel() {
			return f, nil
		}
	}
	return nil, nil
}

// NoModel returns the error for a model that does not exist.
func (b *Binder) NoModel(name string, at int) error {
	e := b.Errorf(at, scope.StateNoObject, "model %q does not exist", name)
	e.Hint = "SELECT * FROM weir_models lists the models."
	return e
}

// ReadyModel resolves the argument that names a model, and records the dependency on it.
func (b *Binder) ReadyModel(n ast.Node) (*Model, error) {
	at := n.Location()
	var parts []string
	if ref, ok := n.(*ast.ColumnRef); ok {
		parts, _ = scope.NameParts(ref.Fields)
	}
	if len(parts) == 0 || len(parts) > 2 {
		return nil, b.Errorf(at, scope.StateMismatch, "this argument must be the name of a model")
	}
	schema, name := "", parts[len(parts)-1]
	if len(parts) == 2 {
		schema = parts[0]
	}
	f, err := b.FindModel(schema, name, at)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return nil, b.NoModel(name, at)
	}
	for _, o := range f.Options {
		b.Pay(len(o.Value) / 4)
	}
	m := f.Model()
	if m == nil {
		return nil, b.NoModel(name, at)
	}
	if !m.Ready() {
		e := b.Errorf(at, "55000", "model %q is still being trained", name)
		if e.Hint = "SELECT * FROM weir_models shows the progress."; !m.Training() {
			e.Message, e.Detail = fmt.Sprintf("the training of model %q has failed", name), m.Failure
			e.Hint = "Train it again with CREATE OR REPLACE MODEL."
		}
		return nil, e
	}
	b.NoteBinding(catalog.ClassFunction, schema, name, f.ID)
	b.CallsUDF, b.RunsBlobs = true, true
	return &Model{m, name}, nil
}

// modelCall binds predict(model, ...) and its relatives. ok is false for any other call. A user's
// function of the same name takes precedence, because it may be older.
func (b *Binder) modelCall(f *ast.FuncCall, name string, c *expression.Context) (
	s scope.Scalar, ok bool, err error,
) {
	list := scope.Items(f.Args)
	if _, ok := modelResults[embedded.ModelPrefix+name]; !ok || !b.Options.Models || len(list) == 0 {
		return s, false, nil
	}
	if len(f.Funcname.Items) == 1 && slices.ContainsFunc(b.Candidates(b.Catalog, "", name),
		func(o *catalog.Function) bool { return len(o.Args) >= len(list) }) {
		return s, false, nil
	}
	m, err := b.ReadyModel(list[0])
	if err != nil {
		return s, true, err
	}
	if err := b.CheckInputOrder(m, list[1:]); err != nil {
		return s, true, err
	}
	args, err := b.Exprs(&ast.NodeList{Items: list[1:]}, c)
	if err != nil {
		return s, true, err
	}
	e, err := b.CallModel(embedded.ModelPrefix+name, m, args, f.Location())
	return scope.Scalar{Expr: e, At: f.Location()}, true, err
}

// CheckInputOrder rejects a column that has the name of another of the model's inputs than the one
// in its position, since swapped features would give wrong scores without an error.
func (b *Binder) CheckInputOrder(m *Model, args []ast.Node) error {
	if len(args) == 1 {
		if array, ok := withoutCasts(args[0]).(*ast.ArrayExpr); ok {
			args = scope.Items(array.Elements)
		}
	}
	if len(args) != len(m.Inputs) {
		return nil
	}
	positions := map[string]int{}
	for i, in := range m.Inputs {
		positions[foldASCII(in.Name)] = i // a model file keeps the case that SQL folds
	}
	for i, n := range args {
		ref, ok := withoutCasts(n).(*ast.ColumnRef)
		if !ok {
			continue
		}
		name := scope.LastPart(ref.Fields)
		at, named := positions[foldASCII(name)]
		if named && foldASCII(name) != foldASCII(m.Inputs[i].Name) {
			e := b.Errorf(n.Location(), scope.StateBadParameter,
				"%q is input %d of model %q, but is passed as input %d", name, at+1, m.Name, i+1)
			e.Hint = "Pass the inputs in the order that weir_models shows, or rename the column."
			return e
		}
	}
	return nil
}

func withoutCasts(n ast.Node) ast.Node {
	n = scope.StripParens(n)
	if cast, ok := n.(*ast.TypeCast); ok {
		return withoutCasts(cast.Arg)
	}
	return n
}

func foldASCII(name string) string {
	folded := []byte(name)
	for i, c := range folded {
		if 'A' <= c && c <= 'Z' {
			folded[i] += 'a' - 'A'
		}
	}
	return string(folded)
}

// CallModel returns the call of a function of package embedded.
func (b *Binder) CallModel(function string, m *Model, args []scope.Scalar, at int) (
	expr.Expr, error,
) {
	inputs, err := b.modelInputs(m, args, at)
	if err != nil {
		return nil, err
	}
	call := &expr.Call{T: modelResults[function]}
	call.Args = []expr.Expr{&expr.Blob{Hash: m.Hash, Data: b.Catalog.Blob(m.Hash)}}
	if function == embedded.PredictWhy {
		names := make([]value.Datum, len(m.Inputs))
		for i, in := range m.Inputs {
			names[i] = value.NewText(in.Name)
		}
		call.Args = append(call.Args,
			expr.Const{D: value.NewArray(scope.TextType, names), T: value.ArrayOf(scope.TextType)})
	}
	if len(call.Args)+len(inputs) > fn.MaxArgs {
		if inputs, err = packInputs(inputs); err != nil {
			return nil, b.At(at, err)
		}
	}
	call.Args = append(call.Args, inputs...)
	kinds := make([]fn.Shape, len(call.Args))
	for i, a := range call.Args {
		kinds[i] = fn.ShapeOf(a.Type())
	}
	call.Fn = (&fn.Form{Name: function}).ID(kinds)
	b.PayExpr(call)
	return call, nil
}

// packInputs groups the inputs into records.
func packInputs(inputs []expr.Expr) (rows []expr.Expr, _ error) {
	for part := range slices.Chunk(inputs, fn.MaxArgs) {
		fields := make([]value.Field, len(part))
		for i, e := range part {
			fields[i] = value.Field{Name: "f" + strconv.Itoa(i+1), Type: e.Type()}
		}
		t, err := value.RecordOf(fields)
		if err != nil {
			return nil, err
		}
		rows = append(rows, &expr.Row{Args: part, T: t})
	}
	return rows, nil
}

// modelInputs converts the arguments to the types of a model's inputs. A single array can stand for
// the inputs if all are numbers.
func (b *Binder) modelInputs(m *Model, args []scope.Scalar, at int) ([]expr.Expr, error) {
	if len(args) == 1 && args[0].Type().Kind == value.Array && args[0].Type().Elem.IsNumber() &&
		!slices.ContainsFunc(m.Inputs, func(in catalog.Argument) bool { return in.Type != float8Type }) {
		e, err := b.CoerceImplicit(args[0], value.ArrayOf(float8Type))
		return []expr.Expr{e}, err
	}
	if len(args) != len(m.Inputs) {
		e := b.Errorf(at, "42883", "model %q has %d inputs, not %d", m.Name, len(m.Inputs), len(args))
		e.Hint = "SELECT inputs FROM weir_models lists them."
		return nil, e
	}
	out := make([]expr.Expr, len(args))
	for i, a := range args {
		in, err := m.Inputs[i], error(nil)
		switch kind := a.Type().Kind; {
		case a.Untyped() || in.Type.Kind == value.Text && kind == value.Text:
			out[i], err = b.CoerceImplicit(a, in.Type)
		case in.Type == float8Type && IsFeature(a.Type()):
			out[i], err = b.Feature(a)
		default:
			err = b.Errorf(a.At, scope.StateMismatch, "input %q of model %q has type %s, not %s",
				in.Name, m.Name, in.Type, a.Type())
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// IsFeature reports whether Feature accepts a type.
func IsFeature(t value.Type) bool { return t.Kind.IsNumber() || t.Kind == value.Bool }

// Feature converts a number or a boolean to float8.
func (b *Binder) Feature(s scope.Scalar) (e expr.Expr, err error) {
	if s.Type().Kind == value.Bool {
		if s.Expr, err = b.CastTo(s, scope.Int4Type, true); err != nil {
			return nil, err
		}
	}
	return b.CastTo(s, float8Type, true)
}
