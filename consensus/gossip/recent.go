package gossip

// recentSet is a set with two generations. It remembers at least the last limit numbers, and at
// most twice as many.
type recentSet struct {
	limit      int
	young, old map[uint64]struct{}
}

func (r *recentSet) has(n uint64) bool {
	_, young := r.young[n]
	_, old := r.old[n]
	return young || old
}

func (r *recentSet) add(n uint64) {
	if len(r.young) >= r.limit {
		r.age()
	}
	if r.young == nil {
		r.young = map[uint64]struct{}{}
	}
	r.young[n] = struct{}{}
}

// age starts a new generation, which forgets everything added before the previous call.
func (r *recentSet) age() { r.old, r.young = r.young, nil }
