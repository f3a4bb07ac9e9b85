package session

import (
	"context"
	"errors"
	"testing"

	"weir/node/pgwire"
)

func exclusiveLocks(names ...string) RowLockSet { return RowLockSet{Exclusive: names} }

// TestWaitForRowLock checks that no lock is acquired while one is unavailable, and all are acquired
// afterwards.
func TestWaitForRowLock(t *testing.T) {
	var l RowLockTable
	a, b := newLockOwner(1), newLockOwner(2)
	if h := l.TryAcquire(a, exclusiveLocks("x", "y", "x")); h != nil {
		t.Fatal("a free row is held")
	}
	if h := l.TryAcquire(b, exclusiveLocks("z", "y")); h != a {
		t.Fatalf("y is held by %v", h)
	}
	if h := l.TryAcquire(a, exclusiveLocks("z")); h != nil {
		t.Fatal("b holds a row of those that it did not get")
	}
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b, exclusiveLocks("z", "y")) }()
	l.Release(a, 0)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if h := l.TryAcquire(b, exclusiveLocks("z", "y")); h != nil {
		t.Fatal("a row is still held")
	}
	if l.Release(b, 0); l.Any() {
		t.Error("rows are held by nobody")
	}
}

// TestSharedRowLocks checks that shared locks do not conflict with each other, and that an
// exclusive lock waits for all of them.
func TestSharedRowLocks(t *testing.T) {
	var l RowLockTable
	a, b, c := newLockOwner(1), newLockOwner(2), newLockOwner(3)
	need := RowLockSet{Shared: []string{"parent"}}
	if l.TryAcquire(a, need) != nil || l.TryAcquire(b, need) != nil || l.TryAcquire(a, need) != nil {
		t.Fatal("they wait for each other")
	}
	for _, o := range []*LockOwner{a, b} {
		if h := l.TryAcquire(c, exclusiveLocks("parent")); h != o {
			t.Fatalf("held by %v", h)
		}
		l.Release(o, 0)
	}
	if h := l.TryAcquire(c, exclusiveLocks("parent")); h != nil {
		t.Fatalf("held by %v", h)
	}
	if h := l.TryAcquire(newLockOwner(4), need); h != c {
		t.Errorf("a row that goes is free: %v", h)
	}
	if l.Release(c, 0); l.Any() {
		t.Error("rows are held by nobody")
	}
}

// TestDeadlockIsDetected checks that the last of three sessions in a cycle gets the error.
func TestDeadlockIsDetected(t *testing.T) {
	var l RowLockTable
	o := []*LockOwner{newLockOwner(1), newLockOwner(2), newLockOwner(3)}
	names := []string{"x", "y", "z"}
	for i, name := range names {
		l.TryAcquire(o[i], exclusiveLocks(name))
	}
	waits := func(i int) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return o[i].waitsFor != nil
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error)
	for i := range 2 {
		go func() { done <- l.Wait(ctx, o[i], exclusiveLocks(names[i+1])) }()
	}
	for !waits(0) || !waits(1) {
		if t.Context().Err() != nil {
			t.Fatal("nobody waits")
		}
	}
	e, ok := errors.AsType[*pgwire.Error](l.Wait(ctx, o[2], exclusiveLocks("x")))
	if !ok || e.SQLState != "40P01" {
		t.Errorf("the circle gives %v", e)
	}
	cancel()
	for range 2 {
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("canceled: %v", err)
		}
	}
}

// TestChildOwners checks that a child's locks are not row locks and outlive the transaction. A
// cycle through a child and a row lock is a deadlock, unless the child is detached.
func TestChildOwners(t *testing.T) {
	var l RowLockTable
	a, b := newLockOwner(1), newLockOwner(2)
	name := nonRowLockName("lock")
	hand := a.NewChild()
	if l.TryAcquire(hand, exclusiveLocks(name)) != nil ||
		l.TryAcquire(a.NewChild(), exclusiveLocks(name)) != nil {
		t.Fatal("a session waits for itself")
	}
	if l.Any() || len(l.ExclusiveOfOthers(b))+len(l.Unavailable(b, exclusiveLocks)) > 0 {
		t.Error("a lock is taken for a row")
	}
	l.TryAcquire(b, exclusiveLocks("x"))
	l.Release(a, 0)
	if h := l.TryAcquire(b.NewChild(), exclusiveLocks(name)); h != hand {
		t.Errorf("held by %v", h)
	}
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b.NewChild(), exclusiveLocks(name)) }()
	for l.WaitsFor(2) == 0 {
		if t.Context().Err() != nil {
			t.Fatal("nobody waits")
		}
	}
	if e, ok := errors.AsType[*pgwire.Error](l.Wait(t.Context(), a, exclusiveLocks("x"))); !ok ||
		e.SQLState != "40P01" {
		t.Errorf("the circle gives %v", e)
	}
	l.Detach(hand)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := l.Wait(ctx, a, exclusiveLocks("x")); !errors.Is(err, context.Canceled) {
		t.Errorf("there is no circle any more: %v", err)
	}
	l.Release(hand, 0)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

// TestRollbackToSavepointReleasesLocks checks that the locks acquired after a savepoint are
// released and their waiters woken, while earlier locks remain held.
func TestRollbackToSavepointReleasesLocks(t *testing.T) {
	var l RowLockTable
	a, b := newLockOwner(1), newLockOwner(2)
	l.TryAcquire(a, RowLockSet{Shared: []string{"x"}})
	at := l.Count(a)
	l.TryAcquire(a, exclusiveLocks("x", "y"))
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b, exclusiveLocks("y")) }()
	for l.WaitsFor(2) == 0 {
		if t.Context().Err() != nil {
			t.Fatal("nobody waits")
		}
	}
	l.Release(a, at)
	if pid := l.WaitsFor(2); pid != 0 {
		t.Errorf("it still waits for %d", pid)
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if h := l.TryAcquire(b, exclusiveLocks("y")); h != nil {
		t.Errorf("y is held by %v", h)
	}
	if h := l.TryAcquire(b, exclusiveLocks("x")); h != a {
		t.Errorf("x is held by %v", h)
	}
	if got := l.Unavailable(b, exclusiveLocks); len(got) != 1 || got[0] != "x" ||
		len(l.ExclusiveOfOthers(b)) != 0 {
		t.Errorf("b cannot take %v", got)
	}
}
