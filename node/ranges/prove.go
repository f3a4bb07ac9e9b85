package ranges

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"weir/app"
	"weir/app/logproof"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/ledger/proof"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/state"
)

// prover builds the response to one request, from one version of the state at a time.
type prover struct {
	led     *ledger.Ledger
	v       *ledger.Version
	now     *app.Snapshot // the newest state, which records later erasures
	left    int           // remaining byte budget of the response
	hasRows bool          // the response already contains rows
	check   *check

	at func(height int64) (*app.Snapshot, error)
	// For a client that reads consecutive heights:
	sequential bool            // send differences even if the rows are shorter
	before     *ledger.Version // the previous height's version; nil at first
}

// answer checks the caller's privileges and proves the requested ranges.
func (s *Server) answer(r *http.Request, q *ranges.Request) (*ranges.Answer, error) {
	now, led := s.App.Snapshot(), s.App.Ledger()
	if now == nil || q.Height > now.Height() {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "55000",
			Message: fmt.Sprintf("height %d has not been committed yet", q.Height),
		}
	}
	if !led.Near(oldest(q)) {
		if err := s.past.acquire(); err != nil {
			return nil, err
		}
		defer s.past.release()
	}
	v, err := led.At(uint64(q.Height))
	if errors.Is(err, ledger.ErrOutside) {
		return nil, &api.Error{
			Status: http.StatusNotFound, SQLState: "22023",
			Message: fmt.Sprintf("this node no longer has height %d", q.Height),
		}
	}
	if err != nil {
		return nil, err
	}
	c := &check{Server: s, r: r, q: q, cat: now.Catalog, v: v}
	if err := c.mayRead(); err != nil {
		return nil, err
	}
	end := time.Now().Add(FurtherTime)
	p := &prover{
		led: led, v: v, now: now, left: ranges.MaxPiece, sequential: q.Further > 0, at: s.App.SnapshotAt,
		check: c,
	}
	a, err := p.height(q)
	if err == nil && p.sequential {
		a.Further, err = p.further(q, a, end)
	}
	return a, err
}

// height proves as many of the requested ranges as fit in one response, and the roots of their
// units.
func (p *prover) height(q *ranges.Request) (*ranges.Answer, error) {
	a := &ranges.Answer{}
	var present []proof.Unit
	for i := range q.Trees {
		if p.left <= 0 {
			break
		}
		part, err := p.tree(&q.Trees[i])
		if err != nil {
			return nil, err
		}
		a.Parts = append(a.Parts, *part)
		if part.Kind != ranges.Absent {
			present = append(present, q.Trees[i].Unit)
		}
	}
	for i := range q.Logs {
		if p.left <= 0 || len(a.Parts) < len(q.Trees) {
			break
		}
		part, err := p.log(&q.Logs[i])
		if err != nil {
			return nil, err
		}
		a.Parts = append(a.Parts, *part)
		if part.Kind == ranges.Batches || part.Kind == ranges.Unchanged {
			present = append(present, units.Log(q.Logs[i].Stream))
		}
	}
	if len(present) == 0 {
		return a, nil
	}
	var err error
	a.Units, err = p.v.ProveUnits(present...)
	return a, err
}

// absent proves that a unit does not exist.
func (p *prover) absent(u proof.Unit) (*ranges.Part, error) {
	b, err := p.v.ProveUnitRange(u[:], append(u[:len(u):len(u)], 0))
	return &ranges.Part{Kind: ranges.Absent, Proof: b}, err
}

// tree proves a key range, or as long a prefix of it as fits.
func (p *prover) tree(q *ranges.Tree) (*ranges.Part, error) {
	root, ok := p.v.Root(q.Unit)
	switch {
	case !ok:
		return p.absent(q.Unit)
	case q.Unit.Kind() == units.KindBlinded:
		return p.blinded(q)
	case q.Known != nil && q.Known.Root == root:
		return &ranges.Part{Kind: ranges.Unchanged}, nil
	case q.Unit.IsLog():
		return nil, badRequest("rows of streams must be requested by offset")
	case bytes.Compare(q.Lo, q.Hi) > 0:
		return nil, badRequest("the keys of a range are out of order")
	case !p.v.Keeps(q.Unit):
		return &ranges.Part{Kind: ranges.Gone}, nil
	}
	if hidden := p.check.firstHidden(p.v, q); hidden != nil {
		if q.Backward || bytes.Equal(hidden, q.Lo) {
			return nil, errHiddenKey
		}
		q = &ranges.Tree{Unit: q.Unit, Lo: q.Lo, Hi: hidden, Most: q.Most}
	} else if b := p.difference(q); b != nil {
		return &ranges.Part{Kind: ranges.Changes, Proof: b}, nil
	}
	lo, hi, end := p.fit(q.Unit, q)
	b, err := p.v.ProveRange(q.Unit, lo, hi)
	if err != nil {
		return nil, badRequest(err.Error())
	}
	return &ranges.Part{Kind: ranges.Rows, End: end, Proof: b}, nil
}

