package session

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"weir/app/tx"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
)

const (
	// renewEvery is how often a node renews the locks of its sessions, which lapse after a minute.
	renewEvery = 20 * time.Second
	// maxLocks is how many locks a session may have, since each of its transactions names all of
	// them; else 53200.
	maxLocks = 200
)

// database is its number in pg_database.
const database = 5

// stepsAtOnce is how many steps go into one body.
const stepsAtOnce = 500

// Network is where all nodes agree on locks.
type Network interface {
	// Space is whose locks a role takes.
	Space(role string) (string, error)
	// Do takes steps of a role into the network, and says for each whether its session had the lock.
	Do(ctx context.Context, role string, steps []tx.LockStep) (had []bool, err error)
	// List are the locks of a space. Those of this node's sessions have their numbers, others 0.
	List(space string) ([]Taken, error)
	// Freed waits for a block after which nobody else has a lock.
	Freed(ctx context.Context, space string, l tx.Lock, session uint32) error
}

// Taken is a lock that a session has, or for which it waits.
type Taken struct {
	tx.Lock
	PID   uint32
	Waits bool
}

// Locks are those of a node's sessions.
type Locks struct {
	Network Network
	Names   *RowLockLocks // in which sessions of the node wait for each other
	Every   time.Duration // between renewals; 0: renewEvery

	mu       sync.Mutex
	sessions map[*AdvisorySession]bool    // that have locks
	waiting  map[*AdvisorySession]tx.Lock // for which they wait
	closed   bool
	stop     context.CancelFunc // of the renewals; nil: there are none
	running  sync.WaitGroup
}

// Close returns when what sessions have given back is known to the network, or cannot be any more.
func (n *Locks) Close() {
	n.mu.Lock()
	n.closed = true
	if n.stop != nil {
		n.stop()
	}
	n.mu.Unlock()
	n.running.Wait()
}

// beside runs f in a goroutine for which Close waits.
func (n *Locks) beside(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.closed {
		n.running.Go(f)
	}
}

// has notes whether a session has locks, and renews them as long as one has.
func (n *Locks) has(s *AdvisorySession, some bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case some && n.sessions == nil:
		n.sessions = map[*AdvisorySession]bool{s: true}
	case some:
		n.sessions[s] = true
	default:
		delete(n.sessions, s)
	}
	if len(n.sessions) == 0 && n.stop != nil {
		n.stop()
		n.stop = nil
	} else if len(n.sessions) > 0 && n.stop == nil && !n.closed {
		var ctx context.Context
		ctx, n.stop = context.WithCancel(context.Background())
		n.running.Go(func() { n.renew(ctx) })
	}
}

// renew renews all locks now and then.
func (n *Locks) renew(ctx context.Context) {
	every := n.Every
	if every == 0 {
		every = renewEvery
	}
	ticks := time.NewTicker(every)
	defer ticks.Stop()
	for {
		select {
		case <-ticks.C:
		case <-ctx.Done():
			return
		}
		n.mu.Lock()
		sessions := slices.Collect(maps.Keys(n.sessions))
		n.mu.Unlock()
		byRole := map[string][]held{}
		for _, s := range sessions {
			byRole[s.role] = append(byRole[s.role], s.all()...)
		}
		for role, list := range byRole {
			for part := range slices.Chunk(list, stepsAtOnce) {
				n.renewed(ctx, role, part)
			}
		}
	}
}

// alive reports whether a session has a lock.
func (n *Locks) alive(t Taken) bool {
	n.mu.Lock()
	sessions := slices.Collect(maps.Keys(n.sessions))
	n.mu.Unlock()
	return slices.ContainsFunc(sessions, func(s *AdvisorySession) bool {
		return s.pid == t.PID && s.holds(t.Lock)
	})
}

// held is a lock of a session.
type held struct {
	of *AdvisorySession
	tx.Lock
}

// renewed renews some locks, and ends sessions that have lost one. What does not reach the network
// is tried again the next time.
func (n *Locks) renewed(ctx context.Context, role string, list []held) {
	steps := make([]tx.LockStep, len(list))
	for i, h := range list {
		steps[i] = h.of.step(h.Lock, weirv1.LockAction_LOCK_ACTION_RENEW)
	}
	had, err := n.Network.Do(ctx, role, steps)
	if err != nil {
		return
	}
	for i, h := range list {
		if !had[i] && h.of.holds(h.Lock) {
			h.of.client.Terminate(h.of.pid, lapsed())
		}
	}
}

// lapsed ends the connection of a session that has lost a lock.
func lapsed() *pgwire.Error {
	rej := tx.LockLapsed()
	return &pgwire.Error{
		Severity: "FATAL", SQLState: rej.SQLState, Message: rej.Message, Detail: rej.Detail,
		Hint: rej.Hint,
	}
}

// waits notes that a session waits for a lock, until the returned function is called.
func (n *Locks) waits(s *AdvisorySession, l tx.Lock) (done func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.waiting == nil {
		n.waiting = map[*AdvisorySession]tx.Lock{}
	}
	n.waiting[s] = l
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.waiting, s)
	}
}

// Rows are the locks that a role sees, as pg_locks has them.
func (n *Locks) Rows(role string) (out []map[string]any) {
	space, err := n.Network.Space(role)
	if err != nil {
		return nil
	}
	all, err := n.Network.List(space)
	if err != nil {
		return nil
	}
	all = slices.DeleteFunc(all, func(t Taken) bool { // what sessions here have just given back
		return t.PID != 0 && !n.alive(t)
	})
	n.mu.Lock()
	for s, l := range n.waiting {
		if s.space == space {
			all = append(all, Taken{l, s.pid, true})
		}
	}
	n.mu.Unlock()
	slices.SortFunc(all, func(a, b Taken) int {
		return cmp.Or(compare(a.Lock, b.Lock), cmp.Compare(a.PID, b.PID))
	})
	for _, t := range all {
		r := map[string]any{
			"locktype": "advisory", "database": database,
			"classid": int(uint32(t.Key >> 32)), "objid": int(uint32(t.Key)),
			"objsubid": 1, "pid": int(t.PID), "mode": "ExclusiveLock", "granted": !t.Waits,
		}
		if t.Pair {
			r["objsubid"] = 2
		}
		if t.Shared {
			r["mode"] = "ShareLock"
		}
		out = append(out, r)
	}
	return out
}

// compare puts locks in one order.
func compare(a, b tx.Lock) int {
	order := func(l tx.Lock) (n int) {
		if l.Pair {
			n = 2
		}
		if l.Shared {
			n++
		}
		return n
	}
	return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(order(a), order(b)))
}
