package engine

import (
	"cmp"
	"maps"
	"slices"

	"weir/stream/catalog"
)

// graph is the dependency graph of all views. It is derived from the definitions alone and cached
// until one of them changes, so that the cost of a step does not grow with the number of idle
// views.
type graph struct {
	views     []*view // in topological order: by level, then by id
	timed     []*view // views that can change merely because time passes
	histories []*relation
	// columns marks, for each relation, the columns that some view reads. A nil slice means all.
	columns map[uint32][]bool
	readers map[uint32]*readers  // by relation id
	frozen  map[uint32]*relation // an immutable copy of Engine.rels, built on demand by Frozen
	read    map[uint32]bool      // see Reads
	instant *instant             // may be nil
	// propagated is set only if every view with a suspended input is suspended.
	propagated bool
}

// readers are the views that read one relation.
type readers struct {
	all      []*view
	marked   []*view // views that read a watermarked column
	unrouted []*view // views that receive every row
	routers  []*router
}

// graph returns the dependency graph, building it if it is not cached.
func (e *Engine) graph() *graph {
	if e.cached != nil {
		return e.cached
	}
	g := &graph{readers: map[uint32]*readers{}, read: map[uint32]bool{}}
	for _, id := range slices.Sorted(maps.Keys(e.rels)) {
		switch r := e.rels[id]; {
		case r.view != nil:
			g.views = append(g.views, r.view)
		case r.def.Kind == catalog.History:
			g.histories = append(g.histories, r)
		}
	}
	slices.SortStableFunc(g.views, func(a, b *view) int { return a.level - b.level })
	for _, v := range g.views {
		timed := v.timed
		for _, id := range v.prog.Inputs {
			if r := e.input(v, id); r != nil {
				timed = timed || r.def.Kind == catalog.History
				g.read[r.def.ID], g.read[r.def.Of] = true, true
				g.addReader(r.def.ID, v, v.uses[id].rerouted(r.def, v.scans[id]))
			}
		}
		if timed {
			g.timed = append(g.timed, v)
		}
	}
	g.columns = e.read(g.views)
	e.cached = g
	return g
}

func (g *graph) addReader(relation uint32, v *view, use inputUse) {
	r := g.readers[relation]
	if r == nil {
		r = &readers{}
		g.readers[relation] = r
	}
	if r.all = append(r.all, v); use.marks {
		r.marked = append(r.marked, v)
	}
	if use.route == nil {
		r.unrouted = append(r.unrouted, v)
		return
	}
	at := slices.IndexFunc(r.routers, func(x *router) bool { return x.column == use.route.column })
	if at < 0 {
		at = len(r.routers)
		r.routers = append(r.routers, &router{column: use.route.column, views: map[string][]*view{}})
	}
	r.routers[at].add(v, use.route)
}

// downstream returns a view and the running views that depend on it, in topological order.
func (g *graph) downstream(from *view) []*view {
	out, seen := []*view{from}, map[*view]bool{from: true}
	for i := 0; i < len(out); i++ {
		for _, r := range []*readers{g.readers[out[i].id], g.readers[out[i].errors]} {
			if r == nil {
				continue
			}
			for _, v := range r.all {
				if v.reason == "" && !seen[v] {
					out, seen[v] = append(out, v), true
				}
			}
		}
	}
	slices.SortFunc(out, func(a, b *view) int {
		return cmp.Or(a.level-b.level, cmp.Compare(a.id, b.id))
	})
	return out
}

// views returns all views in topological order. The caller must not modify the slice.
func (e *Engine) views() []*view { return e.graph().views }

// Reads reports whether any view, including a suspended one, reads the given relation or one of its
// derived relations.
func (e *Engine) Reads(relation uint32) bool { return e.graph().read[relation] }
