package call

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// volatileCall binds the volatile functions: random values and the sequence functions. ok is false
// for other functions.
func (b *Binder) volatileCall(
	f *ast.FuncCall, name string, c *expression.Context,
) (s scope.Scalar, ok bool, err error) {
	if !b.Options.Programs {
		return s, false, nil
	}
	at, args := f.Location(), scope.Items(f.Args)
	count := map[string][2]int{
		"nextval": {1, 1}, "currval": {1, 1}, "setval": {2, 3}, "lastval": {},
		"random": {}, "gen_random_uuid": {}, "uuid_generate_v4": {},
	}
	want, ok := count[name]
	if !ok || len(args) < want[0] || len(args) > want[1] {
		return s, false, nil
	}
	switch {
	case b.InView && !b.InPlainView:
		return s, true, b.Unsupported(at, name+"() in a materialized view is",
			"Every validator must get the same value.")
	case c.NoTime:
		return s, true, b.Unsupported(at, name+"() in "+c.Clause+" is", "")
	}
	b.HasVolatile = true
	b.CallsCurrval = b.CallsCurrval || name == "currval" || name == "lastval"
	switch name {
	case "random":
		return volatileScalar(at, volatile.Random, value.Float8), true, nil
	case "gen_random_uuid", "uuid_generate_v4":
		return volatileScalar(at, volatile.UUID, value.UUID), true, nil
	case "lastval":
		return volatileScalar(at, volatile.Last, value.Int8, number(0)), true, nil
	}
	seq, err := b.sequence(args[0], c)
	if err != nil {
		return s, true, err
	}
	switch name {
	case "nextval":
		return volatileScalar(at, volatile.Next, value.Int8, seq), true, nil
	case "currval":
		return volatileScalar(at, volatile.Last, value.Int8, seq), true, nil
	}
	b.CallsSetval = true
	list := []expr.Expr{seq, nil, expr.Const{D: value.NewBool(true), T: scope.BoolType}}
	for i, n := range args[1:] {
		v, err := b.Expr(n, c)
		if err != nil {
			return s, true, err
		}
		if list[i+1], err = b.CoerceAssign(v,
			[...]value.Type{scope.Int8Type, scope.BoolType}[i]); err != nil {
			return s, true, err
		}
	}
	return volatileScalar(at, volatile.Set, value.Int8, list...), true, nil
}

// SameForAllRows reports whether v calls no volatile function other than currval and lastval.
func (b *Binder) SameForAllRows(v expr.Expr) bool {
	return scope.WalkWhile(v, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return !ok || c.Fn == volatile.Last || !expr.Draws(&expr.Call{Fn: c.Fn})
	})
}

func volatileScalar(at int, id fn.Func, result value.Kind, args ...expr.Expr) scope.Scalar {
	return scope.Scalar{Expr: &expr.Call{Fn: id, Args: args, T: value.Of(result)}, At: at}
}

func number(n int64) expr.Expr { return expr.Const{D: value.NewInt8(n), T: scope.Int8Type} }

// sequence binds a sequence name, given as text or as 'name'::regclass, and returns the sequence's
// ID as a constant.
func (b *Binder) sequence(n ast.Node, c *expression.Context) (expr.Expr, error) {
	n = scope.StripParens(n)
	for {
		cast, ok := n.(*ast.TypeCast)
		if !ok || scope.LastPart(cast.TypeName.Names) != "regclass" {
			break
		}
		n = scope.StripParens(cast.Arg)
	}
	if f, ok := n.(*ast.FuncCall); ok && scope.CalledName(f) == "pg_get_serial_sequence" {
		return b.serialSequence(f)
	}
	s, err := b.Expr(n, c)
	if err != nil {
		return nil, err
	}
	if s, err = b.CoerceUntyped(s, scope.TextType); err != nil {
		return nil, err
	}
	at := n.Location()
	name, constant := b.ConstantOf(s.Expr)
	switch {
	case s.Type().Kind != value.Text || !constant:
		return nil, b.Unsupported(at, "a sequence whose name is computed is",
			"Write the name as a string literal.")
	case name.IsNull(): // a parameter that has no value yet
		return expr.Const{T: scope.Int8Type}, nil
	}
	r := b.RelationFromText(name.S)
	switch {
	case r == nil:
		return nil, b.Errorf(at, scope.StateNoTable, "relation %q does not exist", name.S)
	case r.Kind != catalog.Numbers:
		return nil, b.Errorf(at, scope.StateWrongObject, "%q is not a sequence", r.Name)
	}
	return number(int64(r.ID)), nil
}

// serialSequence resolves pg_get_serial_sequence at bind time. Applications pass its result to
// setval, and validators do not implement the function.
func (b *Binder) serialSequence(f *ast.FuncCall) (expr.Expr, error) {
	var names []string
	for _, n := range scope.Items(f.Args) {
		n = scope.StripParens(n)
		if cast, ok := n.(*ast.TypeCast); ok {
			n = scope.StripParens(cast.Arg)
		}
		if k, ok := n.(*ast.A_Const); ok {
			if s, ok := k.Val.(*ast.String); ok {
				names = append(names, s.SVal)
			}
		}
	}
	if len(names) != 2 {
		return nil, b.Unsupported(f.Location(), "a sequence whose name is computed is",
			"Write the table and column names as string literals.")
	}
	r := b.RelationFromText(names[0])
	if r == nil {
		return nil, b.Errorf(f.Location(), scope.StateNoTable, "relation %q does not exist", names[0])
	}
	i := slices.IndexFunc(r.Columns, func(c catalog.Column) bool { return c.Name == names[1] })
	if i < 0 {
		return nil, b.Errorf(f.Location(), scope.StateNoColumn, "column %q of relation %q does not exist",
			names[1], r.Name)
	}
	if seq := b.Catalog.OwnedBy(r.ID, i); seq != nil {
		return number(int64(seq.ID)), nil
	}
	return expr.Const{T: scope.Int8Type}, nil // NULL, as in PostgreSQL
}
