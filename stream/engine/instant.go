package engine

import "slices"

// instant caches what the steps at one block time have established. A block can have thousands of
// steps, and only the first has to visit all timed views and histories. Dropping the cache changes
// no result.
type instant struct {
	now       int64
	maybeDue  []*view // the timed views that are due, or have run since they were checked
	histories bool    // their watermarks have been advanced to now
}

func (e *Engine) instant(now int64) *instant {
	g := e.graph()
	if g.instant == nil || g.instant.now != now {
		g.instant = &instant{now: now, maybeDue: slices.Clone(g.timed)}
	}
	return g.instant
}

// dropInstant must follow any change of state other than an accepted step.
func (e *Engine) dropInstant() {
	if e.cached != nil {
		e.cached.instant = nil
	}
}

// recheck notes that rows of a view may have become due.
func (e *Engine) recheck(v *view) {
	if g := e.cached; g != nil && g.instant != nil && v.timed {
		g.instant.maybeDue = append(g.instant.maybeDue, v)
	}
}

// dueViews returns the views that have due rows or read a history whose watermark is behind, in no
// particular order and possibly repeated.
func (e *Engine) dueViews(now int64) []*view {
	at := e.instant(now)
	at.maybeDue = slices.DeleteFunc(at.maybeDue, func(v *view) bool {
		return v.reason != "" || v.startsOver() || !v.prog.Circuit.Due(now) &&
			!slices.ContainsFunc(v.prog.Inputs, func(id uint32) bool { return e.behind(id, now) })
	})
	return at.maybeDue
}
