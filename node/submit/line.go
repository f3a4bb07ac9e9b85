package submit

import (
	"crypto/sha256"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/hold"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/value"
)

const (
	// UnderWay is how many shared bodies of a lane are under way at a time; what comes meanwhile
	// goes together into the next.
	UnderWay = 16
	// AloneUnderWay is the same of bodies that have one write each.
	AloneUnderWay = 64
	// gather is the time between two shared bodies of a lane.
	gather = 5 * time.Millisecond
	// headerRoom is how many bytes of a transaction the rows leave to the rest.
	headerRoom = 4 << 10
)

// mark is where a lane stands.
type mark struct {
	seq  uint64
	hash [32]byte // of the last payload
}

// line is a lane of the gateway. Bodies chain: each one names the batch before it. When one does
// not apply, none behind it can, and their writes are signed anew, in order.
type line struct {
	g    *Gateway
	lane tx.Lane
	news chan struct{} // has one token after add

	mu      sync.Mutex
	queue   []*write
	running bool

	// Whoever signs for the lane has the turn until all that he has sent is decided.
	turn   sync.Mutex
	others atomic.Int32 // how many wait for the turn with a body of their own
	end    mark         // after what is under way
	holds  hold.Lane
	sent   []*body
	fallen []fallen
	pace   <-chan time.Time // nil: the next body may go
	held   bool             // nothing can go before the next block
}

// fallen is a body that was given up because the one before it did not apply. Some pool may have
// it still, so the lane must not come to stand where it would apply.
type fallen struct {
	before mark
	until  uint64
}

// add lets a write wait for a body.
func (l *line) add(w *write) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, w)
	if !l.running {
		l.running = true
		go l.run()
		return
	}
	select {
	case l.news <- struct{}{}:
	default:
	}
}

// run sends what waits, and ends when nothing does.
func (l *line) run() {
	for l.waits() {
		l.turn.Lock()
		l.work()
		l.turn.Unlock()
	}
}

func (l *line) waits() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = len(l.queue) > 0 && l.g.ctx.Err() == nil
	return l.running
}

// work sends bodies until all are decided and nothing waits, or somebody else wants the turn.
func (l *line) work() {
	if err := l.load(); err != nil {
		for _, w := range l.take(1 << 30) {
			w.done <- result{err: err}
		}
		return
	}
	for l.g.ctx.Err() == nil {
		l.fill()
		switch {
		case len(l.sent) > 0:
			l.await()
		case !l.held:
			return
		default:
			l.g.nextBlock()
			l.held = false
		}
	}
	for _, b := range l.sent {
		b.forget()
	}
	l.sent = nil
}

// load reads where the lane stands. Nothing may be under way.
func (l *line) load() (err error) {
	defer app.Recover(&err)
	head, err := l.g.sub.app.Snapshot().Lane(l.lane)
	if err != nil {
		return err
	}
	l.end = mark{head.LastSeq, head.LastHash}
	return nil
}

// fill sends what waits, as far as bodies may be under way.
func (l *line) fill() {
	for !l.held && l.others.Load() == 0 {
		room := UnderWay
		if l.nextAlone() {
			room = AloneUnderWay
		} else if len(l.sent) > 0 && l.pace != nil {
			return
		}
		if len(l.sent) >= room {
			return
		}
		writes := l.take(int(l.g.sub.app.Snapshot().TxLimits().BatchRows))
		if len(writes) == 0 {
			return
		}
		l.send(writes)
		l.pace = time.After(gather)
	}
}

func (l *line) nextAlone() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.queue) > 0 && l.queue[0].alone
}

// take takes the first writes out of the queue that one body can carry, without those that are not
// wanted any more.
func (l *line) take(most int) (out []*write) {
	l.mu.Lock()
	defer l.mu.Unlock()
	rows, size := 0, 0
	for len(l.queue) > 0 {
		w := l.queue[0]
		rows, size = rows+w.Rows[0].N, size+w.size
		if len(out) > 0 && (w.alone || out[0].alone || rows > most ||
			size > tx.DefaultLimits().TxBytes-headerRoom ||
			w.Rows[0].Version != out[0].Rows[0].Version) {
			break
		}
		if l.queue = l.queue[1:]; w.begin() {
			out = append(out, w)
		} else {
			rows, size = rows-w.Rows[0].N, size-w.size
		}
	}
	return out
}

