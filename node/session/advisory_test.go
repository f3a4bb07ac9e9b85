package session

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"

	"weir/app/execute"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/node/pgwire"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/state"
)

// lockState is the replicated state that the nodes of a test share. Each node has its own key.
type lockState struct {
	mu    sync.Mutex
	state *replicated.Overlay
	next  *sync.Cond
}

type node struct {
	*lockState
	key byte
}

func (n node) owner(session uint32) execute.LockOwner {
	return execute.LockOwner{Signer: [32]byte{n.key}, Session: session}
}

func (n node) Namespace(string) (string, error) { return "org", nil }

func (n node) Apply(_ context.Context, _ string, steps []tx.LockStep) ([]bool, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	defer n.next.Broadcast()
	had := make([]bool, len(steps))
	for i, s := range steps {
		switch s.Action {
		case weirv1.LockAction_LOCK_ACTION_TAKE:
			if rej := execute.TakeLock(n.state, "org", s.Lock, n.owner(s.Session), 0); rej != nil {
				return nil, rej
			}
			had[i] = true
		case weirv1.LockAction_LOCK_ACTION_RENEW:
			had[i] = execute.RenewLock(n.state, "org", s.Lock, n.owner(s.Session), 0)
		case weirv1.LockAction_LOCK_ACTION_RELEASE:
			had[i] = execute.ReleaseLock(n.state, "org", s.Lock, n.owner(s.Session))
		}
	}
	return had, nil
}

func (n node) List(string) (out []AdvisoryLockInfo, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, h := range execute.ListLocks(n.state, "org") {
		t := AdvisoryLockInfo{Lock: h.Lock}
		if h.Signer == n.owner(0).Signer {
			t.PID = h.Session
		}
		out = append(out, t)
	}
	return out, nil
}

func (n node) AwaitRelease(_ context.Context, _ string, l tx.Lock, session uint32) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	for {
		if _, taken := execute.LockHolder(n.state, "org", l, n.owner(session), 0); !taken {
			return nil
		}
		n.next.Wait()
	}
}

func start(a *lockState, key byte) *AdvisoryLocks {
	return &AdvisoryLocks{Network: node{a, key}, Local: &RowLockTable{}}
}

func newLockState() *lockState {
	a := &lockState{state: replicated.NewOverlay(state.Version{})}
	a.next = sync.NewCond(&a.mu)
	return a
}

func advisorySession(n *AdvisoryLocks, pid uint32) *AdvisorySession {
	return n.Open("role", newLockOwner(pid), nil)
}

// takes acquires a session-level lock, or only tries to.
func takes(t *testing.T, s *AdvisorySession, key int64, try bool) bool {
	t.Helper()
	got, err := s.Lock(t.Context(), tx.Lock{Key: key}, false, try,
		func(ctx context.Context, step tx.LockStep) error {
			_, err := s.node.Network.Apply(ctx, s.role, []tx.LockStep{step})
			return err
		})
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// TestNodes checks that a session waits for a session on another node. After a node restarts, its
// new sessions can acquire the locks of its former sessions, but not those of live ones.
func TestNodes(t *testing.T) {
	a := newLockState()
	here, there := start(a, 1), start(a, 2)
	one, two := advisorySession(here, 1), advisorySession(there, 1)
	if !takes(t, one, 7, false) || takes(t, two, 7, true) {
		t.Fatal("not one of two nodes has it")
	}
	got := make(chan bool)
	go func() { got <- takes(t, two, 7, false) }()
	if one.Unlock(tx.Lock{Key: 7}); !<-got || takes(t, one, 7, true) {
		t.Fatal("the lock did not go to who has waited")
	}
	again := start(a, 2) // node two has restarted
	if !takes(t, advisorySession(again, 5), 7, true) {
		t.Error("a session that is gone has a lock")
	}
	if takes(t, advisorySession(again, 6), 7, true) || takes(t, one, 7, true) {
		t.Error("the lock of a session was given away")
	}
}

// idleNode makes no block by itself, so its waiters do not see a lease expire.
type idleNode struct{ node }

func (n idleNode) AwaitRelease(ctx context.Context, _ string, l tx.Lock, _ uint32) error {
	execute.ReleaseLock(n.state, "org", l, execute.LockOwner{Signer: [32]byte{1}, Session: 1})
	<-ctx.Done()
	return context.Cause(ctx)
}

func TestLeaseExpiresInIdleDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newLockState()
		dead := start(a, 1)
		takes(t, advisorySession(dead, 1), 7, false)
		dead.Close()
		idle := &AdvisoryLocks{Network: idleNode{node{a, 2}}, Local: &RowLockTable{}}
		defer idle.Close()
		if !takes(t, advisorySession(idle, 1), 7, false) {
			t.Error("the waiter has not got the lock")
		}
	})
}

// TestLimitOfLocks checks that a session can hold exactly maxAdvisoryLocks locks.
func TestLimitOfLocks(t *testing.T) {
	s := advisorySession(start(newLockState(), 1), 1)
	for i := range maxAdvisoryLocks {
		takes(t, s, int64(i), false)
	}
	_, err := s.Lock(t.Context(), tx.Lock{Key: -1}, false, false, nil)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "53200" {
		t.Errorf("one more: %v", err)
	}
	takes(t, s, 0, false) // a lock that is already held does not count again
	if s.Close(); len(s.all()) > 0 {
		t.Error("it has locks after its end")
	}
}
