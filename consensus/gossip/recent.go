package gossip

// recent remembers at least the last limit numbers, and at most twice as many.
type recent struct {
	limit      int
	young, old map[uint64]struct{}
}

func (r *recent) has(n uint64) bool {
	_, young := r.young[n]
	_, old := r.old[n]
	return young || old
}

func (r *recent) add(n uint64) {
	if len(r.young) >= r.limit {
		r.age()
	}
	if r.young == nil {
		r.young = map[uint64]struct{}{}
	}
	r.young[n] = struct{}{}
}

// age forgets what was added before its last call.
func (r *recent) age() { r.old, r.young = r.young, nil }
