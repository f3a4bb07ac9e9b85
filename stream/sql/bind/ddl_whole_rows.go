package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// refuses reports whether a statement is refused that gives a wrong result under a bug. A session
// refuses it even where validators still accept it.
func (b *binder) refuses(bug legacy.Bug) bool { return !b.rules.Has(bug) || b.opts.Temporary }

// checkWholeRows refuses to add or rename columns of a relation while a definition refers to its
// whole row. Unlike in PostgreSQL, that would keep the fields with which it was bound.
func (b *binder) checkWholeRows(old, next *catalog.Relation) error {
	if !b.refuses(legacy.WholeRowsMissColumns) ||
		!slices.ContainsFunc(next.ShownColumns(), func(i int) bool {
			return i >= len(old.Columns) || old.Columns[i].Name != next.Columns[i].Name
		}) {
		return nil
	}
	names := b.wholeRowParts(old, 0)
	for _, r := range slices.Concat(b.catalog.All(), b.catalog.Successors()) {
		b.PaySearch(len(r.Inputs) + len(r.Uses))
		reads := slices.Contains(r.Inputs, old.ID) || slices.Contains(r.Uses, old.ID)
		if reads && len(r.Plan) > 0 && names == nil && b.readsWholeRow(r, old) {
			names = append(names, b.dependent(r))
		}
	}
	if names == nil {
		return nil
	}
	e := b.errorf(b.raw.Offset, stateDependents,
		"cannot add or rename a column of %q because %s uses its whole row", old.Name, names[0])
	e.Hint = "List the columns there instead, or drop it first and create it again afterwards."
	return e
}

// checkNamedRowTypes refuses the row type of a relation in the defaults and constraints of r, which
// would keep its present fields. That of a column of r is protected from changes.
func (b *binder) checkNamedRowTypes(r *catalog.Relation) error {
	_, query := b.raw.Tree.(*ast.CreateTableAsStmt)
	if query || r.Kind != catalog.Table && r.Kind != catalog.Stream ||
		!b.refuses(legacy.WholeRowsMissColumns) {
		return nil
	}
	for _, o := range b.info.Bindings {
		named := b.catalog.ByID(o.ID)
		if o.Class == catalog.ClassType && named != nil && named.Kind != catalog.Enum &&
			!slices.Contains(catalog.Object{Relation: r}.Types(), o.ID) {
			return b.unsupported(0, "the row type of "+named.Name+" in a default or constraint is",
				"Use a composite type, or a trigger.")
		}
	}
	return nil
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
			names = append(names, kind+" "+txt.Quote(name))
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

// readsWholeRow reports whether a view names the row type of its input, or builds a row of it. That
// has a named type only for a permanent table. Otherwise any record with its column names counts.
func (b *binder) readsWholeRow(view, input *catalog.Relation) (found bool) {
	b.payOptions(view.Options, 1)
	bindings, _ := view.Options.Bindings()
	if slices.ContainsFunc(bindings, func(o catalog.Binding) bool { // as in NULL::t
		return o.ID == input.ID && o.Class == catalog.ClassType
	}) {
		return true
	}
	unnamed := catalog.IsTemporary(input.ID) || input.Kind != catalog.Table
	whole := func(e *expr.Row) bool {
		return e.T.RowID() == input.ID || unnamed &&
			slices.EqualFunc(e.T.RecordFields(), input.ShownColumns(),
				func(f value.Field, i int) bool { return f.Name == input.Columns[i].Name })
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
