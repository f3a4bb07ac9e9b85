package engine

import (
	"maps"

	"weir/stream/catalog"
)

// Frozen returns an engine that answers queries over the relations as they are defined now. It
// shares nothing that later calls on e change, so readers may use it while e steps; it must not
// be stepped or changed itself.
func (e *Engine) Frozen() *Engine {
	rels := e.rels
	if !e.isFrozen {
		g := e.graph()
		if g.frozen == nil {
			g.frozen = maps.Clone(e.rels)
		}
		rels = g.frozen
	}
	return &Engine{
		cfg: e.cfg, rels: rels, marks: maps.Clone(e.marks), next: map[uint32][]int64{}, isFrozen: true,
	}
}

// With is Frozen with other definitions of some relations that are no views, or with more of them.
func (e *Engine) With(defs []*catalog.Relation) (*Engine, error) {
	out := e.Frozen()
	out.rels = maps.Clone(out.rels)
	for _, def := range defs {
		r := &relation{def: def}
		if err := r.base(); err != nil {
			return nil, err
		}
		out.rels[def.ID] = r
	}
	return out, nil
}
