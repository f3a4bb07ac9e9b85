package dml

import (
	"testing"

	"weir/app/table"
)

// TestLimits checks the boundaries of Load.Few and Load.Expired.
func TestLimits(t *testing.T) {
	const most = table.StatementRows
	for rows, want := range map[uint64]bool{most: true, most + 1: false} {
		if l := (&Load{Rows: rows}); l.Few() != want {
			t.Errorf("%d rows", rows)
		}
	}
	for _, c := range []struct {
		begun, seen, height uint64
		idle                bool
	}{
		{1, 1, 1 + idleBlocks, false},
		{1, 1, 2 + idleBlocks, true},
		{1, oldestBlocks, 1 + oldestBlocks, false},
		{1, oldestBlocks, 2 + oldestBlocks, true},
	} {
		if l := (&Load{Begun: c.begun, Seen: c.seen}); l.Expired(c.height, 1) != c.idle {
			t.Errorf("%+v", c)
		}
	}
}

func TestLoadsOutliveFastBlocks(t *testing.T) {
	for _, c := range []struct {
		seen, seenAt, height, limit uint64
	}{
		{1, 1, 2 + idleBlocks, idleMicros},
		{oldestBlocks, oldestMicros, 2 + oldestBlocks, oldestMicros},
	} {
		l := &Load{Begun: 1, BegunAt: 1, Seen: c.seen, SeenAt: c.seenAt}
		if l.Expired(c.height, 1+c.limit) || !l.Expired(c.height, 2+c.limit) {
			t.Errorf("%+v", c)
		}
	}
}
