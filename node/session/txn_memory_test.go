package session

import (
	"errors"
	"testing"

	"weir/node/pgwire"
)

func refused(err error) bool {
	e, ok := errors.AsType[*pgwire.Error](err)
	return ok && e.SQLState == "53200"
}

// TestTxnMemoryLimits checks the exact limits for one transaction and for all transactions
// together.
func TestTxnMemoryLimits(t *testing.T) {
	var all TxnMemory
	var one memoryAccount
	if err := one.Resize(&all, maxTxnBytes); err != nil {
		t.Fatal(err)
	}
	if err := one.Resize(&all, maxTxnBytes+1); !refused(err) {
		t.Errorf("one byte more: %v", err)
	}
	blocks := make([]memoryAccount, maxTotalTxnBytes/maxTxnBytes)
	for i := range blocks[1:] {
		if err := blocks[i].Resize(&all, maxTxnBytes); err != nil {
			t.Fatalf("block %d: %v", i, err)
		}
	}
	last := &blocks[len(blocks)-1]
	if err := last.Resize(&all, 1); !refused(err) {
		t.Errorf("one byte more than all may hold: %v", err)
	}
	if err := one.Resize(&all, 1); err != nil {
		t.Errorf("a block that lets go: %v", err)
	}
	if err := last.Resize(&all, maxTxnBytes-1); err != nil {
		t.Errorf("what is free again: %v", err)
	}
	one.Release()
	for i := range blocks {
		blocks[i].Release()
	}
	if n := all.held.Load(); n != 0 {
		t.Errorf("%d bytes are held by nobody", n)
	}
}

func TestClosedSessionReleasesTheMemoryOfItsTemporaryTables(t *testing.T) {
	n := &Sessions{}
	s := &session{Sessions: n, activity: n.Activity.register(pgwire.StartupParams{}, nil)}
	s.txn = newTxn(s, "", 1, &n.Queries, &n.RowLocks, &n.TxnMemory)
	if err := s.txn.temporaryMemory.Resize(&n.TxnMemory, 100); err != nil {
		t.Fatal(err)
	}
	if s.Close(); n.TxnMemory.held.Load() != 0 {
		t.Errorf("%d bytes are still held", n.TxnMemory.held.Load())
	}
}
