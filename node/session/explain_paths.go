package session

import (
	"fmt"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/state"
)

// indexedState is a state that knows its relations and which of their indexes are fully built.
type indexedState interface {
	Catalog() *catalog.Catalog
	Indexes(relation uint32) []*catalog.Index
}

// plannerIndexes tells the planner which indexes exist, without giving access to their contents.
type plannerIndexes struct{ indexedState }

// Index implements engine.Indexes.
func (plannerIndexes) Index(uint32) state.Reader { return nil }

// Key implements engine.Keys.
func (x plannerIndexes) Key(relation uint32) []int { return x.Catalog().ByID(relation).Key }

// describeAccessPaths returns a line for each stored relation that a query reads by key or index
// rather than with a full scan.
func describeAccessPaths(state indexedState, p plan.Node) (out []string) {
	for _, at := range engine.Paths(p, plannerIndexes{state}) {
		def := state.Catalog().ByID(at.Relation)
		if def == nil || at.Whole() && !at.First() {
			continue
		}
		what := "a range"
		if at.First() {
			what = "the first rows"
		}
		by := "its key"
		if at.Index != nil {
			by = "index " + expr.QuoteIdent(at.Index.Name) + " " + pgcatalog.IndexColumns(def, at.Index)
		} else if def.Kind == catalog.Table {
			by += " " + pgcatalog.Columns(def, def.Key)
		}
		out = append(out, fmt.Sprintf("Reads %s of %s by %s", what, expr.QuoteIdent(def.Name), by))
	}
	return out
}
