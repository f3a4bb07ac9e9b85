package submit

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/app/tx"
	"weir/node/session"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
)

// ValidBlocks is the number of blocks after which a gateway's transaction expires. If no block has
// included it by then, the write is signed again.
const ValidBlocks = 30

// Gateway signs the writes of sessions that have no key of their own. The ledger records the writer
// gw/<node> together with the session's role.
type Gateway struct {
	name   string // the node's name in genesis
	key    crypto.Signer
	domain tx.Domain
	sub    *Submitter
	ctx    context.Context // cancelled when the gateway is closed
	Close  func()          // stops the gateway; writes in flight report an unknown outcome

	mu        sync.Mutex
	pipelines map[tx.Lane]*pipeline
	groupers  map[string]*grouper // by role

	run uint32 // random; it marks the IDs of the loads that this process begins
	ids *txIDs
}

// NewGateway returns the gateway of the node with the given name. state is the application state
// from the genesis file.
func NewGateway(name string, key crypto.Signer, d tx.Domain, state []byte, s *Submitter) (
	*Gateway, error,
) {
	genesis, err := auth.Parse(state)
	if err != nil {
		return nil, fmt.Errorf("the genesis file: %w", err)
	}
	g := &Gateway{
		name: name, key: key, domain: d, sub: s, pipelines: map[tx.Lane]*pipeline{},
		ids: newTxIDs(genesis.Gateways), run: rand.Uint32() >> 8,
		groupers: map[string]*grouper{},
	}
	g.ctx, g.Close = context.WithCancel(context.Background())
	return g, nil
}

// Key returns the gateway's public key.
func (g *Gateway) Key() [32]byte { return [32]byte(g.key.Public().(ed25519.PublicKey)) }

// Write signs and submits a write, and returns its result once a block has decided it. A rejection
// is returned as a *tx.Reject, and an unknown outcome as a *writepath.UndecidedError. If ctx ends,
// its cause is returned only if the write will never be applied.
func (g *Gateway) Write(ctx context.Context, what session.Write) (app.TxResult, error) {
	return g.write(ctx, what, nil)
}

// Stage is Write for one part of a bulk load whose transaction began at the given time.
func (g *Gateway) Stage(ctx context.Context, role string, part *tx.Part, began int64) (
	app.TxResult, error,
) {
	return g.write(ctx, session.Write{Role: role, LocalRun: &session.LocalRun{Began: began}}, part)
}

// loadRunShift is the position of Gateway.run in the ID of a load.
const loadRunShift = 39

// NewLoadID returns a random ID for a load.
func (g *Gateway) NewLoadID() uint64 {
	return uint64(g.run)<<loadRunShift | rand.Uint64N(1<<loadRunShift) | 1
}

// Abandoned reports whether a load was begun by an earlier run of this gateway.
func (g *Gateway) Abandoned(load uint64, signer auth.Key) bool {
	return signer == g.Key() && load>>loadRunShift != uint64(g.run)
}

func (g *Gateway) write(ctx context.Context, what session.Write, part *tx.Part) (
	app.TxResult, error,
) {
	if err := ctx.Err(); err != nil {
		g.Forget(what.TxnID)
		return app.TxResult{}, context.Cause(ctx)
	}
	if g.gatewayNumber() < 0 { // the node joined after genesis and is not registered
		g.Forget(what.TxnID)
		return app.TxResult{}, tx.Rejectf(tx.CodeKeyNotInRole, "sessions of this node are read-only, "+
			"because the network does not know its gateway key. Register the node with weir org "+
			"register, write through another node, or sign with your own key using weir load or "+
			"weir sql --key")
	}
	s := g.sub.app.Snapshot()
	// Version 1 cannot decode side effects, so admission would call the transaction malformed.
	if s != nil && !s.Rules().Writable() && !what.SideEffects.Empty() {
		g.Forget(what.TxnID)
		return app.TxResult{}, tx.NeedsUpgrade(s.Rules())
	}
	w := &write{Request: writepath.NewRequest[app.TxResult](what), part: part}
	if s != nil {
		w.work = writepath.InitialWork(&what, s.Rules(), s.TxLimits().Work)
	}
	leave, err := g.admit(ctx, w)
	if err != nil {
		g.Forget(what.TxnID)
		return app.TxResult{}, err
	}
	switch {
	case w.Subject != "": // a transaction has one subject, so it cannot be shared
		go g.sendAlone(w)
	case len(w.Rows) == 1 && len(w.Statements) == 0 && w.SideEffects.Empty():
		w.Alone = w.TxnID != 0 // the ID belongs to this write only
		g.pipeline(w.Role, w.Rows[0].Relation).Add(w)
	case s != nil && s.Rules().Writable() && w.gathers():
		group := g.grouper(w.Role)
		group.add(w)
		defer group.done()
	default:
		go g.sendAlone(w)
	}
	r, err := w.Await(ctx, g.ctx.Done())
	leave(err == nil)
	if _, inFlight := errors.AsType[*writepath.UndecidedError](err); inFlight && w.TxnID != 0 {
		go g.forgetWhenDecided(w)
	} else {
		g.Forget(w.TxnID)
	}
	return r, err
}

// pipeline returns the pipeline of the gateway's lane for a role and a stream.
func (g *Gateway) pipeline(role string, relation uint32) *pipeline {
	lane := tx.Lane{Role: role, Writer: auth.GatewayPrefix + g.name, Relation: relation}
	g.mu.Lock()
	defer g.mu.Unlock()
	p := g.pipelines[lane]
	if p == nil {
		p = newPipeline(g, lane)
		g.pipelines[lane] = p
	}
	return p
}

