package submit

import (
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
	// groupingLasts is how long grouping continues after that. Clients that wait for the same block
	// all become idle at once, and would otherwise start each round without it.
	groupingLasts = 200 * time.Millisecond
	// maxGathering is how long a group waits for the clients of the groups before it.
	maxGathering = 100 * time.Millisecond
	// A group has at most maxGroupStatements statements of maxGroupedText bytes, and is sent once it
	// has maxGroupBytes. It then fits the default transaction and block.
	maxGroupStatements = 256
	maxGroupedText     = 4 << 10
	maxGroupBytes      = 48 << 10
)

// grouper implements group commit for the writes of one role, so that they share blocks. Single
// statements also share a signed transaction, which saves each validator a signature check, a nonce
// record and a step of the views per statement. Each still commits or fails by itself.
type grouper struct {
	g *Gateway

	mu        sync.Mutex
	undecided int
	busyUntil time.Time
	queue     []*write
	bytes     int         // of the statements in queue
	timer     *time.Timer // sends queue; nil if that is empty
	opened    time.Time   // when the first of them came
	seen      int         // the length of queue when timer last fired
	inFlight  int         // groups and commits
	returning int         // clients that have their results, and should soon send more
	usualWork uint64      // a moving average of the work that a statement has used
}

// groupable reports whether a write can share a signed transaction with other statements.
func (w *write) groupable() bool {
	return w.Autocommit && len(w.Statements[0]) <= maxGroupedText && w.SideEffects.Empty()
}

// gathers reports whether a write should wait for others. The lanes of rows have their own batches.
func (w *write) gathers() bool {
	return w.groupable() || w.LocalRun != nil && len(w.Statements) > 0 && len(w.Rows) == 0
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
	now := time.Now()
	last := c.returning == 1
	c.returning = max(0, c.returning-1)
	if c.undecided++; c.undecided > groupFrom {
		c.busyUntil = now.Add(groupingLasts)
	}
	if now.After(c.busyUntil) {
		go c.g.sendAlone(w)
		return
	}
	if c.enqueue(w); last && c.inFlight == 0 { // nobody else is expected
		c.flush()
	}
}

// enqueue adds a write to the next group. The caller must hold mu.
func (c *grouper) enqueue(w *write) {
	c.queue, c.bytes = append(c.queue, w), c.bytes+len(w.Statements[0])
	switch {
	case len(c.queue) == maxGroupStatements || c.bytes >= maxGroupBytes:
		c.flush()
	case c.timer == nil:
		c.opened, c.seen = time.Now(), 0
		c.timer = time.AfterFunc(linger, c.lingered)
	}
}

// lingered sends the queue, unless it is gathering. Busy clients that wait for their results
// otherwise split into sets that take turns, so that each statement waits for two blocks and
// validators make twice as many.
func (c *grouper) lingered() {
	c.mu.Lock()
	defer c.mu.Unlock()
	arriving := c.returning > 0 && (c.seen < len(c.queue) || c.undecided > len(c.queue))
	switch {
	case c.timer == nil: // it has been sent meanwhile
	case c.undecided+c.returning >= groupFrom && (c.inFlight > 0 || arriving) &&
		time.Since(c.opened) < maxGathering:
		c.seen = len(c.queue)
		c.timer.Reset(linger)
	default:
		c.returning = 0
		c.flush()
	}
}

// flush sends the queue. The caller must hold mu.
func (c *grouper) flush() {
	if c.timer != nil {
		c.timer.Stop()
	}
	group := c.queue[:0]
	for _, w := range c.queue {
		if w.groupable() {
			group = append(group, w)
		} else {
			c.inFlight++
			go c.sendCommit(w)
		}
	}
	if len(group) == 1 {
		go c.g.sendAlone(group[0])
	} else if len(group) > 1 {
		c.inFlight++
		go c.send(group, c.usualWork)
	}
	c.queue, c.bytes, c.timer = nil, 0, nil
}

// sendCommit sends a transaction that has run locally, and so needs a header of its own.
func (c *grouper) sendCommit(w *write) {
	c.g.sendAlone(w)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inFlight--
	c.returning++
}

func (c *grouper) done() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.undecided--
}

// send sends statements in one transaction. If all of it is rejected, each is sent again on its
// own, so that only the faulty ones fail.
func (c *grouper) send(group []*write, usualWork uint64) {
	g := c.g
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inFlight--
	}()
	if group = writepath.BeginAll(group); len(group) == 0 {
		return
	}
	var ops []*weirv1.Operation
	var work uint64
	for _, w := range group {
		ops = append(ops, writepath.StatementOps(&w.Write)...)
		work += max(w.work, tx.UndeclaredWork, 2*usualWork)
	}
	// The first statement pays for binding, and half a block leaves room for other groups.
	work = min(work+bindingWork, g.sub.app.Snapshot().TxLimits().Work/2)
	b, err := g.send(ops, nil, work, group)
	if err != nil {
		failAll(group, err)
		return
	}
	defer b.forget()
	select {
	case r := <-b.result:
		if r.Group {
			c.finish(group, r)
			return
		}
		for _, w := range writepath.RetryAll(group) {
			go g.sendAlone(w)
		}
	case <-g.ctx.Done():
	}
}

// bindingWork is declared for the first use of statements and routines in a block.
const bindingWork = 16 * tx.UndeclaredWork

// finish gives each write of a group its own result, or sends it again if the group was the cause
// of its failure.
func (c *grouper) finish(group []*write, r app.TxResult) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.returning += len(group)
	for i, w := range group {
		op := &r.Ops[i]
		own := app.TxResult{Hash: r.Hash, Rejected: op.Failure}
		if op.Work > 0 {
			c.usualWork = (15*c.usualWork + op.Work) / 16
		}
		switch {
		case op.Failure == nil:
			own.Ops = r.Ops[i : i+1 : i+1]
			w.Finish(own, nil)
		case op.Failure.Code != tx.CodeBlockWork && op.Failure.Code != tx.CodeDDLNotAlone &&
			!retryable(&own):
			w.Finish(own, op.Failure)
		case !w.Retry():
		case op.Work == 0 && i > 0: // the statements before it have used up the work
			c.enqueue(w)
		default:
			w.work = max(w.work, op.Work)
			go c.g.sendAlone(w)
		}
	}
}
