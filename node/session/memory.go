package session

import (
	"fmt"
	"sync/atomic"

	"weir/node/pgwire"
)

// FORMER PACKAGE room bounds the memory that open transaction blocks take on a node.

const (
	// maxBlock is how many bytes of changes one transaction block may hold; else 53200.
	maxBlock = 64 << 20
	// maxAll is how many all blocks of a node may hold together; else 53200.
	maxAll = 1 << 30
)

// Blocks counts what the blocks of a node hold. The zero value holds nothing.
type Blocks struct{ held atomic.Int64 }

// memoryBlock is the part of one.
type memoryBlock struct {
	of   *Blocks
	held int64
}

// Hold notes that a block holds some bytes now, or refuses it.
func (b *memoryBlock) Hold(in *Blocks, held int64) error {
	if held > maxBlock {
		return full("the transaction holds", maxBlock)
	}
	if in.held.Add(held-b.held) > maxAll && held > b.held {
		in.held.Add(b.held - held)
		return full("all open transactions hold", maxAll)
	}
	b.of, b.held = in, held
	return nil
}

// End lets go of all.
func (b *memoryBlock) End() {
	if b.of != nil {
		b.of.held.Add(-b.held)
	}
	*b = memoryBlock{}
}

func full(who string, limit int64) error {
	return &pgwire.Error{
		SQLState: "53200", Message: fmt.Sprintf("%s more than %d MiB of changes", who, limit>>20),
		Hint: "Commit in smaller steps.",
	}
}
