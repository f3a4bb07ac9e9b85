package access

import (
	"bytes"
	"math"
	"strings"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// limit is what the filters say about one column: lo and hi are where its values lie between, nil
// for no bound; point is the key part of the one value that passes, null says that NULL does.
type limit struct {
	lo, hi *index.Edge
	point  []byte
	null   bool
}

// atom is the limit that one comparison puts on a column of a scan.
type atom struct {
	column int
	limit
}

// atomOf recognises a conjunct that compares a column with a constant of its kind, or tests it for
// NULL. at has the scan's column for each column of the conjunct, or -1.
func atomOf(e expr.Expr, scan *plan.Scan, at []int, extended bool) (t atom, ok bool) {
	call, ok := e.(*expr.Call)
	if !ok || len(call.Args) == 0 {
		return t, false
	}
	op := function(call)
	exact := extended && len(call.Args) == 2 && call.Args[0].Type().Kind == value.Array &&
		op != fn.Original(op)
	if exact {
		op = fn.Original(op)
	}
	if col, ok := call.Args[0].(expr.Column); ok && op == "is_null" && at[col.Index] >= 0 {
		return atom{at[col.Index], limit{null: true}}, true
	}
	if col, prefix, ok := prefixTest(call); ok && extended && at[col.Index] >= 0 {
		part := row.AppendKeyDatum(nil, value.NewText(prefix))
		part = part[:len(part)-len(textEnd)]
		return atom{at[col.Index], limit{
			lo: &index.Edge{Part: part}, hi: &index.Edge{Part: part, Past: true},
		}}, true
	}
	if !isComparison(op, call) {
		return t, false
	}
	left, right := call.Args[0], call.Args[1]
	if _, ok := left.(expr.Const); ok {
		left, right, op = right, left, mirrored(op)
	}
	con, isCon := right.(expr.Const)
	if extended && Unwidened(left) != left {
		left = Unwidened(left)
		con.D, _ = AsKind(con.D, left.Type().Kind) // NULL if it is out of range
	}
	col, isCol := left.(expr.Column)
	if !isCol || !isCon || at[col.Index] < 0 {
		return t, false
	}
	t.column = at[col.Index]
	kind := col.T.Kind
	if t.column < len(scan.Fields) {
		kind = scan.Fields[t.column].Type.Kind
	}
	if col.T.Kind != kind || con.D.Kind != kind {
		return t, false // also a NULL constant
	}
	if exact {
		op, con.D = keyComparison(op, con.D)
	}
	t.add(op, con.D)
	return t, true
}

// keyComparison returns a comparison in the order of keys that holds for every array for which the
// exact variant of op holds.
func keyComparison(op string, array value.Datum) (string, value.Datum) {
	first, last := value.KeyNeighbours(array)
	switch {
	case first == last:
		return op, array
	case op == "gt" || op == "ge":
		return "ge", first
	}
	return "le", last
}

// textEnd ends the key part of a text.
const textEnd = "\x00\x01"

func isComparison(op string, c *expr.Call) bool {
	return len(c.Args) == 2 && (op == "eq" || mirrored(op) != op)
}

// mirrored is the comparison with its sides swapped.
func mirrored(op string) string {
	switch op {
	case "lt":
		return "gt"
	case "le":
		return "ge"
	case "gt":
		return "lt"
	case "ge":
		return "le"
	}
	return op
}

// prefixTest recognises LIKE and starts_with where only the values of a column that begin with a
// constant can pass.
func prefixTest(c *expr.Call) (col expr.Column, prefix string, ok bool) {
	pattern, isConstant := constantArg(c, 1, value.Text)
	if !isConstant || len(c.Args) != 2 {
		return col, "", false
	}
	col, ok = c.Args[0].(expr.Column)
	switch function(c) {
	case "starts_with":
		prefix = pattern.S
	case "like":
		prefix, _ = likePrefix(pattern.S)
	}
	return col, prefix, ok && col.T.Kind == value.Text && prefix != ""
}

// likePrefix splits a pattern at its first wildcard, and removes the escapes from the first part.
func likePrefix(pattern string) (prefix, rest string) {
	var b strings.Builder
	for pattern != "" && pattern[0] != '%' && pattern[0] != '_' {
		if pattern[0] == '\\' && len(pattern) > 1 {
			pattern = pattern[1:]
		}
		b.WriteByte(pattern[0])
		pattern = pattern[1:]
	}
	return b.String(), pattern
}

// Unwidened removes a cast from one integer type to a wider one.
func Unwidened(e expr.Expr) expr.Expr {
	c, ok := e.(*expr.Call)
	if ok && function(c) == fn.CastName && len(c.Args) == 1 && isInteger(c.T.Kind) &&
		Widens(c.Args[0].Type(), c.T) {
		return c.Args[0]
	}
	return e
}

func isInteger(k value.Kind) bool { return k == value.Int2 || k == value.Int4 || k == value.Int8 }

// AsKind returns the value of a kind that equals d. Only integers are converted. It returns NULL
// and false if there is none.
func AsKind(d value.Datum, kind value.Kind) (value.Datum, bool) {
	if d.Kind == kind {
		return d, true
	}
	if !isInteger(d.Kind) || !isInteger(kind) ||
		kind == value.Int2 && (d.I < math.MinInt16 || d.I > math.MaxInt16) ||
		kind == value.Int4 && (d.I < math.MinInt32 || d.I > math.MaxInt32) {
		return value.NullDatum, false
	}
	return value.NewInt(kind, d.I), true
}

// add narrows the limit by "column op d".
func (l *limit) add(op string, d value.Datum) {
	part := row.AppendKeyDatum(nil, d)
	switch op {
	case "eq":
		l.point = part
	case "gt":
		l.lo = &index.Edge{Part: part, Past: true}
	case "ge":
		l.lo = &index.Edge{Part: part}
	case "lt":
		l.hi = &index.Edge{Part: part}
	case "le":
		l.hi = &index.Edge{Part: part, Past: true}
	}
}

// narrow adds another limit on the same column. Of two points the later one counts.
func (l *limit) narrow(by limit) {
	if by.point != nil {
		l.point = by.point
	}
	if by.lo != nil && (l.lo == nil || bytes.Compare(by.lo.Bytes(), l.lo.Bytes()) > 0) {
		l.lo = by.lo
	}
	if by.hi != nil && (l.hi == nil || bytes.Compare(by.hi.Bytes(), l.hi.Bytes()) < 0) {
		l.hi = by.hi
	}
	l.null = l.null || by.null
}

// limitOf returns found[column], narrowed by the atoms of the access's alternative.
func (a *Access) limitOf(found []limit, column int) limit {
	l := found[column]
	for _, t := range a.extra {
		if t.column == column {
			l.narrow(t.limit)
		}
	}
	return l
}
