package submit

import (
	"slices"
	"sync"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
)

const (
	// groupFrom is the number of undecided statements of a role beyond which they are grouped. Fewer
	// would save too little to make up for the linger.
	groupFrom = 8
	// maxGroupStatements statements of maxGroupedText bytes fit the default transaction and block.
	maxGroupStatements = 64
	maxGroupedText     = 2 << 10
)

// grouper implements group commit for the independent statements of one role. Sharing a transaction
// saves each validator a signature check, a nonce record and a step of the views per statement.
type grouper struct {
	g *Gateway

	mu        sync.Mutex
	undecided int
	queue     []*write
}

// groupable reports whether a write can share a transaction with other statements.
func (w *write) groupable() bool {
	return w.Independent && len(w.Statements[0]) <= maxGroupedText && w.SideEffects.Empty()
}

func (g *Gateway) grouper(role string) *grouper {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.groupers[role] == nil {
		g.groupers[role] = &grouper{g: g}
	}
	return g.groupers[role]
}

// add sends a write, at once or with those that follow it within the linger. The caller must call
// done when it has the outcome.
func (c *grouper) add(w *write) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.undecided++; c.undecided <= groupFrom {
		go c.g.sendAlone(w)
	} else if c.queue = append(c.queue, w); len(c.queue) == 1 {
		time.AfterFunc(linger, c.flush)
	}
}

func (c *grouper) done() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.undecided--
}

func (c *grouper) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for group := range slices.Chunk(c.queue, maxGroupStatements) {
		go c.g.sendGroup(group)
	}
	c.queue = nil
}

// sendGroup sends statements in one transaction. If that is rejected, each is sent again on its
// own, so that only the faulty ones fail.
func (g *Gateway) sendGroup(group []*write) {
	if group = writepath.BeginAll(group); len(group) == 0 {
		return
	}
	var ops []*weirv1.Operation
	var work uint64
	for _, w := range group {
		ops, work = append(ops, writepath.StatementOps(&w.Write)...), work+max(w.work, tx.UndeclaredWork)
	}
	b, err := g.send(ops, nil, work, group)
	if err != nil {
		failAll(group, err)
		return
	}
	defer b.forget()
	select {
	case r := <-b.result:
		if r.Rejected == nil && !retryable(&r) {
			splitResults(group, r)
			return
		}
		for _, w := range writepath.RetryAll(group) {
			go g.sendAlone(w)
		}
	case <-g.ctx.Done():
	}
}

// splitResults finishes each write with the result of its own statement. A result lists the last
// sequence values of the whole transaction so far, so those of earlier statements are removed.
func splitResults(group []*write, r app.TxResult) {
	var earlier []tx.Drawn
	for i, w := range group {
		own, op := r, r.Ops[i]
		op.Drawn = slices.DeleteFunc(slices.Clone(op.Drawn), func(d tx.Drawn) bool {
			return slices.Contains(earlier, d)
		})
		if own.Ops = []app.OpResult{op}; len(r.Ops[i].Drawn) > 0 {
			earlier = r.Ops[i].Drawn
		}
		w.Finish(own, nil)
	}
}
