package session

import (
	"fmt"
	"sync/atomic"

	"weir/node/pgwire"
)

const (
	// maxTxnBytes limits the size of one transaction's write set. Exceeding it fails with SQLSTATE
	// 53200.
	maxTxnBytes = 256 << 20
	// maxTotalTxnBytes limits the total size of the write sets of a node's open transactions.
	// Exceeding it fails with SQLSTATE 53200.
	maxTotalTxnBytes = 1 << 30
)

// TxnMemory accounts for the memory of a node's open transactions and temporary relations. The zero
// value is ready to use.
type TxnMemory struct{ held atomic.Int64 }

// memoryAccount is one consumer's share of a TxnMemory.
type memoryAccount struct {
	total *TxnMemory
	held  int64
}

// Resize sets the account's size in bytes, or fails if that would exceed a limit.
func (b *memoryAccount) Resize(in *TxnMemory, held int64) error {
	return b.resizeWithin(in, held, maxTxnBytes)
}

// resizeWithin is Resize with another limit for this account.
func (b *memoryAccount) resizeWithin(in *TxnMemory, held, limit int64) error {
	if held > limit {
		return txnMemoryError("the transaction holds", limit)
	}
	if in.held.Add(held-b.held) > maxTotalTxnBytes && held > b.held {
		in.held.Add(b.held - held)
		return txnMemoryError("all open transactions hold", maxTotalTxnBytes)
	}
	b.total, b.held = in, held
	return nil
}

// Release returns all of the account's memory.
func (b *memoryAccount) Release() {
	if b.total != nil {
		b.total.held.Add(-b.held)
	}
	*b = memoryAccount{}
}

func txnMemoryError(who string, limit int64) error {
	return &pgwire.Error{
		SQLState: "53200", Message: fmt.Sprintf("%s more than %d MiB of changes", who, limit>>20),
		Hint: "The limit is fixed. Split the work into smaller transactions.",
	}
}