// sendAlone sends a write in its own transaction, and holds the locks of its lanes until that is
// decided.
func (g *Gateway) sendAlone(w *write) {
	lanes := make([]*pipeline, len(w.Rows))
	batchers := make([]*writepath.Batcher[*write], len(w.Rows))
	for i, r := range w.Rows {
		lanes[i] = g.pipeline(w.Role, r.Relation)
		batchers[i] = lanes[i].Batcher
	}
	defer writepath.LockLanes(batchers)()
	if w.Routines { // or binding them would cost most such writes a rejected attempt
		w.work = max(w.work, min(bindingWork, g.sub.app.Snapshot().TxLimits().Work/2))
	}
	for w.Begin() {
		r, err := g.attempt(w, lanes)
		if errors.Is(err, errClosedInFlight) {
			return // Await reports the unknown outcome; any error here would claim that nothing changed
		}
		more := err == nil && g.declareMore(w, &r)
		if more || err == nil && retryable(&r) {
			if !w.Retry() {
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
		w.Finish(r, err)
		return
	}
}

var errClosedInFlight = errors.New("the gateway was closed with the transaction in flight")

// attempt sends one transaction for a write and waits for its result.
func (g *Gateway) attempt(w *write, lanes []*pipeline) (app.TxResult, error) {
	var ops []*weirv1.Operation
	var payloads [][]byte
	for i, l := range lanes {
		if err := l.loadPosition(); err != nil {
			return app.TxResult{}, err
		}
		l.Holds.Add(w.Rows[i].Hold)
		op, payload, end := l.appendOp(w.Rows[i])
		if l.revivesOrphan(end) {
			return app.TxResult{Rejected: tx.Rejectf(tx.CodeSeqConflict,
				"an abandoned batch would apply after this one")}, nil
		}
		ops, payloads = append(ops, op), append(payloads, payload)
	}
	ops = append(ops, writepath.StatementOps(&w.Write)...)
	ops = append(ops, w.SideEffects.Ops()...)
	if w.part != nil {
		ops, payloads = append(ops, tx.StageOp(w.part)), append(payloads, w.part.Payload)
	}
	if w.imported != nil {
		ops, payloads = append(ops, w.imported), append(payloads, w.message)
	}
	b, err := g.send(ops, payloads, w.work, []*write{w})
	if err != nil {
		return app.TxResult{}, err
	}
	defer b.forget()
	select {
	case r := <-b.result:
		return r, nil
	case <-g.ctx.Done():
		return app.TxResult{}, errClosedInFlight
	}
}

// signedTxn is a transaction in flight.
type signedTxn struct {
	writes []*write
	before lanePosition // the lane position that it continues from
	until  uint64
	result <-chan app.TxResult
	forget func()
}

// send signs a transaction and submits it.
func (g *Gateway) send(ops []*weirv1.Operation, payloads [][]byte, work uint64, of []*write) (
	b *signedTxn, err error,
) {
	defer app.Recover(&err)
	s := g.sub.app.Snapshot()
	if s == nil {
		return nil, tx.Rejectf(tx.CodePoolFull, "the network has no block yet")
	}
	b = &signedTxn{writes: of, until: uint64(s.Height() + ValidBlocks)}
	id, numbered := of[0].TxnID, 1
	group := len(of) > 1 && of[0].Autocommit
	if group {
		numbered = len(of)
	}
	if id == 0 {
		id = g.ids.next(b.until, kindImmediate, numbered)
	} else if b.until > writepath.ValidUntil(id) {
		return nil, ErrIDExpired
	}
	h := &weirv1.Header{
		Role: of[0].Role, ValidUntil: b.until, Nonce: id, Operations: ops, Quota: work,
		Subject: of[0].Subject, Group: group,
	}
	writepath.SetLocalRun(h, of[0].LocalRun)
	hideNonce(h, s.Rules())
	tx.Pack(h, s.TxLimits())
	raw, err := writepath.Sign(g.key, g.domain, h, payloads)
	if err != nil {
		return nil, err
	}
	hash := sha256.Sum256(raw)
	for i, w := range of {
		w.Signed(writepath.SignedTx{Hash: hash, ID: id + uint64(i%numbered), Until: b.until})
	}
	b.result, b.forget, err = g.sub.post(g.ctx, raw)
	return b, err
}

// nextBlock waits for the next block, but at most for a second.
func (g *Gateway) nextBlock() {
	ctx, cancel := context.WithTimeout(g.ctx, time.Second)
	defer cancel()
	_ = g.sub.hub.Reach(ctx, g.sub.hub.Height()+1) // the waiting session has its own time limit
}

// Append queues rows for a stream behind those of earlier calls, and returns a function that waits
// for their outcome as Write does. The caller is responsible for admission.
func (g *Gateway) Append(role string, rows session.Rows) (wait func(context.Context) error) {
	w := &write{Request: writepath.NewRequest[app.TxResult](session.Write{
		Role: role, Rows: []session.Rows{rows},
	})}
	g.gatewayNumber() // it is a part of the transaction's id
	g.pipeline(role, rows.Relation).Add(w)
	return func(ctx context.Context) error {
		_, err := w.Await(ctx, g.ctx.Done())
		return err
	}
}
