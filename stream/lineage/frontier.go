package lineage

import (
	"cmp"
	"math"
	"slices"

	"weir/stream/oracle"
	"weir/stream/plan"
)

// A row of a view with a plan.Frontier was computed from the late changes that arrived before it
// closed. A proof does not contain the past watermarks of other streams, so the tracer finds that
// moment by search: it adds the doubtful changes in the order of their arrival until the row is
// recomputed. An earlier change can also have been left out, if it lay before a session, so with
// sessions it repeats the search without the earliest doubtful rows. Sessions over a single stream
// are first replayed instead, since its own watermarks decide.

// lateChanges is the state of that search for one view.
type lateChanges struct {
	sessions bool
	replayed bool // sessions select the changes
	// since is the earliest time of a doubtful row that may be included, and least that of one that
	// has been read.
	since, least int64
	last         arrival // the newest change that is included
	next         arrival // the oldest change after it that has been read; zero if there is none
	arrivals     map[*item]arrival
}

// arrival orders the late changes that may have affected closed results. Within a block, the order
// of appends is known only for each stream.
type arrival struct {
	height    int64
	relation  uint32
	frontier  int64 // by the watermark of the change's own stream
	retracted int64 // 0 for a row, and otherwise the position of the transaction from 1
}

func (a arrival) compare(b arrival) int {
	return cmp.Or(cmp.Compare(a.height, b.height), cmp.Compare(a.relation, b.relation),
		cmp.Compare(a.frontier, b.frontier), cmp.Compare(a.retracted, b.retracted))
}

func newLateChanges(view plan.Node) lateChanges {
	out := lateChanges{arrivals: map[*item]arrival{}, since: math.MinInt64, least: math.MaxInt64}
	plan.Walk(view, func(n plan.Node) {
		if s, ok := n.(*plan.Session); ok && s.AtFrontier {
			for n = s.Input; plan.IsLinear(n); {
				n = n.Children()[0]
			}
			_, direct := n.(*plan.LateInput)
			out.sessions, out.replayed = true, direct && len(plan.LateInputs(view)) == 1
		}
	})
	return out
}

// advance selects the next set of changes to try, and reports whether there is one.
func (l *lateChanges) advance() bool {
	switch l.last, l.next = l.next, (arrival{}); {
	case l.replayed:
		l.replayed = false
	case l.last != arrival{}:
	case l.sessions && l.least < math.MaxInt64:
		l.since, l.least = l.least+1, math.MaxInt64
	default:
		return false
	}
	return true
}

func (t *tracer) lateInput(n *plan.LateInput, conds []cond) []*item {
	out, width, l := t.rows(n.OnTime, conds), plan.Width(n), &t.late
	for i, child := range n.Children()[1:] {
		for _, it := range t.rows(child, conds) {
			frontier, onTime := oracle.OnTimeFor(n, it.vals)
			at := arrival{it.vals[width+plan.LateHeight].I, n.Relation(), frontier, 0}
			if i == 1 {
				at.retracted = it.vals[width+plan.LateTx].I + 1
			} else if time := it.vals[n.TimeCol].I; !onTime {
				if time < l.since {
					continue
				}
				l.least = min(l.least, time)
			}
			if !onTime && !l.replayed && at.compare(l.last) > 0 {
				if l.next == (arrival{}) || at.compare(l.next) < 0 {
					l.next = at
				}
				continue
			}
			change := t.derive(it.vals[:width], int64(1-2*i), it)
			if out = append(out, change); !onTime {
				l.arrivals[change] = at
			}
		}
	}
	return out
}

// arrivalOf returns the arrival of the change from which linear operators have computed an item.
func (l *lateChanges) arrivalOf(it *item) arrival {
	for len(it.from) == 1 && l.arrivals[it] == (arrival{}) {
		it = it.from[0]
	}
	return l.arrivals[it]
}

// inSessions returns the rows that sessions have accepted, given all changes to some partitions.
func (t *tracer) inSessions(n *plan.Session, in []*item) (out []*item) {
	if !t.late.replayed { // a retraction has no effect if its row is left out
		return slices.DeleteFunc(merge(in), func(it *item) bool { return it.weight < 0 })
	}
	arrived := func(a, b *item) int { return t.late.arrivalOf(a).compare(t.late.arrivalOf(b)) }
	slices.SortStableFunc(in, arrived)
	end := 0
	for end < len(in) && t.late.arrivalOf(in[end]) == (arrival{}) {
		end++
	}
	candidates := slices.Concat(merge(in[:end]), in[end:])
	history := oracle.SessionHistory{Node: n, Partial: true}
	rows := history.Update(plain(in[:end]...))
	for end < len(in) && t.charge(rowSteps*end) {
		at := t.late.arrivalOf(in[end])
		for ; end < len(in); end++ { // the rows and retractions of a block count as one transaction
			if next := t.late.arrivalOf(in[end]); next.height != at.height || next.frontier != at.frontier {
				break
			}
		}
		history.Advance(at.frontier)
		rows = history.Update(plain(in[:end]...))
	}
	accepted := map[string]int64{}
	for _, r := range rows {
		accepted[encode(r.Vals)] += r.Weight
	}
	for _, it := range candidates {
		key := encode(it.vals)
		if weight := min(it.weight, accepted[key]); weight > 0 {
			accepted[key] -= weight
			out = append(out, t.derive(it.vals, weight, it))
		}
	}
	return merge(out)
}
