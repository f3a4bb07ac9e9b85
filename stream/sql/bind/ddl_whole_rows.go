package bind

import (
	"slices"
	"strconv"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// wholeRowsNamed is the maximum number of objects that warnOfWholeRows names.
const wholeRowsNamed = 8

// warnOfWholeRows names the stored whole-row references to a relation if its next definition adds
// or renames columns. Unlike in PostgreSQL, they keep the fields with which they were bound. Only
// sessions search for them, since validators discard the notices of the binder.
func (b *binder) warnOfWholeRows(old, next *catalog.Relation) {
	if !b.opts.Temporary || !slices.ContainsFunc(next.ShownColumns(), func(i int) bool {
		return i >= len(old.Columns) || old.Columns[i].Name != next.Columns[i].Name
	}) {
		return
	}
	names := b.wholeRowParts(old, 0)
	for _, r := range b.catalog.All() {
		b.PaySearch(len(r.Inputs) + len(r.Uses))
		reads := slices.Contains(r.Inputs, old.ID) || slices.Contains(r.Uses, old.ID)
		if reads && len(r.Plan) > 0 && len(names) <= wholeRowsNamed && b.readsWholeRow(r, old) {
			names = append(names, b.dependent(r))
		}
	}
	if len(names) > wholeRowsNamed {
		names = append(names[:wholeRowsNamed], "others")
	}
	if len(names) > 0 {
		b.notice("01000", "whole-row references to "+strconv.Quote(old.Name)+
			" keep its former columns in: "+strings.Join(names, ", "),
			"Define them again, for example with CREATE OR REPLACE.")
	}
}

// wholeRowParts describes the checks, indexes and policies of r that refer to its whole row, and
// were bound when that had at least the given number of fields.
func (b *binder) wholeRowParts(r *catalog.Relation, fields int) (names []string) {
	shown := r.ShownColumns()
	whole := func(e *expr.Row) bool { return len(e.Args) >= fields && isWholeRow(e, shown) }
	note := func(kind, name string, codes ...[]byte) {
		if slices.ContainsFunc(codes, func(code []byte) bool {
			return len(code) > 0 && hasRow(b.storedExpr(code), whole)
		}) {
			names = append(names, kind+" "+strconv.Quote(name))
		}
	}
	for _, k := range r.Checks {
		note("constraint", k.Name, k.Expr)
	}
	for _, u := range r.Uniques {
		codes := [][]byte{u.Where}
		for _, k := range u.Keys {
			codes = append(codes, []byte(k.Expr))
		}
		note("index", u.Name, codes...)
	}
	for _, p := range r.RowSecurity().Policies {
		note("policy", p.Name, p.Using, p.Check)
	}
	return names
}

// readsWholeRow reports whether a view builds a record whose fields are named like the columns that
// its input had when the view was created. Without a recorded binding, the current names are used.
func (b *binder) readsWholeRow(view, input *catalog.Relation) (found bool) {
	b.payOptions(view.Options, 1)
	b.PaySearch(len(input.Columns))
	bindings, _ := view.Options.Bindings()
	at := slices.IndexFunc(bindings, func(o catalog.Binding) bool { return o.ID == input.ID })
	if at >= 0 && bindings[at].Class == catalog.ClassType { // as in NULL::t
		return true
	}
	var names []string
	for _, i := range input.ShownColumns() {
		if at < 0 {
			names = append(names, input.Columns[i].Name)
		} else if i < len(bindings[at].Columns) {
			names = append(names, bindings[at].Columns[i])
		}
	}
	whole := func(e *expr.Row) bool {
		return slices.EqualFunc(e.T.RecordFields(), names,
			func(f value.Field, name string) bool { return f.Name == name })
	}
	plan.Walk(b.decode(view.Plan), func(n plan.Node) {
		for _, e := range n.Scalars() {
			found = found || hasRow(e, whole)
		}
	})
	return found
}

// hasRow reports whether e contains a row constructor that passes a test.
func hasRow(e expr.Expr, test func(*expr.Row) bool) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		row, ok := e.(*expr.Row)
		found = found || ok && test(row)
		return !found
	})
	return found
}

// wholeRowUser describes a check, index or policy of r that reads a column as part of the whole
// row, or returns "".
func (b *binder) wholeRowUser(r *catalog.Relation, column int) string {
	if names := b.wholeRowParts(r, slices.Index(r.ShownColumns(), column)+1); len(names) > 0 {
		return names[0]
	}
	return ""
}
