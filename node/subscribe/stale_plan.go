package subscribe

import (
	"fmt"
	"slices"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/bind"
)

// checkPlan returns an error if the changefeed relies on a name, a primary key, a list of columns,
// the labels of an enum or the body of a function, and they differ in the given state.
func (f *guarded) checkPlan(at session.State) error {
	now := at.Catalog()
	if now == f.bound {
		return nil
	}
	changed := func(what, name string) error {
		return &pgwire.Error{
			SQLState: "55000", Hint: "Restart with a snapshot.",
			Message: fmt.Sprintf("%s %q changed by height %d", what, name, at.Height()),
		}
	}
	for _, id := range plan.Inputs(f.query) {
		was, is := f.bound.ByID(id), now.ByID(id)
		if was == nil || is == nil {
			continue
		}
		// The source checks the key of a view, whose columns can move.
		if f.keyed && was.Kind != catalog.View && !slices.Equal(was.ShownKey(), is.ShownKey()) {
			return changed("the key of", was.Name)
		}
		if f.allColumns && gainedColumn(was, is) {
			return Incompatible(fmt.Sprintf("%q gained a column by height %d", was.Name, at.Height()))
		}
		err := ColumnsOf(was, f.query).CheckLabels(f.bound, now, fmt.Sprint("by height ", at.Height()))
		if err != nil {
			return err
		}
	}
	for _, r := range plan.Readings(f.query) {
		if was := f.bound.ByID(r.Relation); f.resumable && was != nil && rebound(was, now) {
			return changed("the relation named", was.Name)
		}
	}
	for _, was := range f.bound.Types() {
		if is := now.ByID(was.ID); is != nil && is != was && !slices.Equal(was.Labels(), is.Labels()) &&
			usesExpr(f.query, bind.Labels(was)) {
			return changed("the labels of type", was.Name)
		}
	}
	for _, name := range f.functions {
		for _, was := range f.bound.Within(name.Schema).Functions(name.Name) {
			if !slices.ContainsFunc(now.Functions(""), func(is *catalog.Function) bool {
				return is.ID == was.ID && is.Strict == was.Strict && slices.Equal(is.Body, was.Body)
			}) {
				return changed("function", was.Name)
			}
		}
	}
	return nil
}

// gainedColumn reports whether a column was added to a relation.
func gainedColumn(was, is *catalog.Relation) bool {
	if is.Kind == catalog.View {
		return len(is.ShownColumns()) > len(was.ShownColumns())
	}
	for i, c := range is.Columns { // dropped columns keep their indexes
		if !c.Hidden && (i >= len(was.Columns) || was.Columns[i].Hidden) {
			return true
		}
	}
	return false
}

// rebound reports whether the name of a relation now denotes another relation or plain view query.
func rebound(was *catalog.Relation, now *catalog.Catalog) bool {
	is := now.Named(was.Named())
	return is != nil &&
		(is.ID != was.ID || is.Kind == catalog.PlainView && is.PlanHash != was.PlanHash)
}

// usesExpr reports whether a query contains an expression. Hidden columns do not count: they only
// order rows, which a changefeed does not do.
func usesExpr(query plan.Node, wanted expr.Expr) (found bool) {
	plan.Walk(query, func(n plan.Node) {
		_, projects := n.(*plan.Project)
		for i, e := range n.Scalars() {
			if projects && n.Schema()[i].Hidden {
				continue
			}
			expr.Walk(e, func(e expr.Expr) bool {
				found = found || expr.Equal(e, wanted)
				return !found
			})
		}
	})
	return found
}
