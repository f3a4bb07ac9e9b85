package pgcatalog

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/value"
)

// Protocol version 3 has no arrays of rows, but PostgREST and other tools collect the catalogs with
// array_agg(ROW(...)). In such a query the array holds the text form of each row, so its own text
// form is that of a record[]. The row type is recovered from the plan for the binary format.

// rowElement returns the array element that stands for a row. The call of substr changes nothing:
// it distinguishes the element from a cast to text that the query itself contains.
func rowElement(row ast.Node) ast.Node { return callOf("substr", castTo(row, "text"), one(row)) }

// rowTypeOf returns the type of the rows that e holds as text, or the zero Type if it holds none.
// in describes the columns that e reads.
func rowTypeOf(e expr.Expr, in []Column) (row value.Type) {
	switch e := e.(type) {
	case expr.Column:
		return in[e.Index].row
	case *expr.Coalesce:
		return rowTypeOf(e.Args[0], in)
	case *expr.Case: // the argument of an aggregate with FILTER
		if k, ok := e.Else.(expr.Const); len(e.Thens) == 1 && (e.Else == nil || ok && k.D.IsNull()) {
			return rowTypeOf(e.Thens[0], in)
		}
	case *expr.Call:
		if !strings.HasPrefix(string(e.Fn), "substring(") || len(e.Args) != 2 {
			break
		}
		c, ok := e.Args[0].(*expr.Call)
		from, fixed := e.Args[1].(expr.Const)
		if ok && fixed && from.D.I == 1 && len(c.Args) == 1 && hasPlainFields(c.Args[0].Type()) {
			return c.Args[0].Type()
		}
	}
	return row
}

// hasPlainFields reports whether t is a record whose text form does not depend on the session.
func hasPlainFields(t value.Type) bool {
	if t.Kind != value.Record {
		return false
	}
	for f := range t.EachField() {
		k := f.Type.Kind
		if k == value.Array {
			k = f.Type.Elem
		}
		switch k {
		case value.Bool, value.Int2, value.Int4, value.Int8, value.Text:
		default:
			return false
		}
	}
	return true
}
