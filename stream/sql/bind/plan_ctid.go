package bind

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

// ctid is the name of the system column that identifies a version of a row. It is not stored, but
// computed from the row's key and values; see docs/design/ctid.md.
const ctid = "ctid"

// equalsAnyText is the function of ctid = ANY (array).
const equalsAnyText fn.Func = library.AnyPrefix + "eq(text,text[])"

// markTable gives a scope the column ctid. Its leading columns must be those of r.
func (sc *scope) markTable(r *catalog.Relation) {
	if r.Kind == catalog.Table {
		sc.cols[0].firstOf = r
	}
}

// findCTID binds a reference from sc to the ctid of a table in level. ok is false if there is none.
func (b *binder) findCTID(sc, level *scope, table string, at int) (s scalar, ok bool, err error) {
	b.PaySearch(len(level.cols))
	first := -1
	for i, c := range level.cols {
		if c.firstOf == nil || c.joined || table != "" && c.table != table {
			continue
		}
		if first >= 0 {
			return s, true, b.errorf(at, stateAmbiguousColumn, "column reference %q is ambiguous", ctid)
		}
		first = i
	}
	switch {
	case first < 0:
		return s, false, nil
	case b.inView || b.inPlainView:
		return s, true, b.unsupported(at, "ctid in a view is",
			"Use the primary key, or "+catalog.RowNumberColumn+" if the table has none.")
	case level != sc && level.space == nil:
		return s, true, b.unsupported(at, "a correlated subquery in this context is",
			"Join the relation in FROM instead.")
	}
	r := level.cols[first].firstOf
	needWholeRows(level.cols[first].named)
	if !slices.ContainsFunc(b.info.CTIDs, func(c statement.CTID) bool { return c.Table == r.ID }) {
		b.info.CTIDs = append(b.info.CTIDs, statement.CTID{
			Table: r.ID, Expr: b.ctidOf(r, func(i int) int { return i }),
		})
	}
	e := b.ctidOf(r, func(i int) int { return level.cols[first+i].index })
	if level != sc {
		name := level.cols[first].table + "." + ctid
		e = b.newOuterRef(outerRef{space: level.space, expr: e, name: name, at: at}, e.Type())
	}
	return scalar{expr: e, at: at}, true, nil
}

// ctidOf returns the ctid of a row of r, whose columns are at the given positions. It is NULL if an
// outer join has found no row.
func (b *binder) ctidOf(r *catalog.Relation, position func(column int) int) expr.Expr {
	b.Pay(columnTicks * len(r.Columns))
	column := func(i int) expr.Expr { return ColumnAt(position(i), r.Columns[i].Type) }
	var values []expr.Expr
	for i, c := range r.Columns {
		if !c.Dropped() {
			values = append(values, column(i))
		}
	}
	var hash expr.Expr = expr.Const{D: value.NewInt8(0), T: Int8Type}
	for part := range slices.Chunk(values, fn.MaxArgs/2) {
		hash = hiddenCall(texts.RowHash, Int8Type, append([]expr.Expr{hash}, part...)...)
	}
	key := column(r.Key[0])
	if r.IntegerKey() < 0 {
		key = unlessNull(key, expr.Const{D: value.NewInt8(-1), T: Int8Type})
	} else if key.Type() != Int8Type {
		id := fn.CastID(key.Type().Kind, value.Int8)
		key = &expr.Call{Fn: id, Args: []expr.Expr{key}, T: Int8Type}
	}
	return &expr.Call{Fn: texts.TupleID, Args: []expr.Expr{key, hash}, T: value.Spelled(texttype.TID)}
}

// hiddenCall calls a function that SQL cannot name, with arguments of exactly its types.
func hiddenCall(name string, result value.Type, args ...expr.Expr) expr.Expr {
	shapes := make([]fn.Shape, len(args))
	for i, a := range args {
		shapes[i] = fn.ShapeOf(a.Type())
	}
	return &expr.Call{Fn: (&fn.Form{Name: name}).ID(shapes), Args: args, T: result}
}
