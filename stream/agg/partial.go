package agg

// This file has the methods with which ad hoc queries build and merge partial states.

// extended returns s with zeros appended up to n elements.
func extended[T any](s []T, n int) []T { return append(s, make([]T, n-len(s))...) }

// Grow implements Linear.
func (l *counts) Grow(groups int) { l.local = extended(l.local, groups) }

// AddTo implements Linear.
func (l *counts) AddTo(g int32) { l.local[g] += l.now }

// Grow implements Linear.
func (l *exact) Grow(groups int) {
	l.counts, l.small = extended(l.counts, groups), extended(l.small, groups)
	l.wide = extended(l.wide, groups)
}

// AddTo implements Linear.
func (l *exact) AddTo(g int32) {
	l.counts[g], l.wide[g] = l.counts[g]+l.count, l.wide[g].Add(l.total)
}

// Grow implements Linear.
func (l *grouped[T, P]) Grow(groups int) {
	from := len(l.local)
	l.local = extended(l.local, groups)
	for g := from; g < groups; g++ {
		P(&l.local[g]).reset()
	}
}

// AddTo implements Linear.
func (l *grouped[T, P]) AddTo(g int32) { P(&l.local[g]).merge(&l.now) }
