package session

import (
	"cmp"
	"fmt"

	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/fn"
	"weir/stream/fn/texts"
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
	type line struct{ what, rest string }
	var lines []line
	ranges := map[line]int{}
	p = engine.FoldStable(p, fn.Env{}) // any time gives the same kind of path
	for _, at := range engine.Paths(p, plannerIndexes{state}) {
		def := state.Catalog().ByID(at.Relation)
		if def == nil || at.Whole() && !at.First() {
			continue
		}
		what := ""
		if at.Backward {
			what = "the last rows"
		} else if at.First() {
			what = "the first rows"
		}
		by := "its key"
		if at.Index != nil {
			by = "index " + texts.QuoteIdent(at.Index.Name) + " " +
				pgcatalog.IndexColumns(state.Catalog(), def, at.Index)
		} else if def.Kind == catalog.Table {
			by += " " + pgcatalog.Columns(def, def.Key)
		}
		l := line{what, fmt.Sprintf("of %s by %s", texts.QuoteIdent(def.Name), by)}
		if ranges[l]++; ranges[l] == 1 {
			lines = append(lines, l)
		}
	}
	for _, l := range lines {
		what := cmp.Or(l.what, "a range")
		if n := ranges[l]; n > 1 && l.what == "" {
			what = fmt.Sprintf("%d ranges", n)
		} else if n > 1 {
			what += fmt.Sprintf(" of %d ranges", n)
		}
		out = append(out, "Reads "+what+" "+l.rest)
	}
	return out
}
