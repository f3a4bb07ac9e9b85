package replicated

import (
	"slices"
	"strings"

	"weir/app/logrows"
	"weir/app/units"
	"weir/stream/window"
)

const (
	// ProducerWork is the work of opening a producer for one watermark, and of its later timeout.
	ProducerWork = 12
	// searchedPerUnit is the number of open producers that can be searched for one unit of work.
	searchedPerUnit = 32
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

// ProducerSearchWork returns the work of finding a role's producers on a stream, or on AllStreams.
func (x *State) ProducerSearchWork(stream uint32) int64 {
	open := 0
	x.visitProducers(stream, func(_ uint32, p *window.Producers) { open += p.OpenCount() })
	return int64(open / searchedPerUnit)
}

// OpenProducer returns the first of a role's open producers, which hold back their streams'
// watermarks. name is empty if there is none.
func (x *State) OpenProducer(role string) (stream uint32, name string) {
	x.visitProducers(AllStreams, func(id uint32, p *window.Producers) {
		if name != "" {
			return
		}
		if names := p.OpenNames(logrows.Producer(role, "")); len(names) > 0 {
			stream, name = id, names[0]
		}
	})
	return stream, name
}

// CloseProducers closes the producers of roles on a stream, or on AllStreams. It does so role by
// role, and that order matters: a watermark stays where the last open producer had it.
func (x *State) CloseProducers(stream uint32, roles []string) {
	index := map[string][]int{} // by the text before any slash, which a founding role can contain
	for i, role := range roles {
		head, _, _ := strings.Cut(role, "/")
		index[head] = append(index[head], i)
	}
	rank := func(producer string) int {
		head, _, _ := strings.Cut(producer, "/")
		for _, i := range index[head] {
			if strings.HasPrefix(producer, logrows.Producer(roles[i], "")) {
				return i
			}
		}
		return len(roles)
	}
	x.visitProducers(stream, func(id uint32, p *window.Producers) {
		names := p.OpenNamesFunc(func(name string) bool { return rank(name) < len(roles) })
		slices.SortStableFunc(names, func(a, b string) int { return rank(a) - rank(b) })
		for _, name := range names {
			p.Close(name)
		}
		if len(names) > 0 {
			x.Advanced = append(x.Advanced, id)
		}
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
