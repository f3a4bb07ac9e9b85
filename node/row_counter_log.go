package node

import (
	"errors"

	"weir/app/leaf"
	"weir/ledger"
	"weir/ledger/eventlog"
)

// logCount is the number of late and rejected rows in a range of a log's batches.
type logCount struct {
	request        uint64 // the last request that used this count
	from, to       uint64 // the range of batches that has been counted
	late, rejected uint64
	// batches has an entry for each batch with late or rejected rows, so that they can be subtracted
	// when retention removes the batch.
	batches []batchCount
}

type batchCount struct{ batch, late, rejected uint64 }

// countLog counts the late and rejected rows in a stream's log. all is false if the count is not
// complete yet.
func (c *rowCounter) countLog(
	l *eventlog.Log, u ledger.Unit, left *countBudget,
) (j *logCount, all bool, err error) {
	j = c.logs[u]
	if j == nil {
		j = &logCount{}
		c.logs[u] = j
	}
	j.request = c.request
	if l.Kept().From < j.from || l.Size() < j.to { // another request has counted a newer state
		return j, false, nil
	}
	j.trim(l.Kept().From)
	for ; j.to < l.Size(); j.to++ {
		if left.batches <= 0 {
			return j, false, nil
		}
		left.batches--
		raw, err := l.Leaf(j.to)
		if errors.Is(err, eventlog.ErrForgotten) { // removed by retention during this request
			return j, false, nil
		}
		if err != nil {
			return j, false, err
		}
		lf, err := leaf.Decode(raw)
		if err != nil {
			return j, false, err
		}
		j.add(batchCount{j.to, uint64(lf.Late.Count()), uint64(lf.Rejected.Count())})
	}
	return j, true, nil
}

func (j *logCount) add(a batchCount) {
	if a.late+a.rejected == 0 {
		return
	}
	j.late += a.late
	j.rejected += a.rejected
	j.batches = append(j.batches, a)
}

// trim subtracts the batches that the log no longer retains.
func (j *logCount) trim(before uint64) {
	j.from, j.to = before, max(j.to, before)
	for len(j.batches) > 0 && j.batches[0].batch < before {
		j.late -= j.batches[0].late
		j.rejected -= j.batches[0].rejected
		j.batches = j.batches[1:]
	}
}
