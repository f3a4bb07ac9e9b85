package session

import (
	"context"
	"errors"
	"testing"

	"weir/node/pgwire"
)

func rowLockWritten(names ...string) RowLockRows { return RowLockRows{Written: names} }

// TestWaitsForWhoHoldsTheRow: nothing is taken while one row is held, and all of it afterwards.
func TestWaitsForWhoHoldsTheRow(t *testing.T) {
	var l RowLockLocks
	a, b := newOwner(1), newOwner(2)
	if h := l.Take(a, rowLockWritten("x", "y", "x")); h != nil {
		t.Fatal("a free row is held")
	}
	if h := l.Take(b, rowLockWritten("z", "y")); h != a {
		t.Fatalf("y is held by %v", h)
	}
	if h := l.Take(a, rowLockWritten("z")); h != nil {
		t.Fatal("b holds a row of those that it did not get")
	}
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b, rowLockWritten("z", "y")) }()
	l.Release(a, 0)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if h := l.Take(b, rowLockWritten("z", "y")); h != nil {
		t.Fatal("a row is still held")
	}
	if l.Release(b, 0); l.Any() {
		t.Error("rows are held by nobody")
	}
}

// TestSeveralNeedARow: those that need a row do not wait for each other, and who writes it waits
// for all of them.
func TestSeveralNeedARow(t *testing.T) {
	var l RowLockLocks
	a, b, c := newOwner(1), newOwner(2), newOwner(3)
	need := RowLockRows{Needed: []string{"parent"}}
	if l.Take(a, need) != nil || l.Take(b, need) != nil || l.Take(a, need) != nil {
		t.Fatal("they wait for each other")
	}
	for _, o := range []*Owner{a, b} {
		if h := l.Take(c, rowLockWritten("parent")); h != o {
			t.Fatalf("held by %v", h)
		}
		l.Release(o, 0)
	}
	if h := l.Take(c, rowLockWritten("parent")); h != nil {
		t.Fatalf("held by %v", h)
	}
	if h := l.Take(newOwner(4), need); h != c {
		t.Errorf("a row that goes is free: %v", h)
	}
	if l.Release(c, 0); l.Any() {
		t.Error("rows are held by nobody")
	}
}

// TestCircleIsRefused: of three that would wait for each other the last one hears of it.
func TestCircleIsRefused(t *testing.T) {
	var l RowLockLocks
	o := []*Owner{newOwner(1), newOwner(2), newOwner(3)}
	names := []string{"x", "y", "z"}
	for i, name := range names {
		l.Take(o[i], rowLockWritten(name))
	}
	waits := func(i int) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return o[i].waits != nil
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan error)
	for i := range 2 {
		go func() { done <- l.Wait(ctx, o[i], rowLockWritten(names[i+1])) }()
	}
	for !waits(0) || !waits(1) {
		if t.Context().Err() != nil {
			t.Fatal("nobody waits")
		}
	}
	e, ok := errors.AsType[*pgwire.Error](l.Wait(ctx, o[2], rowLockWritten("x")))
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

// TestHands: what a session has beside its rows is no row, and stays when its block ends; a circle
// of both is found, and what a hand is about to let go of makes none.
func TestHands(t *testing.T) {
	var l RowLockLocks
	a, b := newOwner(1), newOwner(2)
	name := named("lock")
	hand := a.Hand()
	if l.Take(hand, rowLockWritten(name)) != nil || l.Take(a.Hand(), rowLockWritten(name)) != nil {
		t.Fatal("a session waits for itself")
	}
	if l.Any() || len(l.Written(b))+len(l.Held(b, rowLockWritten)) > 0 {
		t.Error("a lock is taken for a row")
	}
	l.Take(b, rowLockWritten("x"))
	l.Release(a, 0)
	if h := l.Take(b.Hand(), rowLockWritten(name)); h != hand {
		t.Errorf("held by %v", h)
	}
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b.Hand(), rowLockWritten(name)) }()
	for l.WaitsFor(2) == 0 {
		if t.Context().Err() != nil {
			t.Fatal("nobody waits")
		}
	}
	if e, ok := errors.AsType[*pgwire.Error](l.Wait(t.Context(), a, rowLockWritten("x"))); !ok ||
		e.SQLState != "40P01" {
		t.Errorf("the circle gives %v", e)
	}
	l.Part(hand)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := l.Wait(ctx, a, rowLockWritten("x")); !errors.Is(err, context.Canceled) {
		t.Errorf("there is no circle any more: %v", err)
	}
	l.Release(hand, 0)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

// TestSavepointGivesRowsBack: what a block has taken behind a savepoint is free when it goes back
// there, and who waited for that is told; what it had before stays.
func TestSavepointGivesRowsBack(t *testing.T) {
	var l RowLockLocks
	a, b := newOwner(1), newOwner(2)
	l.Take(a, RowLockRows{Needed: []string{"x"}})
	at := l.Holds(a)
	l.Take(a, rowLockWritten("x", "y"))
	done := make(chan error)
	go func() { done <- l.Wait(t.Context(), b, rowLockWritten("y")) }()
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
	if h := l.Take(b, rowLockWritten("y")); h != nil {
		t.Errorf("y is held by %v", h)
	}
	if h := l.Take(b, rowLockWritten("x")); h != a {
		t.Errorf("x is held by %v", h)
	}
	if got := l.Held(b, rowLockWritten); len(got) != 1 || got[0] != "x" || len(l.Written(b)) != 0 {
		t.Errorf("b cannot take %v", got)
	}
}
