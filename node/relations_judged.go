package node

import (
	"errors"

	"weir/app/leaf"
	"weir/ledger"
	"weir/ledger/eventlog"
)

// relationsJudged has the late and the rejected rows of a log's batches, as far as they are
// counted.
type relationsJudged struct {
	turn           uint64 // the request that asked for it last
	from, to       uint64 // batches
	late, rejected uint64
	// those of each batch that has some, so that they can be taken away
	aside []relationsAside
}

type relationsAside struct{ batch, late, rejected uint64 }

// log counts the late and the rejected rows that a stream's log has; false: not all yet.
func (c *counter) log(
	l *eventlog.Log, u ledger.Unit, left *step,
) (j *relationsJudged, all bool, err error) {
	j = c.logs[u]
	if j == nil {
		j = &relationsJudged{}
		c.logs[u] = j
	}
	j.turn = c.turn
	if l.Kept().From < j.from || l.Size() < j.to { // another request has counted a newer state
		return j, false, nil
	}
	j.forget(l.Kept().From)
	for ; j.to < l.Size(); j.to++ {
		if left.batches <= 0 {
			return j, false, nil
		}
		left.batches--
		raw, err := l.Leaf(j.to)
		if errors.Is(err, eventlog.ErrForgotten) { // since this request began
			return j, false, nil
		}
		if err != nil {
			return j, false, err
		}
		lf, err := leaf.Decode(raw)
		if err != nil {
			return j, false, err
		}
		j.add(relationsAside{j.to, uint64(lf.Late.Count()), uint64(lf.Rejected.Count())})
	}
	return j, true, nil
}

func (j *relationsJudged) add(a relationsAside) {
	if a.late+a.rejected == 0 {
		return
	}
	j.late += a.late
	j.rejected += a.rejected
	j.aside = append(j.aside, a)
}

// forget takes away the batches that the log does not keep any more.
func (j *relationsJudged) forget(before uint64) {
	j.from, j.to = before, max(j.to, before)
	for len(j.aside) > 0 && j.aside[0].batch < before {
		j.late -= j.aside[0].late
		j.rejected -= j.aside[0].rejected
		j.aside = j.aside[1:]
	}
}