// fit returns the part of a requested range whose entries in u fit into the response, and its End.
func (p *prover) fit(u proof.Unit, q *ranges.Tree) (lo, hi, end []byte) {
	var next []byte // the first key in the direction of the request that does not fit
	entries := uint32(0)
	take := func(key, value []byte) bool {
		if p.left <= 0 && p.hasRows || q.Most > 0 && entries == q.Most {
			next = bytes.Clone(key)
			return false
		}
		entries++
		p.hasRows = true
		p.left -= len(key) + len(value)
		return true
	}
	lo, hi = q.Lo, q.Hi
	if q.Backward {
		if state.ScanBackward(p.v.Reader(u), lo, hi, take); next != nil {
			lo = append(next, 0)
		}
		end = lo
	} else {
		if p.v.Reader(u).Scan(lo, hi, take); next != nil {
			hi = next
		}
		end = hi
	}
	return lo, hi, end
}

// difference proves the changes since the state that the client knows. It returns nil if that state
// is too old, unavailable or not readable, or if sending the entire range would be shorter.
func (p *prover) difference(q *ranges.Tree) []byte {
	if q.Known == nil || q.Known.Height < int64(p.v.Height())-MaxBlocks {
		return nil
	}
	old, err := p.before, error(nil)
	if old == nil || int64(old.Height()) != q.Known.Height {
		old, err = p.led.At(uint64(q.Known.Height))
	}
	if err != nil || !old.Keeps(q.Unit) {
		return nil
	}
	if t := old.Tree(q.Unit); t == nil || t.Root() != q.Known.Root ||
		p.check.firstHidden(old, q) != nil {
		return nil
	}
	// A difference shows the old rows too. The caller has been checked for p.before.
	earlier := &ranges.Request{Height: q.Known.Height, Trees: []ranges.Tree{*q}}
	if old != p.before && p.check.at(earlier, old).mayRead() != nil {
		return nil
	}
	// It also has the rows that were deleted.
	if p.now.ErasedAfter(q.Known.Height) {
		if def := relationOf(p.now.Catalog, q.Unit); def != nil &&
			p.check.App.CheckNotErased(def, old) != nil {
			return nil
		}
	}
	b, err := p.v.ProveDifference(old, q.Unit, q.Lo, q.Hi)
	if err != nil || len(b) > ranges.MaxPiece {
		return nil
	}
	if !p.sequential {
		if n, err := p.v.RangeSize(q.Unit, q.Lo, q.Hi, len(b)); err != nil || n <= len(b) {
			return nil
		}
	}
	p.left -= len(b)
	return b
}

// log proves the requested rows of a stream, or as long a prefix of them as fits.
func (p *prover) log(q *ranges.Log) (*ranges.Part, error) {
	log := p.v.Log(units.Log(q.Stream))
	if log == nil {
		return p.absent(units.Log(q.Stream))
	}
	if q.Known != nil && q.Known.Root == log.Root() {
		return &ranges.Part{Kind: ranges.Unchanged}, nil
	}
	ask := logproof.Question{Kind: catalog.Kind(q.Kind), Span: access.Span{
		Relation: q.Stream,
		Offset:   access.Interval{From: q.Bounds[0], To: q.Bounds[1]},
		Height:   access.Interval{From: q.Bounds[2], To: q.Bounds[3]},
		Time:     access.Interval{From: q.Bounds[4], To: q.Bounds[5]},
	}}
	from := logproof.Log{Log: log, Erased: p.erased(q.Stream)}
	last, err := from.Upto(ask, p.left)
	ask.Span.Offset.To = last
	var proven *logproof.Proof
	if err == nil {
		proven, err = from.Prove(ask, math.MaxInt32)
	}
	if gone(err) {
		return &ranges.Part{Kind: ranges.Gone}, nil
	}
	if err != nil {
		return nil, err
	}
	if err := p.checkBatches(q.Stream, proven); err != nil {
		return nil, err
	}
	p.left, p.hasRows = p.left-proven.Size(), true
	return &ranges.Part{
		Kind: ranges.Batches, Last: last, Proof: proven.Leaves, Payloads: proven.Payloads,
	}, nil
}

// gone reports whether err means that the rows have expired or been erased.
func gone(err error) bool {
	var forgotten *logproof.Forgotten
	var erased *logproof.Erased
	return errors.As(err, &forgotten) || errors.As(err, &erased) ||
		errors.Is(err, eventlog.ErrForgotten) || errors.Is(err, eventlog.ErrErased)
}

// erased returns a function that looks up the erasure of a stream's batch, including erasures after
// the height being read.
func (p *prover) erased(stream uint32) func(leaf uint64) *logproof.Erased {
	return func(leaf uint64) *logproof.Erased { return p.now.ErasedLeaf(stream, leaf) }
}
