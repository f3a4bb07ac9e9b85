package rules

import (
	"math"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/value"
)

// ClosingNames returns the names of the views that can show the closed or settled rows in a table.
// The first is the one from whose source they are copied.
func ClosingNames(table *catalog.Relation) []catalog.Name {
	if table == nil || table.Kind != catalog.Table {
		return nil
	}
	named := func(name string) catalog.Name { return catalog.Name{Schema: table.Schema, Name: name} }
	if name, ok := strings.CutSuffix(table.Name, "_closed"); ok {
		return []catalog.Name{named(name), named(name + "_adjustments")}
	}
	if name, ok := strings.CutSuffix(table.Name, "_settled"); ok {
		return []catalog.Name{named(name + "_adjustments")}
	}
	return nil
}

// Closes reports whether a view compares the closed or settled rows in a table with their source.
// Either may be nil.
func Closes(view, table *catalog.Relation) bool {
	return view != nil && view.Kind == catalog.View &&
		slices.Contains(ClosingNames(table), view.Named()) && view.Owner == table.Owner &&
		slices.Contains(view.Inputs, table.ID)
}

// reachSource adds the view that closes d, if there is one, and so the source of its rows.
func (r *rulesReader) reachSource(d *definition) {
	d.closedBy = r.closingView(d)
	r.reach(d.closedBy)
}

// closingView returns the id of a view that Closes d, if there is one. It prefers those among the
// rules.
func (r *rulesReader) closingView(d *definition) []uint32 {
	table := d.object.Relation
	names := ClosingNames(table)
	if names == nil || !d.Collective() {
		return nil
	}
	for _, view := range r.found {
		if Closes(view.object.Relation, table) {
			return []uint32{view.id}
		}
	}
	if r.extent >= Sources {
		if view := r.relation(names[0]); Closes(view, table) {
			return []uint32{view.ID}
		}
	}
	return nil
}

// followSources follows the views that close d, or once did, over all of its life.
func (r *rulesReader) followSources(d *definition) {
	if len(d.history) == 0 {
		return
	}
	if d.Former {
		d.closedBy = r.closingView(d)
	}
	created := max(1, d.history[0][historyHeight].I)
	r.extend(d.closedBy, span{closed: created, until: math.MaxInt64})
	for _, change := range d.detached {
		ids, _ := endedReads(change)
		r.extend(ids, span{closed: created, until: change[historyHeight].I})
	}
}

// lostSource reports whether create_closing_view has created d for closed rows, together with a
// view that cannot be found. Protocol version 4 has not recorded what became of it.
func (r *rulesReader) lostSource(d *definition) bool {
	if d.Kind != "table" || len(d.history) == 0 || d.history[0][historyProposal].IsNull() {
		return false
	}
	name, ok := strings.CutSuffix(d.history[0][historyName].S, "_closed")
	createdWith := func(history [][]value.Datum) bool {
		return len(history) > 0 && history[0][historyHeight].I == d.history[0][historyHeight].I
	}
	views := slices.Clone(d.closedBy)
	for _, change := range d.detached {
		ids, _ := endedReads(change)
		views = append(views, ids...)
	}
	if !ok || slices.ContainsFunc(views, func(id uint32) bool {
		return r.byID[id] != nil && createdWith(r.byID[id].history)
	}) {
		return false
	}
	if r.extent < Sources { // such a file has nothing that tells it from an ordinary table
		return true
	}
	next := r.rows(r.history, value.NewInt8(int64(d.id)+1))
	return createdWith(next) && next[0][historyName].S == name+"_periods"
}
