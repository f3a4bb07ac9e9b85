package private

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/mempool"

	"weir/app"
	"weir/app/members"
	"weir/app/tx"
	"weir/node/session"
)

const (
	// retryAfter is the pause before an entry is appended again, and before a missing key is looked
	// for again.
	retryAfter = time.Second
	// settleFor is how long a database must have had no block before the node asks it whether
	// work is left.
	settleFor = 50 * time.Millisecond
	// signEvery is how long a header stays unsigned if nobody needs it.
	signEvery = time.Second
	// unpaidPoll is the interval of ticks while a queue waits for time to pass.
	unpaidPoll = 250 * time.Millisecond
)

// quietSpans are the times for which an idle database tries to go without a block.
var quietSpans = []time.Duration{time.Hour, 2 * time.Minute, 8 * time.Second, time.Second}

// Network is what a Chain needs of its node.
type Network interface {
	// Snapshot returns the newest state of the network.
	Snapshot() *app.Snapshot
	// Append queues rows behind those of earlier calls. The result waits for their outcome.
	Append(org string, rows session.Rows) (wait func(context.Context) error)
	// ActsFor reports whether the node signs for an organisation.
	ActsFor(org string) bool
	// CatchingUp reports whether Snapshot may be far behind.
	CatchingUp() bool
}

// Chain is a private database on a node of one of its members.
type Chain struct {
	*Follower
	network Network
	log     *slog.Logger
	ctx     context.Context // of all that the chain sends

	grown   chan struct{} // the network may have news for the database
	sending sync.Mutex    // keeps the order of admission and of the stream the same
	ticking atomic.Int64  // the newest header when the tick that is on its way was sent, or 0
	stalled atomic.Pointer[error]
	wanted  atomic.Bool  // a proof waits for signatures
	memory  atomic.Int64 // see LimitMemory

	// Owned by Run.
	outbox   outbox
	examined int64            // the newest header after which plan has looked for work
	signedAt time.Time        // when signatures were last wanted
	limit    int64            // the value of memory that is in effect
	faults   map[string]int64 // of each member, when they were last logged
}

// NewChain returns a chain that sends nothing once ctx has ended.
func NewChain(ctx context.Context, f *Follower, n Network, log *slog.Logger) *Chain {
	return &Chain{
		Follower: f, network: n, log: log, ctx: ctx, grown: make(chan struct{}, 1),
		faults: map[string]int64{},
	}
}

// Notify tells Run that the stream or the registry has changed.
func (c *Chain) Notify() {
	select {
	case c.grown <- struct{}{}:
	default:
	}
}

// LimitMemory has Run apply App.LimitMemory between two blocks.
func (c *Chain) LimitMemory(bytes int) {
	if c.memory.Swap(int64(bytes)) != int64(bytes) {
		c.Notify()
	}
}

// Stalled returns why the database does not advance on this node, or nil.
func (c *Chain) Stalled() error {
	if err := c.stalled.Load(); err != nil {
		return *err
	}
	return nil
}

// Run follows the stream until the chain's context ends, or an error that is final.
func (c *Chain) Run() error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for newest := int64(0); ; {
		due := false
		select {
		case <-c.ctx.Done():
			return nil
		case <-c.grown:
		case <-timer.C:
			due = true
		}
		err := c.step()
		if err == nil {
			c.stalled.Store(nil)
		} else if c.stalled.Swap(&err) == nil && !errors.Is(err, ErrDropped) &&
			!errors.Is(err, ErrAwaitingKeys) && !errors.Is(err, ErrBehind) && c.ctx.Err() == nil {
			c.log.Error("the database has stopped on this node", "err", err)
		}
		switch at, _ := c.Position(); {
		case errors.Is(err, ErrNoKey), errors.Is(err, ErrAwaitingKeys),
			err == nil && c.network.CatchingUp():
			timer.Reset(retryAfter)
		case err != nil && c.ctx.Err() == nil:
			return err
		case at.Newest > newest && at.Busy:
			newest = at.Newest
			c.tick()
			timer.Reset(retryAfter)
		case at.Newest > newest:
			newest = at.Newest
			timer.Reset(settleFor)
		case due:
			timer.Reset(c.plan(at))
		case at.Waiting():
			timer.Reset(unpaidPoll)
		}
	}
}

// plan ticks if work is left or time will soon change the state, and returns when to look again.
func (c *Chain) plan(at *Position) time.Duration {
	if at.Waiting() {
		c.tick()
		return unpaidPoll
	}
	if c.examined < at.Newest {
		if c.examined = at.Newest; c.app.HasWorkLeft() {
			c.tick()
		}
		return signEvery // deadlines are met as closely as in a network, which makes a block a second
	}
	for _, span := range quietSpans {
		if c.app.QuietFor(time.Now(), span) > 0 {
			return span
		}
	}
	c.tick()
	return retryAfter
}

