package replicated

import (
	"math"

	"weir/app/logrows"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/window"
)

const (
	// ProducerWork is the work of opening a producer for one watermark, and of its later timeout. A
	// REVOKE pays the same for closing one.
	ProducerWork = 12
	// workPerClosing is the part of block_work for which one producer may be closed.
	workPerClosing = 256
)

// AllStreams stands for the id of every stream.
const AllStreams = 0

// visitProducers visits the producers of each watermark of a stream, or of AllStreams.
func (x *State) visitProducers(stream uint32, visit func(stream uint32, p *window.Producers)) {
	each := func(r *Relation) {
		for _, p := range r.Producers {
			visit(r.Def.ID, p)
		}
	}
	if stream == AllStreams {
		x.Marked(each)
	} else if r := x.Relations[stream]; r != nil {
		each(r)
	}
}

// ClosingLimit returns how many producers a statement may close, and how many may become idle in a
// block. A producer counts once for each watermark.
func (x *State) ClosingLimit() int {
	if x.Rules.Has(legacy.ProducersCloseAtOnce) {
		return math.MaxInt32
	}
	return int(min(x.Params.BlockWork/workPerClosing, math.MaxInt32-1))
}

// visitOpen visits the first limit open producers of roles on a stream, or on AllStreams. Within a
// watermark it goes role by role and then by name.
func (x *State) visitOpen(stream uint32, roles []string, limit int,
	visit func(stream uint32, p *window.Producers, names []string),
) {
	prefixes := make([]string, len(roles))
	for i, role := range roles {
		prefixes[i] = logrows.Producer(role, "")
	}
	x.visitProducers(stream, func(id uint32, p *window.Producers) {
		for i := 0; i < len(prefixes) && limit > 0 && p.OpenCount() > 0; i++ {
			if names := p.OpenNames(prefixes[i], limit); len(names) > 0 {
				limit -= len(names)
				visit(id, p, names)
			}
		}
	})
}

// CountProducers counts the open producers of roles on a stream, up to limit.
func (x *State) CountProducers(stream uint32, roles []string, limit int) (n int) {
	x.visitOpen(stream, roles, limit, func(_ uint32, _ *window.Producers, names []string) {
		n += len(names)
	})
	return n
}

// OpenProducer returns the first of a role's open producers on a stream, or on AllStreams. These
// hold back the watermarks. name is empty if there is none.
func (x *State) OpenProducer(on uint32, role string) (stream uint32, name string) {
	x.visitOpen(on, []string{role}, 1, func(id uint32, _ *window.Producers, names []string) {
		stream, name = id, names[0]
	})
	return stream, name
}

// CloseProducers closes up to limit producers of roles on a stream, or on AllStreams. The order
// matters: a watermark stays where the last open producer had it.
func (x *State) CloseProducers(stream uint32, roles []string, limit int) {
	x.visitOpen(stream, roles, limit, func(id uint32, p *window.Producers, names []string) {
		for _, name := range names {
			p.Close(name)
		}
		x.Advanced = append(x.Advanced, id)
	})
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
