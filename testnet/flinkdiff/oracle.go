package flinkdiff

import (
	"slices"
	"time"
)

// comparesStreams reports whether Flink runs the script with its watermarks. Otherwise it runs the
// batch, because it would lose rows that Weir deliberately keeps.
func (p *Program) comparesStreams() bool {
	switch {
	case p.batchOnly || p.hasCorrections():
		return false
	case !p.hasLateRows():
		return true
	}
	// Flink closes each stage of a cascade by itself, and Weir only the last.
	return p.closing && p.count(losesRows) == 0 && p.count(windows) == 1
}

// reference returns the program that Flink runs.
func (p *Program) reference() *Program {
	streams := p.comparesStreams()
	if p.closing && p.stages[0].gap > 0 {
		p, _ = p.withinOpenSessions()
	}
	if streams {
		return p
	}
	return p.batch()
}

// canClose reports whether the view can have EMIT ON WINDOW CLOSE, with an oracle for its result.
func (p *Program) canClose() bool {
	switch {
	case p.count(updates) > 0:
		return false
	case p.count(sessions) == 0 || !p.hasLateRows() && !p.hasCorrections():
		return true
	}
	_, ok := p.withinOpenSessions()
	return ok && len(p.stages) == 1
}

// canStayOpen reports whether the oracle knows the result while some of it has not closed.
func (p *Program) canStayOpen() bool {
	return p.closing && p.count(sessions) == 0 && (p.count(eager) == 0 || !p.comparesStreams())
}

// withinOpenSessions returns a program over one table without the rows and retractions that would
// change, add or remove a closed session. Weir leaves those out, whereas Flink forgets a session
// that it has emitted, and so emits another that overlaps it. ok is false if a retraction splits an
// open session and thereby closes a part, for which there is no oracle.
func (p *Program) withinOpenSessions() (kept *Program, ok bool) {
	out, gap, marks := *p, p.last().gap, p.watermarks()
	out.steps, ok = nil, true
	var rows []row
	var mark time.Time
	for i, s := range p.steps {
		closed := closedRows(rows, gap, mark)
		s.rows = slices.DeleteFunc(slices.Clone(s.rows), func(r row) bool {
			if !slices.Equal(closed, closedRows(append(slices.Clip(rows), r), gap, mark)) {
				return true
			}
			rows = append(rows, r)
			return false
		})
		if slices.Contains(closed, s.retract) {
			s.retract = 0
		} else if s.retract != 0 {
			rows = slices.DeleteFunc(rows, func(r row) bool { return r.id == s.retract })
			ok = ok && slices.Equal(closed, closedRows(rows, gap, mark))
		}
		mark = marks[i][s.table]
		s.advance = mark // as if the rows that are left out were there
		out.steps = append(out.steps, s)
	}
	return &out, ok
}

// closedRows returns the sorted ids of the rows whose sessions end before a watermark.
func closedRows(rows []row, gap time.Duration, mark time.Time) (ids []int) {
	latestFirst := func(a, b row) int { return b.ts.Compare(a.ts) }
	next, end := map[string]time.Time{}, map[string]time.Time{}
	for _, r := range slices.SortedFunc(slices.Values(rows), latestFirst) {
		if later, ok := next[r.k]; !ok || later.Sub(r.ts) > gap {
			end[r.k] = r.ts.Add(gap)
		}
		if next[r.k] = r.ts; end[r.k].Before(mark) {
			ids = append(ids, r.id)
		}
	}
	slices.Sort(ids)
	return ids
}
