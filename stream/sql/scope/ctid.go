package scope

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/texts"
	"weir/stream/sql/statement"
	"weir/stream/texttype"
	"weir/stream/value"
)

// CTID is the name of the system column that identifies a version of a row. It is not stored, but
// computed from the row's key and values; see docs/design/ctid.md.
const CTID = "ctid"

// EqualsAnyText is the function of ctid = ANY (array).
const EqualsAnyText fn.Func = library.AnyPrefix + "eq(text,text[])"

// MarkTable gives a scope the column ctid. Its leading columns must be those of r.
func (sc *Scope) MarkTable(r *catalog.Relation) {
	if r.Kind == catalog.Table {
		sc.Cols[0].firstOf = r
	}
}

// findCTID binds a reference from sc to the ctid of a table in level. ok is false if there is none.
func (b *Binder) findCTID(sc, level *Scope, table string, at int) (s Scalar, ok bool, err error) {
	b.PaySearch(len(level.Cols))
	first := -1
	for i, c := range level.Cols {
		if c.firstOf == nil || c.Joined || table != "" && c.Table != table {
			continue
		}
		if first >= 0 {
			return s, true, b.Errorf(at, StateAmbiguousColumn, "column reference %q is ambiguous", CTID)
		}
		first = i
	}
	switch {
	case first < 0:
		return s, false, nil
	case b.InView || b.InPlainView:
		return s, true, b.Unsupported(at, "ctid in a view is",
			"Use the primary key, or "+catalog.RowNumberColumn+" if the table has none.")
	case level != sc && level.Space == nil:
		return s, true, b.Unsupported(at, "a correlated subquery in this context is", "")
	}
	r := level.Cols[first].firstOf
	if !slices.ContainsFunc(b.CTIDs, func(c statement.CTID) bool { return c.Table == r.ID }) {
		b.CTIDs = append(b.CTIDs, statement.CTID{
			Table: r.ID, Expr: b.ctidOf(r, func(i int) int { return i }),
		})
	}
	e := b.ctidOf(r, func(i int) int { return level.Cols[first+i].Index })
	if level != sc {
		name := level.Cols[first].Table + "." + CTID
		e = b.NewOuterRef(OuterRef{Space: level.Space, Expr: e, Name: name, At: at}, e.Type())
	}
	return Scalar{Expr: e, At: at}, true, nil
}

// ctidOf returns the ctid of a row of r, whose columns are at the given positions. It is NULL if an
// outer join has found no row.
func (b *Binder) ctidOf(r *catalog.Relation, position func(column int) int) expr.Expr {
	b.Pay(ColumnTicks * len(r.Columns))
	column := func(i int) expr.Expr { return ColumnAt(position(i), r.Columns[i].Type) }
	var values []expr.Expr
	for i, c := range r.Columns {
		if !c.Dropped() {
			values = append(values, column(i))
		}
	}
	var hash expr.Expr = expr.Const{D: value.NewInt8(0), T: Int8Type}
	for part := range slices.Chunk(values, fn.MaxArgs/2) {
		hash = HiddenCall(texts.RowHash, Int8Type, append([]expr.Expr{hash}, part...)...)
	}
	key := column(r.Key[0])
	if r.IntegerKey() < 0 {
		key = UnlessNull(key, expr.Const{D: value.NewInt8(-1), T: Int8Type})
	} else if key.Type() != Int8Type {
		id := fn.CastID(key.Type().Kind, value.Int8)
		key = &expr.Call{Fn: id, Args: []expr.Expr{key}, T: Int8Type}
	}
	return &expr.Call{Fn: texts.TupleID, Args: []expr.Expr{key, hash}, T: value.Spelled(texttype.TID)}
}

// HiddenCall calls a function that SQL cannot name, with arguments of exactly its types.
func HiddenCall(name string, result value.Type, args ...expr.Expr) expr.Expr {
	shapes := make([]fn.Shape, len(args))
	for i, a := range args {
		shapes[i] = fn.ShapeOf(a.Type())
	}
	return &expr.Call{Fn: (&fn.Form{Name: name}).ID(shapes), Args: args, T: result}
}
