package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/value"
)

// volatileCall binds the volatile functions: random values and the sequence functions. ok is false
// for other functions.
func (b *binder) volatileCall(
	f *ast.FuncCall, name string, c *exprContext,
) (s scalar, ok bool, err error) {
	if !b.rules.Supports(feature.VolatileFunctions) || b.forProof {
		return s, false, nil
	}
	at, args := f.Location(), Items(f.Args)
	count := map[string][2]int{
		"nextval": {1, 1}, "currval": {1, 1}, "setval": {2, 3}, "lastval": {},
		"random": {}, "gen_random_uuid": {}, "uuid_generate_v4": {},
	}
	want, ok := count[name]
	if !ok || len(args) < want[0] || len(args) > want[1] {
		return s, false, nil
	}
	if err := b.useVolatile(at, name, c); err != nil {
		return s, true, err
	}
	b.info.Recalls = b.info.Recalls || name == "currval" || name == "lastval"
	switch name {
	case "random":
		return volatileScalar(at, volatile.Random, value.Float8), true, nil
	case "gen_random_uuid", "uuid_generate_v4":
		return volatileScalar(at, volatile.UUID, value.UUID), true, nil
	case "lastval":
		return volatileScalar(at, volatile.Last, value.Int8, number(0)), true, nil
	}
	seq, err := b.sequenceID(args[0], c)
	if err != nil {
		return s, true, err
	}
	switch name {
	case "nextval":
		return volatileScalar(at, volatile.Next, value.Int8, seq), true, nil
	case "currval":
		return volatileScalar(at, volatile.Last, value.Int8, seq), true, nil
	}
	b.info.Sets = true
	list := []expr.Expr{seq, nil, expr.Const{D: value.NewBool(true), T: boolType}}
	for i, n := range args[1:] {
		v, err := b.bindExpr(n, c)
		if err != nil {
			return s, true, err
		}
		if list[i+1], err = b.coerceAssign(v,
			[...]value.Type{Int8Type, boolType}[i]); err != nil {
			return s, true, err
		}
	}
	return volatileScalar(at, volatile.Set, value.Int8, list...), true, nil
}

// useVolatile records the call of a volatile function, unless its place cannot have one.
func (b *binder) useVolatile(at int, name string, c *exprContext) error {
	switch {
	case b.inView && !b.inPlainView || b.forProof:
		return b.unsupported(at, name+"() in "+b.placeOf(c)+" is",
			"Every validator must get the same value.")
	case c.noTime:
		return b.unsupported(at, name+"() in "+c.clause+" is",
			"Store its result in a column, and use that column.")
	}
	b.hasVolatile = true
	return nil
}

// sameForAllRows reports whether v calls no volatile function other than currval and lastval.
func (b *binder) sameForAllRows(v expr.Expr) bool {
	return walkWhile(v, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return !ok || c.Fn == volatile.Last || !expr.Draws(&expr.Call{Fn: c.Fn})
	})
}

func volatileScalar(at int, id fn.Func, result value.Kind, args ...expr.Expr) scalar {
	return scalar{expr: &expr.Call{Fn: id, Args: args, T: value.Of(result)}, at: at}
}

func number(n int64) expr.Expr { return expr.Const{D: value.NewInt8(n), T: Int8Type} }

// sequenceID binds a sequence name, given as text or as 'name'::regclass, and returns the
// sequence's ID as a constant.
func (b *binder) sequenceID(n ast.Node, c *exprContext) (expr.Expr, error) {
	n = StripParens(n)
	for {
		cast, ok := n.(*ast.TypeCast)
		if !ok || LastPart(cast.TypeName.Names) != "regclass" {
			break
		}
		n = StripParens(cast.Arg)
	}
	if f, ok := n.(*ast.FuncCall); ok && calledName(f) == "pg_get_serial_sequence" {
		return b.serialSequence(f)
	}
	s, err := b.bindExpr(n, c)
	if err != nil {
		return nil, err
	}
	if s, err = b.coerceUntyped(s, textType); err != nil {
		return nil, err
	}
	at := n.Location()
	name, constant := b.constantOf(s.expr)
	switch {
	case s.typ().Kind != value.Text || !constant:
		return nil, b.unsupported(at, "a sequence whose name is computed is",
			"Write the name as a string literal.")
	case name.IsNull(): // a parameter that has no value yet
		return expr.Const{T: Int8Type}, nil
	}
	r := b.relationFromText(name.S)
	switch {
	case r == nil:
		return nil, b.errorf(at, stateNoTable, "relation %q does not exist", name.S)
	case r.Kind != catalog.Numbers:
		return nil, b.errorf(at, stateWrongObject, "%q is not a sequence", r.Name)
	}
	return b.sequenceConstant(r, at)
}

// sequenceConstant returns the ID of a sequence. Stored text is confined by its bindings, so it
// must not reach any other sequence through a parameter or the caller's search path. That is
// harmless only if the owner of a table function calls it directly.
func (b *binder) sequenceConstant(seq *catalog.Relation, at int) (expr.Expr, error) {
	if x := b.expansion; b.inStoredFunction() && !b.rules.Has(legacy.DefinitionsChangeSequences) &&
		(x.depth > 1 || b.inPlainView || x.function.Owner != b.opts.Role) {
		named := b.opts.Bindings
		b.PaySearch(len(named))
		if !slices.ContainsFunc(named, func(o catalog.Binding) bool { return o.ID == seq.ID }) {
			return nil, b.unsupported(at,
				"a sequence that was not named when a definition was created is",
				"Define it again, with the schema and the name as a string literal.")
		}
	}
	return number(int64(seq.ID)), nil
}

// serialSequence resolves pg_get_serial_sequence at bind time. Applications pass its result to
// setval, and validators do not implement the function.
func (b *binder) serialSequence(f *ast.FuncCall) (expr.Expr, error) {
	var names []string
	for _, n := range Items(f.Args) {
		n = StripParens(n)
		if cast, ok := n.(*ast.TypeCast); ok {
			n = StripParens(cast.Arg)
		}
		if k, ok := n.(*ast.A_Const); ok {
			if s, ok := k.Val.(*ast.String); ok {
				names = append(names, s.SVal)
			}
		}
	}
	if len(names) != 2 {
		return nil, b.unsupported(f.Location(), "a sequence whose name is computed is",
			"Write the table and column names as string literals.")
	}
	r := b.relationFromText(names[0])
	if r == nil {
		return nil, b.errorf(f.Location(), stateNoTable, "relation %q does not exist", names[0])
	}
	i := slices.IndexFunc(r.Columns, func(c catalog.Column) bool { return c.Name == names[1] })
	if i < 0 {
		return nil, b.errorf(f.Location(), stateNoColumn, "column %q of relation %q does not exist",
			names[1], r.Name)
	}
	if seq := b.catalog.OwnedBy(r.ID, i); seq != nil {
		if !b.rules.Has(legacy.DefinitionsChangeSequences) {
			b.noteRelation(b.catalog.SchemaName(seq.Schema), seq.Name, seq)
		}
		return b.sequenceConstant(seq, f.Location())
	}
	return expr.Const{T: Int8Type}, nil // NULL, as in PostgreSQL
}
