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

// Indexed is a state that knows its relations, and which of their indexes have every row.
type Indexed interface {
	Catalog() *catalog.Catalog
	Indexes(relation uint32) []*catalog.Index
}

// indexes tells a planner which indexes there are; it reads none of them.
type indexes struct{ Indexed }

// Index implements engine.Indexes.
func (indexes) Index(uint32) state.Reader { return nil }

// Key implements engine.Keys.
func (x indexes) Key(relation uint32) []int { return x.Catalog().ByID(relation).Key }

// Reads says what of stored relations a query does not read as a whole, a line each.
func Reads(state Indexed, p plan.Node) (out []string) {
	for _, at := range engine.Paths(p, indexes{state}) {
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
