package replicated

import (
	"weir/app/logrows"
	"weir/app/units"
	"weir/stream/window"
)

// OpenProducers visits, in order, a role's open producers, which hold back their streams'
// watermarks.
func (x *State) OpenProducers(
	role string, visit func(stream uint32, p *window.Producers, producer string),
) {
	for _, def := range x.Catalog.All() {
		if r := x.Relations[def.ID]; r != nil {
			r.openProducers(role, func(p *window.Producers, name string) { visit(def.ID, p, name) })
		}
	}
}

func (r *Relation) openProducers(role string, visit func(p *window.Producers, producer string)) {
	for _, p := range r.Producers {
		for _, name := range p.OpenNames(logrows.Producer(role, "")) {
			visit(p, name)
		}
	}
}

// CloseProducers closes a role's producers on one stream, or on all streams if stream is 0.
func (x *State) CloseProducers(role string, stream uint32) {
	closeAll := func(r *Relation) {
		r.openProducers(role, func(p *window.Producers, name string) {
			p.Close(name)
			x.Advanced = append(x.Advanced, r.Def.ID)
		})
	}
	if stream == 0 {
		x.Marked(closeAll)
	} else if r := x.Relations[stream]; r != nil {
		closeAll(r)
	}
}

// OpenWriters opens the producers that a grant names, so that the stream's watermark waits for
// them.
func (x *State) OpenWriters(stream uint32, role string, writers []string, now int64) {
	x.Advanced = append(x.Advanced, stream)
	for _, w := range writers {
		x.Relations[stream].Producers.Grant(logrows.Producer(role, w), now, x.IdleMicros(w))
	}
}

// SaveProducers writes the watermark state that the block has changed.
func (x *State) SaveProducers(to *Overlay) {
	x.Marked(func(r *Relation) {
		id := r.Def.ID
		for k, p := range r.Producers {
			names, stream := p.TakeDirty()
			for _, n := range names {
				to.Set(units.ProducerKey(id, k, n), p.ProducerEntry(n))
			}
			if stream {
				to.Set(units.StreamMarkKey(id, k), p.StreamEntry())
			}
		}
	})
}
