package ddl

import (
	"encoding/base64"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/fn/library"
	"weir/stream/sql/call"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
	"weir/stream/wasm"
)

// isWasm reports whether a language is WebAssembly, and the network's protocol version has it.
func (b *Binder) isWasm(language string) bool {
	return b.Options.Modules && strings.EqualFold(language, "wasm")
}

// moduleBody binds AS 'module' [, 'export']. The module is in base64, or is the hash of a blob.
// Unless Options.LoadModules is set, it leaves the function without a body and runs no code.
func (b *Binder) moduleBody(
	s *ast.CreateFunctionStmt, st *statement.CreateFunction, as []string,
) error {
	f, at := st.Function, b.Raw.Offset
	switch {
	case len(as) == 0 || s.SQLBody != nil:
		return b.Errorf(at, "42P13", "LANGUAGE wasm needs AS 'module in base64', 'export'")
	case f.Kind() == catalog.TableFunction:
		return b.Unsupported(at, "a table function in WebAssembly is",
			"Return an array, and call unnest.")
	}
	code, err := b.moduleBlob(as[0])
	if err != nil {
		return err
	}
	m := catalog.Module{Hash: code.Hash(), Export: f.Name}
	if len(as) > 1 {
		m.Export = as[1]
	}
	st.Module = code
	if before, after, found := substr.Cut(f.SQL, as[0]); found {
		f.SQL = before + m.Hash.String() + after
	}
	f.Options = b.WithBindings(f.Options, b.Bindings)
	if b.Options.LoadModules {
		if err := b.loadModule(f, code, &m); err != nil {
			return b.At(at, err)
		}
	}
	f.SetModule(m)
	return nil
}

func (b *Binder) moduleBlob(text string) (*blob.Blob, error) {
	if _, ok := blob.ParseHash(text); ok {
		return b.Blob(text, b.Raw.Offset)
	}
	b.Pay(len(text) / 8)
	code, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if err != nil || len(code) == 0 {
		return nil, b.Errorf(b.Raw.Offset, scope.StateBadParameter,
			"a module must be given in base64, or by the SHA-256 of an uploaded blob")
	}
	return blob.New(code), nil
}

// loadModule checks a module against the signature of f, and sets the body of f and the work of m.
//
// It does not use the blob's cache, so that a refused module is not retained. The first call then
// loads the module again, which is why loading is charged twice.
func (b *Binder) loadModule(f *catalog.Function, code *blob.Blob, m *catalog.Module) error {
	limit := min(wasm.MaxLoadWork, b.Left()/2)
	module, work, err := wasm.Load(code.Bytes(), limit)
	if err != nil && err.SQLState == value.StateTooLarge && limit < wasm.MaxLoadWork {
		work = limit + 1 // the statement's own budget is the cause
	}
	if b.Pay(2 * cost.Unit * int(work)); err != nil {
		return err
	}
	m.Work = uint32(work)
	s := wasm.Signature{Result: b.plainType(f.Result), Strict: f.Strict}
	for _, a := range f.Args {
		s.Args = append(s.Args, b.plainType(a.Type))
	}
	args := []expr.Expr{expr.NewBlob(code), expr.Const{D: value.NewText(m.Export), T: scope.TextType}}
	if f.Kind() == catalog.AggregateFunction {
		a, work, err := module.Aggregate(m.Export, s, min(wasm.MaxInitWork, b.Left()))
		if b.Pay(cost.Unit * int(work)); err != nil {
			return err
		}
		return b.moduleAggregate(f, s, args, len(a.NewSums()))
	}
	if _, err := module.Scalar(m.Export, s); err != nil {
		return err
	}
	body, fault := b.moduleResult(f,
		&expr.Call{Fn: embedded.ModuleCall(s), Args: withParameters(args, f), T: s.Result})
	if fault != nil {
		return fault
	}
	f.Body = expr.AppendExpr(nil, body)
	return b.CheckExpr(body, argumentTypes(f))
}

// moduleResult parses the text that a module returns for json or a text-backed type.
func (b *Binder) moduleResult(f *catalog.Function, call *expr.Call) (expr.Expr, error) {
	if call.T == f.Result {
		return call, nil
	}
	return b.CastTo(scope.Scalar{Expr: call}, f.Result, true)
}

func withParameters(args []expr.Expr, f *catalog.Function) []expr.Expr {
	for i, t := range argumentTypes(f) {
		args = append(args, scope.ColumnAt(i, t))
	}
	return args
}

func int4Const(n int) expr.Expr { return expr.Const{D: value.NewInt4(int32(n)), T: scope.Int4Type} }

// moduleAggregate sets the body of an additive aggregate: the built-in sum adds both halves of each
// term, and the module computes the result from those sums. export holds the blob and the name.
func (b *Binder) moduleAggregate(
	f *catalog.Function, s wasm.Signature, export []expr.Expr, sums int,
) error {
	sum, _ := library.ResolveAggregate("sum", []value.Type{scope.Int8Type})
	terms := &expr.Call{
		Fn: embedded.ModuleMap(s), T: value.Of(value.Bytea),
		Args: withParameters([]expr.Expr{export[0], export[1], int4Const(sums)}, f),
	}
	var calls []expression.AggCall
	var halves [2][]scope.Scalar
	for i := range 2 * sums {
		half := &expr.Call{Fn: embedded.Term, Args: []expr.Expr{terms, int4Const(i)}, T: scope.Int8Type}
		calls = append(calls,
			expression.AggCall{Func: sum.Func, Name: "sum", Arg: half, Type: sum.Result})
		halves[i%2] = append(halves[i%2], scope.Scalar{Expr: scope.ColumnAt(i, sum.Result)})
	}
	root := &expr.Call{Fn: embedded.ModuleFinal(s), Args: export, T: s.Result}
	for _, list := range halves {
		array, err := b.Apply(0, "ARRAY[]", list...)
		if err != nil {
			return err
		}
		root.Args = append(root.Args, array.Expr)
	}
	result, err := b.moduleResult(f, root)
	if err != nil {
		return err
	}
	f.Body = call.EncodeAggregate(result, calls)
	b.Pay(len(f.Body))
	return b.CheckExpr(result, nil)
}
