package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/bitset"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/statement"
)

// As in PostgreSQL, a statement needs SELECT on the columns that it names, even if rewriting later
// removes them. All scans and scope columns of a relation share one plan.Named, which grows with
// each reference. Only a plain item of FROM and the target of a write are tracked. Any other scan
// has no Named, and therefore needs SELECT on the whole relation.

// namedIn returns the columns of r that the statement has named so far, or nil if they are not
// tracked. Stored plans do not record them.
func (b *binder) namedIn(r *catalog.Relation) *plan.Named {
	if r = b.namedTarget(r); b.opts.RowSecurity == nil || b.inView || b.inPlainView || r.Of != 0 ||
		!b.rules.Supports(feature.ColumnPrivileges) {
		return nil
	}
	if b.named[r.ID] == nil {
		b.named[r.ID] = &plan.Named{Partial: true}
	}
	return b.named[r.ID]
}

// trackItem tracks the references to the FROM item n, which has the given plan and scope.
func (b *binder) trackItem(sc *scope, n *ast.RangeVar, node plan.Node) {
	if len(b.raw.Clauses.Matches) > 0 || n.SchemaName == "" && b.findWith(n.RelName) != nil {
		return
	}
	if s, ok := node.(*plan.Scan); ok && len(s.Through) == 0 {
		if r := b.catalog.ByID(s.Relation); r != nil {
			s.Named = b.namedIn(r)
			sc.track(s.Named)
		}
		return
	}
	if !b.isPlainView(n) {
		return
	}
	view, _ := b.relation(n)
	named, depth := b.namedIn(view), len(b.policyPath())
	plan.Walk(node, func(n plan.Node) { // it also has the scans of the view's policies
		if s, ok := n.(*plan.Scan); ok && len(s.Through) > depth && s.Through[depth].ID == view.ID {
			s.Through[depth].Named = named
		}
	})
	sc.track(named)
}

// track makes references to the columns of sc, which are those of one relation, count in named.
func (sc *scope) track(named *plan.Named) {
	for i := range sc.cols {
		sc.cols[i].named, sc.cols[i].position = named, i
	}
}

// use records a reference to the column. Hidden columns have no privileges of their own.
func (c scopeColumn) use() {
	switch {
	case c.named == nil || c.marker:
	case c.hidden:
		needWholeRows(c.named)
	case !c.named.Columns.Has(c.position):
		useColumns(c.named, c.position)
	}
}

func useColumns(named *plan.Named, columns ...int) {
	if named != nil && named.Partial {
		named.Columns = named.Columns.Union(bitset.Of(columns...))
	}
}

func needWholeRows(named *plan.Named) {
	if named != nil {
		*named = plan.Named{}
	}
}

// useArbiter records that ON CONFLICT DO UPDATE reads the columns of its conflict target.
func (b *binder) useArbiter(c *statement.Conflict, r *catalog.Relation) {
	named := b.namedIn(r)
	if b.viewOf(r) != nil {
		return // inferArbiter has recorded the view's columns
	}
	if c.Constraint == 0 {
		useColumns(named, r.Key...)
	} else if u := r.UniqueBy(c.Constraint); u != nil && u.OnColumns() && u.Where == nil {
		useColumns(named, u.Columns...)
	} else {
		needWholeRows(named)
	}
}

// useLockedRows makes a statement with a locking clause need whole rows, which is what validators
// compare in order to detect a conflict.
func (b *binder) useLockedRows() {
	if len(b.locks) > 0 {
		//weir:unordered each relation is changed alike
		for _, named := range b.named {
			needWholeRows(named)
		}
	}
}
