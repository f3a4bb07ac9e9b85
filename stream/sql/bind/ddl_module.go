package bind

import (
	"encoding/base64"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/substr"
	"weir/protocol/feature"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/fn/library"
	"weir/stream/sql/statement"
	"weir/stream/value"
	"weir/stream/wasm"
)

// isWasm reports whether a language is WebAssembly, and the network's protocol version has it.
func (b *binder) isWasm(language string) bool {
	return b.rules.Supports(feature.Modules) && strings.EqualFold(language, "wasm")
}

// moduleBody binds AS 'module' [, 'export']. The module is in base64, or is the hash of a blob.
// Unless Options.LoadModules is set, it leaves the function without a body and runs no code.
func (b *binder) moduleBody(
	s *ast.CreateFunctionStmt, st *statement.CreateFunction, as []string,
) error {
	f, at := st.Function, b.raw.Offset
	switch {
	case len(as) == 0 || s.SQLBody != nil:
		return b.errorf(at, "42P13", "LANGUAGE wasm needs AS 'module in base64', 'export'")
	case f.Kind() == catalog.TableFunction:
		return b.unsupported(at, "a table function in WebAssembly is",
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
	f.Options = b.withBindings(f.Options, b.info.Bindings)
	if b.opts.LoadModules {
		if err := b.loadModule(f, code, &m); err != nil {
			return b.positioned(at, err)
		}
	}
	f.SetModule(m)
	return nil
}

func (b *binder) moduleBlob(text string) (*blob.Blob, error) {
	if _, ok := blob.ParseHash(text); ok {
		return b.blob(text, b.raw.Offset)
	}
	b.Pay(len(text) / 8)
	code, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if err != nil || len(code) == 0 {
		return nil, b.errorf(b.raw.Offset, stateBadParameter,
			"a module must be given in base64, or by the SHA-256 of an uploaded blob")
	}
	return blob.New(code), nil
}

// loadModule checks a module against the signature of f, and sets the body of f and the work of m.
//
// It does not use the blob's cache, so that a refused module is not retained. The first call then
// loads the module again, which is why loading is charged twice.
func (b *binder) loadModule(f *catalog.Function, code *blob.Blob, m *catalog.Module) error {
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
	args := []expr.Expr{expr.NewBlob(code), expr.Const{D: value.NewText(m.Export), T: textType}}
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
	return b.checkExpr(body, argumentTypes(f))
}

// moduleResult parses the text that a module returns for json or a text-backed type.
func (b *binder) moduleResult(f *catalog.Function, call *expr.Call) (expr.Expr, error) {
	if call.T == f.Result {
		return call, nil
	}
	return b.castTo(scalar{expr: call}, f.Result, true)
}

func withParameters(args []expr.Expr, f *catalog.Function) []expr.Expr {
	for i, t := range argumentTypes(f) {
		args = append(args, ColumnAt(i, t))
	}
	return args
}

func int4Const(n int) expr.Expr { return expr.Const{D: value.NewInt4(int32(n)), T: int4Type} }

// moduleAggregate sets the body of an additive aggregate: the built-in sum adds both halves of each
// term, and the module computes the result from those sums. export holds the blob and the name.
func (b *binder) moduleAggregate(
	f *catalog.Function, s wasm.Signature, export []expr.Expr, sums int,
) error {
	sum, _ := library.ResolveAggregate("sum", []value.Type{Int8Type})
	terms := &expr.Call{
		Fn: embedded.ModuleMap(s), T: value.Of(value.Bytea),
		Args: withParameters([]expr.Expr{export[0], export[1], int4Const(sums)}, f),
	}
	var calls []aggCall
	var halves [2][]scalar
	for i := range 2 * sums {
		half := &expr.Call{Fn: embedded.Term, Args: []expr.Expr{terms, int4Const(i)}, T: Int8Type}
		calls = append(calls,
			aggCall{function: sum.Func, name: "sum", arg: half, typ: sum.Result})
		halves[i%2] = append(halves[i%2], scalar{expr: ColumnAt(i, sum.Result)})
	}
	root := &expr.Call{Fn: embedded.ModuleFinal(s), Args: export, T: s.Result}
	for _, list := range halves {
		array, err := b.apply(0, "ARRAY[]", list...)
		if err != nil {
			return err
		}
		root.Args = append(root.Args, array.expr)
	}
	result, err := b.moduleResult(f, root)
	if err != nil {
		return err
	}
	f.Body = encodeAggregate(result, calls)
	b.Pay(len(f.Body))
	return b.checkExpr(result, nil)
}
