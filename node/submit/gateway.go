package submit

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/row"
)

// ValidBlocks is how many blocks ahead the gateway's transactions expire. One that has not come
// into a block by then is signed anew.
const ValidBlocks = 30

// Gateway signs what sessions without a key of their own write. The ledger shows it: the writer
// is gw/<node>, and the role is the session's.
type Gateway struct {
	name   string // the node's name in genesis
	key    ed25519.PrivateKey
	domain tx.Domain
	sub    *Submitter
	ctx    context.Context // ends with the gateway
	Close  func()          // tells everyone who waits that the outcome is not known

	mu    sync.Mutex
	lines map[tx.Lane]*line

	numbers *numbers
	asking  chan struct{} // has a token while a question about a transaction is answered
}

// NewGateway returns the gateway that genesis, whose application state this is, calls name.
func NewGateway(name string, key ed25519.PrivateKey, d tx.Domain, state []byte, s *Submitter) (
	*Gateway, error,
) {
	genesis, err := auth.Parse(state)
	if err != nil {
		return nil, fmt.Errorf("the genesis file: %w", err)
	}
	g := &Gateway{
		name: name, key: key, domain: d, sub: s, lines: map[tx.Lane]*line{},
		numbers: newNumbers(genesis.Gateways), asking: make(chan struct{}, 1),
	}
	g.ctx, g.Close = context.WithCancel(context.Background())
	return g, nil
}

// Key is the public key by which the network knows the gateway.
func (g *Gateway) Key() [32]byte { return [32]byte(g.key.Public().(ed25519.PublicKey)) }

// Write takes a write into the network and returns what the block that decides it did. A refusal is
// a *tx.Reject, an outcome that is not known an *Undecided. The end of ctx is a wish: its cause is
// the error only if the write never happens.
func (g *Gateway) Write(ctx context.Context, what Write) (app.TxResult, error) {
	if err := ctx.Err(); err != nil {
		g.Forget(what.Number)
		return app.TxResult{}, context.Cause(ctx)
	}
	if g.place() < 0 { // the node joined later
		g.Forget(what.Number)
		return app.TxResult{}, tx.Rejectf(tx.CodeKeyNotInRole, "sessions of this node are read-only, "+
			"because the network does not know its gateway: weir org register tells it. Write through "+
			"another node, or sign with "+
			"a key of your own, as weir load and weir sql --key do")
	}
	w := &write{Write: what, done: make(chan result, 1)}
	w.work = g.firstWork(w)
	if len(w.Rows) == 1 && len(w.Statements) == 0 && w.Beside.Empty() {
		w.alone = w.Number != 0
		w.size = len(row.EncodePayload(w.Rows[0].Cols, w.Rows[0].N))
		g.line(w, 0).add(w)
	} else {
		go g.alone(w)
	}
	r, err := w.wait(ctx, g.ctx.Done())
	if _, underWay := errors.AsType[*Undecided](err); underWay && w.Number != 0 {
		go g.follow(w)
	} else {
		g.Forget(w.Number)
	}
	return r, err
}

