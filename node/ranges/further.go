package ranges

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger"
)

// Limits for proving past heights. Past states are reconstructed from stored changes, which
// competes with block execution, so one request is served at a time.
const (
	// MaxPast is the maximum number of concurrent requests for heights that are no longer in memory.
	// Further ones are refused with 503, which leaves capacity for requests about recent heights.
	MaxPast = MaxProofs / 2
	// FurtherTime is the time after which no further height is added to a response.
	FurtherTime = 250 * time.Millisecond
)

// pastQueue serialises the requests for past heights, and bounds the number that wait.
type pastQueue struct {
	waiting atomic.Int32
	work    sync.Mutex
}

// acquire waits for exclusive access. Unless it fails, the caller must call release.
func (t *pastQueue) acquire() error {
	if t.waiting.Add(1) > MaxPast {
		t.waiting.Add(-1)
		return &api.Error{
			Status: http.StatusServiceUnavailable, SQLState: "53300",
			Message: fmt.Sprintf("this node already has %d requests for old blocks, its fixed limit",
				MaxPast),
			Hint: "Try again later, or use another node.",
		}
	}
	t.work.Lock()
	return nil
}

func (t *pastQueue) release() {
	t.work.Unlock()
	t.waiting.Add(-1)
}

// oldest returns the lowest height whose state a request needs.
func oldest(q *ranges.Request) uint64 {
	least := q.Height
	for i := range q.Trees {
		if k := q.Trees[i].Known; k != nil && k.Height >= q.Height-MaxBlocks {
			least = min(least, max(k.Height, 0))
		}
	}
	return uint64(least)
}

// further returns the responses for the heights after the first, each with the changes since its
// predecessor. It stops at a height that the caller may not read or that cannot be expressed as
// changes, or when the response's size or time limit is reached.
func (p *prover) further(
	q *ranges.Request, first *ranges.Answer, end time.Time,
) (out []ranges.Answer, err error) {
	last := first
	for len(out) < int(q.Further) && p.isCompleteDelta(q, last) && time.Now().Before(end) {
		next, err := p.led.After(p.v)
		if errors.Is(err, ledger.ErrOutside) {
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		if q = p.next(q); p.check.at(q, next).mayRead() != nil {
			return out, nil
		}
		p.before, p.v = p.v, next
		if last, err = p.height(q); err != nil {
			return nil, err
		}
		if p.left -= len(last.Units); p.left < 0 || !p.isCompleteDelta(q, last) {
			return out, nil
		}
		out = append(out, *last)
	}
	return out, nil
}

// isCompleteDelta reports whether a response contains all changes at its height.
func (p *prover) isCompleteDelta(q *ranges.Request, a *ranges.Answer) bool {
	if len(a.Parts) < len(q.Trees)+len(q.Logs) {
		return false
	}
	for i := range a.Parts {
		switch part := &a.Parts[i]; part.Kind {
		case ranges.Unchanged, ranges.Changes, ranges.Absent:
		case ranges.Batches:
			if part.Last != q.Logs[i-len(q.Trees)].Bounds[1] {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// next returns the same request for the next height, from a client that knows the current one.
func (p *prover) next(q *ranges.Request) *ranges.Request {
	out := &ranges.Request{Height: q.Height + 1, Further: q.Further}
	for _, t := range q.Trees {
		t.Known = nil
		if root, ok := p.v.Root(t.Unit); ok {
			t.Known = &ranges.Known{Height: q.Height, Root: root}
		}
		out.Trees = append(out.Trees, t)
	}
	for _, l := range q.Logs {
		l.Known = nil
		if root, ok := p.v.Root(units.Log(l.Stream)); ok {
			l.Known = &ranges.Known{Height: q.Height, Root: root}
		}
		l.Bounds[0], l.Bounds[1] = 0, math.MaxInt64
		l.Bounds[2], l.Bounds[3] = out.Height, out.Height
		out.Logs = append(out.Logs, l)
	}
	return out
}