// step executes what has arrived, and sends the key and the signatures that are due.
func (c *Chain) step() (err error) {
	defer app.Recover(&err)
	if limit := c.memory.Load(); limit != c.limit {
		c.limit = limit
		c.app.LimitMemory(int(limit))
	}
	network := c.network.Snapshot()
	if err := c.Advance(c.ctx, network); err != nil || c.network.CatchingUp() || c.ctx.Err() != nil {
		return err
	}
	src, err := newSource(network, c.db.Stream)
	if err != nil {
		return err
	}
	at, _ := c.Position()
	epoch := src.Epoch(c.db.ID, src.Database(c.db.Name).Epoch)
	wanted := c.wanted.Swap(false) || time.Since(c.signedAt) >= signEvery
	if wanted {
		c.signedAt = time.Now()
	}
	for _, m := range epoch.Members {
		c.logFaults(m.Org, at.Members[m.Org])
		if !c.network.ActsFor(m.Org) {
			continue
		}
		due, err := c.outbox.due(c.Follower, src, epoch, m.Org, wanted)
		if err != nil {
			return err
		}
		for _, e := range due {
			c.send(e, nil)
		}
	}
	return nil
}

// logFaults names a member whose entries have been skipped, each time that their number doubles.
func (c *Chain) logFaults(org string, m Member) {
	if m.Faults > 0 && m.Faults >= 2*c.faults[org] {
		c.faults[org] = m.Faults
		c.log.Warn("skipped an entry of a member", "member", org, "what", m.Fault, "all", m.Faults)
	}
}

// send appends an entry, and again until that succeeds. A second copy changes nothing.
func (c *Chain) send(e entry, done func()) {
	rows := e.rows(c.db.Stream)
	wait := c.network.Append(e.org, rows)
	go func() {
		if done != nil {
			defer done()
		}
		for tries := 0; ; tries++ {
			err := wait(c.ctx)
			if err == nil {
				return
			}
			select {
			case <-c.ctx.Done():
				return
			case <-time.After(retryAfter):
			}
			if tries == 0 {
				c.log.Warn("the network has not taken an entry, which will be sent again", "err", err)
			}
			wait = c.network.Append(e.org, rows)
		}
	}()
}

// tick asks for a block.
func (c *Chain) tick() {
	at, _ := c.Position()
	for org := range at.Members {
		if c.network.ActsFor(org) {
			if c.ticking.Swap(at.Newest) != at.Newest {
				c.send(entry{kind: kindTick, org: org}, func() { c.ticking.CompareAndSwap(at.Newest, 0) })
			}
			return
		}
	}
}

// await returns once done accepts a position.
func (c *Chain) await(ctx context.Context, done func(*Position) bool) error {
	for {
		at, advanced := c.Position()
		if done(at) {
			return nil
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return ctx.Err()
		case <-c.ctx.Done():
			return errClosed
		}
	}
}

var errClosed = errors.New("the database has been closed")

// currentKey waits for the key of the newest epoch. That of an earlier one would disclose an entry
// to a member that has left.
func (c *Chain) currentKey(ctx context.Context) (key *epochKey, err error) {
	defer app.Recover(&err)
	err = c.await(ctx, func(*Position) bool {
		if db := registryOf(c.network.Snapshot()).Database(c.db.Name); db != nil && db.ID == c.db.ID {
			key = c.key(db.Epoch)
		}
		return key != nil
	})
	return key, err
}

// entryLimit returns the size of the largest content. The network may have lowered its limit since
// the database began.
func (c *Chain) entryLimit() int {
	return int(c.network.Snapshot().Params().TxBytes) - members.EntryOverhead
}

// PrecheckTx implements submit.Chain. The application's pool has limits of its own.
func (*Chain) PrecheckTx([]byte) error { return nil }

// CatchingUp implements submit.Chain.
func (c *Chain) CatchingUp() bool { return c.network.CatchingUp() || c.Lag() > 0 }

// SubmitTx implements submit.Chain.
func (c *Chain) SubmitTx(ctx context.Context, raw []byte) (code uint32, log string, _ error) {
	org, err := c.app.OrganisationOf(tx.RoleOf(raw))
	if err != nil {
		return 0, "", err
	}
	if at, _ := c.Position(); at.Members[org].Observer {
		rej := tx.RejectSQL("25006", "an observer of a database can only read")
		return rej.Code, rej.Error(), nil
	}
	if !c.network.ActsFor(org) {
		rej := tx.Rejectf(tx.CodeKeyNotInRole, "in a private database, only a node of organisation %q "+
			"takes the transactions of its roles", org)
		return rej.Code, rej.Error(), nil
	}
	limit := c.entryLimit()
	if len(raw) > limit {
		return 0, "", mempool.ErrTxTooLarge{Max: limit, Actual: len(raw)}
	}
	key, err := c.currentKey(ctx)
	if err != nil {
		return 0, "", err
	}
	e := key.seal(kindTransaction, org, raw, limit)
	c.sending.Lock()
	defer c.sending.Unlock()
	res, err := c.app.CheckTx(ctx, &abci.RequestCheckTx{Tx: raw})
	if err != nil {
		return 0, "", err
	}
	if res.Code == 0 {
		c.send(e, nil)
	}
	return res.Code, res.Log, nil
}