// line returns the lane of one of the streams of a write.
func (g *Gateway) line(w *write, i int) *line {
	lane := tx.Lane{
		Role: w.Role, Writer: auth.GatewayPrefix + g.name, Relation: w.Rows[i].Relation,
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.lines[lane]
	if l == nil {
		l = &line{g: g, lane: lane, news: make(chan struct{}, 1)}
		g.lines[lane] = l
	}
	return l
}

// alone sends a write in a body of its own, which has all its lanes until it is decided.
func (g *Gateway) alone(w *write) {
	lines := make([]*line, len(w.Rows))
	for i := range w.Rows {
		lines[i] = g.line(w, i)
	}
	inOrder := slices.SortedFunc(slices.Values(lines), func(a, b *line) int {
		return cmp.Compare(a.lane.Relation, b.lane.Relation)
	})
	for _, l := range inOrder { // the same one for all, so that no two wait for each other
		l.others.Add(1)
		l.turn.Lock()
		l.others.Add(-1)
		defer l.turn.Unlock()
	}
	for w.begin() {
		r, err := g.try(w, lines)
		more := err == nil && g.declareMore(w, &r)
		if more || err == nil && anew(&r) {
			if !w.again() {
				return
			}
			if !more && (r.Rejected == nil || r.Rejected.Code != tx.CodeExpired) {
				g.nextBlock()
			}
			continue
		}
		if err == nil && r.Rejected != nil {
			err = r.Rejected
		}
		w.done <- result{r, err}
		return
	}
}

// try sends a write and waits for its fate.
func (g *Gateway) try(w *write, lines []*line) (app.TxResult, error) {
	var ops []*weirv1.Operation
	var payloads [][]byte
	for i, l := range lines {
		if err := l.load(); err != nil {
			return app.TxResult{}, err
		}
		l.holds.Add(w.Rows[i].Hold)
		op, payload, end := l.batch(w.Rows[i])
		if l.revives(end) {
			return app.TxResult{Rejected: tx.Rejectf(tx.CodeSeqConflict,
				"a batch that was given up would apply behind this one")}, nil
		}
		ops, payloads = append(ops, op), append(payloads, payload)
	}
	for i, s := range w.Statements {
		var path []string
		if i < len(w.Paths) {
			path = w.Paths[i]
		}
		ops = append(ops, tx.StatementAlong(s, path))
		if w.Ahead != nil {
			ops[len(ops)-1].GetStatement().Shown = w.Ahead.Shown[i]
		}
		if i < len(w.Numbers) {
			tx.Bring(ops[len(ops)-1].GetStatement(), w.Numbers[i])
		}
	}
	if w.Lease != nil {
		ops = append(ops, tx.LeaseOp(w.Lease.Sequence, w.Lease.Count))
	}
	ops = append(ops, w.Beside.Ops()...)
	if w.Part != nil {
		ops, payloads = append(ops, tx.StageOp(w.Part)), append(payloads, w.Part.Payload)
	}
	b, err := g.send(w.Role, ops, payloads, []*write{w})
	if err != nil {
		return app.TxResult{}, err
	}
	defer b.forget()
	select {
	case r := <-b.fate:
		return r, nil
	case <-g.ctx.Done():
		return app.TxResult{}, g.ctx.Err()
	}
}

// body is a signed transaction under way.
type body struct {
	writes []*write
	before mark // where its lane must stand
	until  uint64
	fate   <-chan app.TxResult
	forget func()
}

// send signs a body and hands it to the network.
func (g *Gateway) send(role string, ops []*weirv1.Operation, payloads [][]byte, of []*write) (
	b *body, err error,
) {
	defer app.Recover(&err)
	s := g.sub.app.Snapshot()
	if s == nil {
		return nil, tx.Rejectf(tx.CodePoolFull, "the network has no block yet")
	}
	b = &body{writes: of, until: uint64(s.Height() + ValidBlocks)}
	id := of[0].Number
	if id == 0 {
		id = g.numbers.next(b.until, toBody)
	} else if b.until > numberOf(id).until {
		return nil, ErrLate
	}
	h := &weirv1.Header{
		Role: role, ValidUntil: b.until, Nonce: id, Operations: ops, Quota: of[0].work,
	}
	if ahead := of[0].Ahead; ahead != nil {
		h.Began, h.Repeatable = uint64(ahead.Began), ahead.Found
	}
	tx.Pack(h, s.TxLimits())
	raw, err := tx.Sign(g.key, g.domain, h, payloads)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256(raw)
	for _, w := range of {
		w.in(hash, id, b.until)
	}
	b.fate, b.forget, err = g.sub.post(g.ctx, raw)
	return b, err
}

// nextBlock waits for a block, or for a second.
func (g *Gateway) nextBlock() {
	ctx, cancel := context.WithTimeout(g.ctx, time.Second)
	defer cancel()
	_ = g.sub.hub.Reach(ctx, g.sub.hub.Height()+1) // whoever waits for the write has a limit
}
