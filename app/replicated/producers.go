package replicated

import (
	"weir/app/logrows"
	"weir/app/units"
	"weir/stream/window"
)

// OpenProducers visits, in order, a role's open producers, which hold back their streams'
// watermarks. visit may close them.
func (x *State) OpenProducers(
	role string, visit func(stream uint32, p *window.Producers, producer string),
) {
	for _, r := range x.Catalog.All() {
		if x.Relations[r.ID] == nil {
			continue
		}
		for _, p := range x.Relations[r.ID].Producers {
			for _, name := range p.OpenNames(logrows.Producer(role, "")) {
				visit(r.ID, p, name)
			}
		}
	}
}

// CloseProducers closes a role's producers on one stream, or on all streams if stream is 0.
func (x *State) CloseProducers(role string, stream uint32) {
	x.OpenProducers(role, func(of uint32, p *window.Producers, producer string) {
		if stream == 0 || of == stream {
			p.Close(producer)
		}
	})
}

// OpenWriters opens the producers that a grant names, so that the stream's watermark waits for
// them.
func (x *State) OpenWriters(stream uint32, role string, writers []string, now int64) {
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
