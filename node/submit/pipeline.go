package submit

import (
	"crypto/sha256"
	"math"
	"slices"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/session"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
)

const (
	// maxInFlight limits the undecided transactions of a lane. Inserts that arrive at the limit are
	// batched into the next transaction.
	maxInFlight = 16
	// maxInFlightAlone replaces maxInFlight for writes that cannot share a transaction.
	maxInFlightAlone = 64
	// linger is the minimum time between two batches of a lane while one is in flight.
	linger = 5 * time.Millisecond
)

// lanePosition is the end of a lane: the position that the next batch must continue from.
type lanePosition struct {
	seq  uint64
	hash [32]byte // the hash of the last payload
}

// pipeline sends the batches of one lane, with several transactions in flight. Each batch includes
// the hash of its predecessor. If one is not applied, none of its successors can be, and their
// writes are signed again in order.
type pipeline struct {
	*writepath.Batcher[*write]
	g    *Gateway
	lane tx.Lane

	// The lane lock of the Batcher guards the remaining fields.
	end       lanePosition // after all transactions in flight
	inFlight  []*signedTxn
	orphans   []orphan
	lingering <-chan time.Time // nil if the next batch may be sent
	stalled   bool             // nothing can be sent before the next block
}

// orphan is a transaction that was abandoned because its predecessor was not applied. A mempool may
// still contain it, so until it expires the lane must not reach the position that it continues.
type orphan struct {
	before lanePosition
	until  uint64
}

func newPipeline(g *Gateway, lane tx.Lane) *pipeline {
	p := &pipeline{g: g, lane: lane}
	p.Batcher = writepath.NewBatcher[*write](g.ctx, lane.Relation, p.flush)
	return p
}

// flush sends batches until the queue is empty or the lane is contended, and returns when all of
// them are decided.
func (p *pipeline) flush() {
	if err := p.loadPosition(); err != nil {
		failAll(p.Take(math.MaxInt), err)
		return
	}
	for p.g.ctx.Err() == nil {
		p.fill()
		switch {
		case len(p.inFlight) > 0:
			p.await()
		case !p.stalled:
			return
		default:
			p.g.nextBlock()
			p.stalled = false
		}
	}
	for _, b := range p.inFlight {
		b.forget()
	}
	p.inFlight = nil
}

func failAll(writes []*write, err error) {
	for _, w := range writes {
		w.Fail(err)
	}
}

// loadPosition reads the committed end of the lane. No transaction may be in flight.
func (p *pipeline) loadPosition() (err error) {
	defer app.Recover(&err)
	head, err := p.g.sub.app.Snapshot().Lane(p.lane)
	if err != nil {
		return err
	}
	p.end = lanePosition{head.LastSeq, head.LastHash}
	return nil
}

// fill sends queued writes up to the limit of transactions in flight.
func (p *pipeline) fill() {
	for !p.stalled && !p.Contended() {
		limit := maxInFlight
		if p.NextIsAlone() {
			limit = maxInFlightAlone
		} else if len(p.inFlight) > 0 && p.lingering != nil {
			return
		}
		if len(p.inFlight) >= limit {
			return
		}
		writes := p.Take(int(p.g.sub.app.Snapshot().TxLimits().BatchRows))
		if len(writes) == 0 {
			return
		}
		if writes = writepath.BeginAll(writes); len(writes) > 0 {
			p.send(writes)
			p.lingering = time.After(linger)
		}
	}
}

// appendOp returns the operation that appends rows after the transactions in flight, and the
// position of the lane after it.
func (p *pipeline) appendOp(r session.Rows) (
	op *weirv1.Operation, payload []byte, end lanePosition,
) {
	rules := p.g.sub.app.Snapshot().Rules()
	spec := tx.Spec{
		Relation: r.Relation, SchemaVersion: r.Version, Writer: p.lane.Writer,
		FirstSeq: p.end.seq + 1, Rows: uint32(r.N), Previous: p.end.hash,
		Whole: true, Hold: p.Holds.Time(),
	}
	spec.SetRows(rules, r.Cols, r.N)
	end = lanePosition{p.end.seq + uint64(r.N), sha256.Sum256(spec.Payload)}
	return tx.AppendOp(spec), spec.Payload, end
}

// revivesOrphan reports whether an orphan could be applied after a batch that ends at end. That
// requires equal rows with equal batch boundaries, and lasts only until the orphan expires.
func (p *pipeline) revivesOrphan(end lanePosition) bool {
	now := uint64(p.g.sub.hub.Height())
	p.orphans = slices.DeleteFunc(p.orphans, func(o orphan) bool { return o.until <= now })
	return slices.ContainsFunc(p.orphans, func(o orphan) bool { return o.before == end })
}

// send signs and submits writes as one transaction.
func (p *pipeline) send(writes []*write) {
	for _, w := range writes {
		p.Holds.Add(w.Rows[0].Hold)
	}
	op, payload, end := p.appendOp(writepath.Concat(writes))
	if p.revivesOrphan(end) {
		p.stalled = true
		p.Requeue(writes)
		return
	}
	b, err := p.g.send([]*weirv1.Operation{op}, [][]byte{payload}, writes[0].work, writes)
	if err != nil {
		failAll(writes, err)
		return
	}
	b.before = p.end
	p.inFlight, p.end = append(p.inFlight, b), end
}

// await blocks until the oldest transaction in flight is decided, or another may be sent.
func (p *pipeline) await() {
	added := p.Added()
	if p.lingering != nil || len(p.inFlight) >= maxInFlight {
		added = nil
	}
	select {
	case r := <-p.inFlight[0].result:
		p.complete(&r)
	case <-added:
	case <-p.lingering:
		p.lingering = nil
	case <-p.g.ctx.Done():
	}
}

// complete handles the result of the oldest transaction in flight. If it was rejected, all later
// ones become orphans and their writes are queued again. The writes of a rejected batch are retried
// one by one, so that only the faulty write fails.
func (p *pipeline) complete(r *app.TxResult) {
	b := p.inFlight[0]
	b.forget()
	p.inFlight = p.inFlight[1:]
	switch {
	case r.Rejected == nil && retryable(r):
		p.Requeue(b.writes) // its successors can still be applied
		return
	case r.Rejected == nil:
		splitReceipt(b.writes, r)
		return
	case retryable(r):
		p.stalled = r.Rejected.Code != tx.CodeExpired
	case len(b.writes) == 1 || r.Rejected.Code == tx.CodePoolFull:
		for _, w := range b.writes {
			w.Finish(*r, r.Rejected)
		}
		b.writes = nil
	default:
		for _, w := range b.writes {
			w.Alone = true
		}
	}
	retry := b.writes
	for _, next := range p.inFlight {
		next.forget()
		retry = append(retry, next.writes...)
		p.orphans = append(p.orphans, orphan{next.before, next.until})
	}
	p.inFlight = nil
	p.Requeue(retry)
	if err := p.loadPosition(); err != nil {
		p.stalled = true // the next batch will be rejected, which loads the position again
	}
}

// splitReceipt finishes each write of an applied batch with its own row count and offset.
func splitReceipt(writes []*write, r *app.TxResult) {
	from := uint64(0)
	for _, w := range writes {
		own, op := *r, r.Ops[0]
		op.Rows, op.FirstOffset = int64(w.Rows[0].N), op.FirstOffset+from
		own.Ops = []app.OpResult{op}
		from += uint64(w.Rows[0].N)
		w.Finish(own, nil)
	}
}
