package statement

import (
	"weir/stream/expr"
	"weir/stream/plan"
)

// Through describes the plain views by which an INSERT, UPDATE or DELETE reaches its table. All
// other fields of the statement refer to the table, except that Reads has columns of the first
// view.
type Through struct {
	Views []WrittenView // outermost first
	// Shown has the table's column for each column of the first view, or -1 if that computes it.
	Shown []int
	// Filters are the conditions of the views that the writer may have to test, innermost first.
	Filters []ViewFilter
}

// WrittenView is a plain view that a statement writes through.
type WrittenView struct {
	ID    uint32
	Owner string // as in plan.PlainView
	// Inserted and Updated list the columns of the view to which INSERT and SET assign.
	Inserted, Updated []int
}

// ViewFilter is the WHERE clause of a view, over a row of the table.
type ViewFilter struct {
	View     string
	Enforced bool      // a check option applies it to new rows
	Cond     expr.Expr // nil if it has subqueries
	Asked    *Asked    // then returns the indexes of the rows that pass
}

// ThroughOf returns the views that a statement writes through, or nil.
func ThroughOf(stmt Statement) *Through {
	switch st := stmt.(type) {
	case *Insert:
		return st.Through
	case *Update:
		return st.Through
	case *Delete:
		return st.Through
	}
	return nil
}

// Plans returns the queries of the filters. t may be nil.
func (t *Through) Plans() (out []plan.Node) {
	if t == nil {
		return nil
	}
	for _, f := range t.Filters {
		if f.Asked != nil {
			out = append(out, f.Asked.Plan)
		}
	}
	return out
}

func (m mapper) through(t *Through) *Through {
	if t == nil {
		return nil
	}
	out := *t
	out.Filters = mapList(t.Filters, func(f ViewFilter) ViewFilter {
		f.Cond, f.Asked = m.expr(f.Cond), m.asked(f.Asked)
		return f
	})
	return &out
}
