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

// drawn binds functions that give something else each time. ok is false for any other.
func (b *Binder) drawn(
	f *ast.FuncCall, name string, c *expression.Place,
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
	case b.InView && !b.InPlain:
		return s, true, b.Unsupported(at, name+"() in a materialized view is",
			"Every validator must get the same value.")
	case c.NoTime:
		return s, true, b.Unsupported(at, name+"() in "+c.Clause+" is", "")
	}
	b.Draws = true
	b.Recalls = b.Recalls || name == "currval" || name == "lastval"
	switch name {
	case "random":
		return draw(at, volatile.Random, value.Float8), true, nil
	case "gen_random_uuid", "uuid_generate_v4":
		return draw(at, volatile.UUID, value.UUID), true, nil
	case "lastval":
		return draw(at, volatile.Last, value.Int8, number(0)), true, nil
	}
	seq, err := b.sequence(args[0], c)
	if err != nil {
		return s, true, err
	}
	switch name {
	case "nextval":
		return draw(at, volatile.Next, value.Int8, seq), true, nil
	case "currval":
		return draw(at, volatile.Last, value.Int8, seq), true, nil
	}
	b.Sets = true
	list := []expr.Expr{seq, nil, expr.Const{D: value.NewBool(true), T: scope.BoolType}}
	for i, n := range args[1:] {
		v, err := b.Expr(n, c)
		if err != nil {
			return s, true, err
		}
		if list[i+1], err = b.Assign(v, [...]value.Type{scope.Int8Type, scope.BoolType}[i]); err != nil {
			return s, true, err
		}
	}
	return draw(at, volatile.Set, value.Int8, list...), true, nil
}

func draw(at int, id fn.Func, result value.Kind, args ...expr.Expr) scope.Scalar {
	return scope.Scalar{Expr: &expr.Call{Fn: id, Args: args, T: value.Of(result)}, At: at}
}

func number(n int64) expr.Expr { return expr.Const{D: value.NewInt8(n), T: scope.Int8Type} }

// sequence reads the name of a sequence, as a text or as 'name'::regclass, and gives its id.
func (b *Binder) sequence(n ast.Node, c *expression.Place) (expr.Expr, error) {
	n = scope.Unwrapped(n)
	for {
		cast, ok := n.(*ast.TypeCast)
		if !ok || scope.LastPart(cast.TypeName.Names) != "regclass" {
			break
		}
		n = scope.Unwrapped(cast.Arg)
	}
	if f, ok := n.(*ast.FuncCall); ok && scope.CalledName(f) == "pg_get_serial_sequence" {
		return b.serialSequence(f)
	}
	s, err := b.Expr(n, c)
	if err != nil {
		return nil, err
	}
	if s, err = b.AsType(s, scope.TextType); err != nil {
		return nil, err
	}
	at := n.Location()
	name, constant := b.ConstantOf(s.Expr)
	switch {
	case s.Type().Kind != value.Text || !constant:
		return nil, b.Unsupported(at, "a sequence whose name is computed is", "Write its name as a text.")
	case name.IsNull(): // a parameter without its value
		return expr.Const{T: scope.Int8Type}, nil
	}
	r := b.RelationIn(name.S)
	switch {
	case r == nil:
		return nil, b.Errorf(at, scope.StateNoTable, "relation %q does not exist", name.S)
	case r.Kind != catalog.Numbers:
		return nil, b.Errorf(at, scope.StateWrongObject, "%q is not a sequence", r.Name)
	}
	return number(int64(r.ID)), nil
}

// serialSequence is the sequence that pg_get_serial_sequence names. Programs set it by that, and
// validators do not have the function.
func (b *Binder) serialSequence(f *ast.FuncCall) (expr.Expr, error) {
	var names []string
	for _, n := range scope.Items(f.Args) {
		n = scope.Unwrapped(n)
		if cast, ok := n.(*ast.TypeCast); ok {
			n = scope.Unwrapped(cast.Arg)
		}
		if k, ok := n.(*ast.A_Const); ok {
			if s, ok := k.Val.(*ast.String); ok {
				names = append(names, s.SVal)
			}
		}
	}
	if len(names) != 2 {
		return nil, b.Unsupported(f.Location(), "a sequence whose name is computed is",
			"Write the table and its column as texts.")
	}
	r := b.RelationIn(names[0])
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
