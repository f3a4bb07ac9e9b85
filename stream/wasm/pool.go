package wasm

import (
	"slices"
	"sync"
	"weak"

	"weir/stream/value"
)

// MaxSpareBytes limits the memory of the spare instances of all modules in a process.
const MaxSpareBytes = 256 << 20

// spares is the pool of all modules.
var spares = &pool{limit: MaxSpareBytes}

// pool keeps the instances that concurrent calls leave behind, and evicts the least recently used.
//
// A module's first idle instance is not in the pool. Its loading has paid for it, and evicting it
// would let sequential calls cause instantiations that nobody pays for.
type pool struct {
	mu           sync.Mutex
	limit, bytes int
	order        []spare // one for each instance in a Module.spares, the oldest first
}

// spare does not keep its module alive, since compiled code can be much larger than an instance.
type spare struct {
	owner weak.Pointer[Module]
	bytes int
}

// take removes the most recently used spare instance of m. It returns nil if there is none.
func (p *pool) take(m *Module) *instance {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := len(m.spares)
	if n == 0 {
		return nil
	}
	in, i := m.spares[n-1], len(p.order)-1
	for p.order[i] != m.asSpare {
		i--
	}
	m.spares, p.order = slices.Delete(m.spares, n-1, n), slices.Delete(p.order, i, i+1)
	p.bytes -= m.asSpare.bytes
	return in
}

func (p *pool) put(m *Module, in *instance) {
	p.mu.Lock()
	defer p.mu.Unlock()
	m.spares, p.order = append(m.spares, in), append(p.order, m.asSpare)
	for p.bytes += m.asSpare.bytes; p.bytes > p.limit; p.order = p.order[1:] {
		p.bytes -= p.order[0].bytes
		if owner := p.order[0].owner.Value(); owner != nil {
			owner.spares[0].close()
			owner.spares = slices.Delete(owner.spares, 0, 1)
		}
	}
}

// acquire returns an instance in its initial state. A new one is free of charge: either the call
// that discarded its predecessor has paid, or it is one more for a concurrent caller.
func (m *Module) acquire() (*instance, *value.Error) {
	m.mu.Lock()
	in, freed := m.idle, m.freed
	m.idle, m.freed = nil, nil
	m.mu.Unlock()
	if in == nil {
		in = spares.take(m)
	}
	if in != nil {
		return in, nil
	}
	in, _, err := m.instantiate(MaxInitWork, freed)
	return in, err
}

func (m *Module) release(in *instance) {
	m.mu.Lock()
	if m.idle == nil {
		m.idle, m.freed, in = in, nil, nil
	}
	m.mu.Unlock()
	if in != nil {
		spares.put(m, in)
	}
}

// discard closes an instance, and keeps its memory for the one that replaces it.
func (m *Module) discard(in *instance) {
	in.close()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.idle == nil {
		m.freed = in.backing
	}
}