// batch is the operation that appends rows behind what is under way, and where the lane stands
// after it.
func (l *line) batch(r Rows) (op *weirv1.Operation, payload []byte, end mark) {
	rules := l.g.sub.app.Snapshot().Rules()
	if !rules.Exact {
		r.Cols = former(r.Cols)
	}
	spec := tx.Spec{
		Relation: r.Relation, SchemaVersion: r.Version, Writer: l.lane.Writer,
		FirstSeq: l.end.seq + 1, Rows: uint32(r.N), Previous: l.end.hash,
		Whole: rules.WholeAppends,
	}
	if rules.EventTime {
		spec.Hold = l.holds.Time()
	}
	spec.SetRows(rules, r.Cols, r.N)
	return tx.AppendOp(spec), spec.Payload, mark{l.end.seq + uint64(r.N), sha256.Sum256(spec.Payload)}
}

// revives reports whether a body that was given up would apply behind a batch. It takes equal rows
// in batches that are cut alike, and passes when that body expires.
func (l *line) revives(end mark) bool {
	now := uint64(l.g.sub.hub.Height())
	l.fallen = slices.DeleteFunc(l.fallen, func(f fallen) bool { return f.until <= now })
	return slices.ContainsFunc(l.fallen, func(f fallen) bool { return f.before == end })
}

// send puts writes into one body.
func (l *line) send(writes []*write) {
	for _, w := range writes {
		l.holds.Add(w.Rows[0].Hold)
	}
	op, payload, end := l.batch(joined(writes))
	if l.revives(end) {
		l.held = true
		l.back(writes)
		return
	}
	b, err := l.g.send(l.lane.Role, []*weirv1.Operation{op}, [][]byte{payload}, writes)
	if err != nil {
		for _, w := range writes {
			w.done <- result{err: err}
		}
		return
	}
	b.before = l.end
	l.sent, l.end = append(l.sent, b), end
}

// joined are the rows of writes as one batch.
func joined(writes []*write) Rows {
	r := writes[0].Rows[0]
	if len(writes) == 1 {
		return r
	}
	r.N = 0
	for _, w := range writes {
		r.N += w.Rows[0].N
	}
	r.Cols = slices.Clone(r.Cols)
	for c, v := range r.Cols {
		r.Cols[c] = value.NewVec(v.Type, r.N)
		for _, w := range writes {
			r.Cols[c].AppendVec(w.Rows[0].Cols[c])
		}
	}
	return r
}

// back puts writes, whose bodies never apply, before all others.
func (l *line) back(writes []*write) {
	writes = slices.DeleteFunc(writes, func(w *write) bool { return !w.again() })
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(writes, l.queue...)
}

// await waits for what happens next: the first body is decided, or another may go.
func (l *line) await() {
	news := l.news
	if l.pace != nil || len(l.sent) >= UnderWay {
		news = nil
	}
	select {
	case r := <-l.sent[0].fate:
		l.decided(&r)
	case <-news:
	case <-l.pace:
		l.pace = nil
	case <-l.g.ctx.Done():
	}
}

// decided tells the writes of the first body what became of them. If it does not apply, all behind
// it have fallen.
func (l *line) decided(r *app.TxResult) {
	b := l.sent[0]
	b.forget()
	l.sent = l.sent[1:]
	switch {
	case r.Rejected == nil && anew(r):
		l.back(b.writes) // what is behind it may apply
		return
	case r.Rejected == nil:
		tell(b.writes, r)
		return
	case anew(r):
		l.held = r.Rejected.Code != tx.CodeExpired
	case len(b.writes) == 1 || r.Rejected.Code == tx.CodePoolFull:
		for _, w := range b.writes {
			w.done <- result{*r, r.Rejected}
		}
		b.writes = nil
	default:
		for _, w := range b.writes {
			w.alone = true
		}
	}
	again := b.writes
	for _, next := range l.sent {
		next.forget()
		again = append(again, next.writes...)
		l.fallen = append(l.fallen, fallen{next.before, next.until})
	}
	l.sent = nil
	l.back(again)
	if err := l.load(); err != nil {
		l.held = true // the next one is refused, and the lane read again
	}
}

// tell gives each write of a body that has applied its part of the receipt.
func tell(writes []*write, r *app.TxResult) {
	from := uint64(0)
	for _, w := range writes {
		own, op := *r, r.Ops[0]
		op.Rows, op.FirstOffset = int64(w.Rows[0].N), op.FirstOffset+from
		own.Ops = []app.OpResult{op}
		from += uint64(w.Rows[0].N)
		w.done <- result{TxResult: own}
	}
}
