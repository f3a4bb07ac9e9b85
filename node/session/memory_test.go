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

// TestLimits: a block holds as much as one may and no byte more, and all as much as all may.
func TestLimits(t *testing.T) {
	var all Blocks
	var one memoryBlock
	if err := one.Hold(&all, maxBlock); err != nil {
		t.Fatal(err)
	}
	if err := one.Hold(&all, maxBlock+1); !refused(err) {
		t.Errorf("one byte more: %v", err)
	}
	blocks := make([]memoryBlock, maxAll/maxBlock)
	for i := range blocks[1:] {
		if err := blocks[i].Hold(&all, maxBlock); err != nil {
			t.Fatalf("block %d: %v", i, err)
		}
	}
	last := &blocks[len(blocks)-1]
	if err := last.Hold(&all, 1); !refused(err) {
		t.Errorf("one byte more than all may hold: %v", err)
	}
	if err := one.Hold(&all, 1); err != nil {
		t.Errorf("a block that lets go: %v", err)
	}
	if err := last.Hold(&all, maxBlock-1); err != nil {
		t.Errorf("what is free again: %v", err)
	}
	one.End()
	for i := range blocks {
		blocks[i].End()
	}
	if n := all.held.Load(); n != 0 {
		t.Errorf("%d bytes are held by nobody", n)
	}
}
