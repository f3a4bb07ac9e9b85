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
	// advisoryRenewInterval is how often a node renews the advisory locks of its sessions. A lock that
	// is not renewed expires after a minute.
	advisoryRenewInterval = 20 * time.Second
	// maxAdvisoryLocks limits the advisory locks of one session, because each of its transactions
	// lists all of them. Exceeding it fails with SQLSTATE 53200.
	maxAdvisoryLocks = 200
)

// databaseOID is the OID of the database in pg_database.
const databaseOID = 16384

// maxLockStepsPerTxn is the maximum number of lock operations that are sent in one transaction.
const maxLockStepsPerTxn = 500

// AdvisoryNetwork provides access to the advisory locks in the replicated state.
type AdvisoryNetwork interface {
	// Namespace returns the namespace of a role's locks. The roles of one organisation share a
	// namespace.
	Namespace(role string) (string, error)
	// Apply commits lock operations for a role, and reports for each whether its session held the
	// lock.
	Apply(ctx context.Context, role string, steps []tx.LockStep) (succeeded []bool, err error)
	// List returns the locks in a namespace. PID is set for the sessions of this node and is 0 for
	// others.
	List(space string) ([]AdvisoryLockInfo, error)
	// AwaitRelease waits for a block after which no other session holds a lock that conflicts with l.
	AwaitRelease(ctx context.Context, space string, l tx.Lock, session uint32) error
}

// AdvisoryLockInfo describes a lock that a session holds or is waiting for.
type AdvisoryLockInfo struct {
	tx.Lock
	PID   uint32
	Waits bool
}

// AdvisoryLocks manages the advisory locks of a node's sessions, and renews them while they are
// held.
type AdvisoryLocks struct {
	Network AdvisoryNetwork
	Local   *RowLockTable // the lock table in which this node's sessions wait for each other

	mu       sync.Mutex
	sessions map[*AdvisorySession]bool    // the sessions that hold locks
	waiting  map[*AdvisorySession]tx.Lock // the lock that each session is waiting for
	closed   bool
	stop     context.CancelFunc // stops renewLoop; nil if it is not running
	running  sync.WaitGroup
}

// Close stops the renewals, and waits until the releases in progress have been committed or have
// failed.
func (n *AdvisoryLocks) Close() {
	n.mu.Lock()
	n.closed = true
	if n.stop != nil {
		n.stop()
	}
	n.mu.Unlock()
	n.running.Wait()
}

// background runs f in a goroutine that Close waits for.
func (n *AdvisoryLocks) background(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.closed {
		n.running.Go(f)
	}
}

// setHolder records whether a session holds any locks. It keeps renewLoop running while any session
// does.
func (n *AdvisoryLocks) setHolder(s *AdvisorySession, holdsLocks bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case holdsLocks && n.sessions == nil:
		n.sessions = map[*AdvisorySession]bool{s: true}
	case holdsLocks:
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
		n.running.Go(func() { n.renewLoop(ctx) })
	}
}

// renewLoop periodically renews all locks until ctx is done.
func (n *AdvisoryLocks) renewLoop(ctx context.Context) {
	ticks := time.NewTicker(advisoryRenewInterval)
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
		byRole := map[string][]sessionLock{}
		for _, s := range sessions {
			byRole[s.role] = append(byRole[s.role], s.all()...)
		}
		for role, list := range byRole {
			for part := range slices.Chunk(list, maxLockStepsPerTxn) {
				n.renew(ctx, role, part)
			}
		}
	}
}

// heldByLiveSession reports whether a current session of this node holds the lock.
func (n *AdvisoryLocks) heldByLiveSession(t AdvisoryLockInfo) bool {
	n.mu.Lock()
	sessions := slices.Collect(maps.Keys(n.sessions))
	n.mu.Unlock()
	return slices.ContainsFunc(sessions, func(s *AdvisorySession) bool {
		return s.pid == t.PID && s.holds(t.Lock)
	})
}

// sessionLock is a lock together with the session that holds it.
type sessionLock struct {
	session *AdvisorySession
	tx.Lock
}

// renew renews a list of locks, and terminates the sessions that have lost one. If the renewal
// cannot be committed, it is retried at the next interval.
func (n *AdvisoryLocks) renew(ctx context.Context, role string, list []sessionLock) {
	steps := make([]tx.LockStep, len(list))
	for i, h := range list {
		steps[i] = h.session.step(h.Lock, weirv1.LockAction_LOCK_ACTION_RENEW)
	}
	succeeded, err := n.Network.Apply(ctx, role, steps)
	if err != nil {
		return
	}
	for i, h := range list {
		if !succeeded[i] && h.session.holds(h.Lock) {
			h.session.client.Terminate(h.session.pid, lockExpiredError())
		}
	}
}

// lockExpiredError returns the fatal error for a session that has lost an advisory lock.
func lockExpiredError() *pgwire.Error {
	rej := tx.LockLapsed()
	return &pgwire.Error{
		Severity: "FATAL", SQLState: rej.SQLState, Message: rej.Message, Detail: rej.Detail,
		Hint: rej.Hint,
	}
}

// trackWait records that a session is waiting for a lock, until the returned function is called.
func (n *AdvisoryLocks) trackWait(s *AdvisorySession, l tx.Lock) (done func()) {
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

// Rows returns the rows of pg_locks that a role can see.
func (n *AdvisoryLocks) Rows(role string) (out []map[string]any) {
	space, err := n.Network.Namespace(role)
	if err != nil {
		return nil
	}
	all, err := n.Network.List(space)
	if err != nil {
		return nil
	}
	all = slices.DeleteFunc(all, func(t AdvisoryLockInfo) bool {
		// omit locks whose release has not committed yet
		return t.PID != 0 && !n.heldByLiveSession(t)
	})
	n.mu.Lock()
	for s, l := range n.waiting {
		if s.namespace == space {
			all = append(all, AdvisoryLockInfo{l, s.pid, true})
		}
	}
	n.mu.Unlock()
	slices.SortFunc(all, func(a, b AdvisoryLockInfo) int {
		return cmp.Or(compareLocks(a.Lock, b.Lock), cmp.Compare(a.PID, b.PID))
	})
	for _, t := range all {
		r := map[string]any{
			"locktype": "advisory", "database": databaseOID,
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

// compareLocks defines a total order on locks.
func compareLocks(a, b tx.Lock) int {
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
