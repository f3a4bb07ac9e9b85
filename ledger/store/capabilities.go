package store

import dbm "github.com/cosmos/cosmos-db"

// The optional interfaces through which a backend offers more than dbm.DB. Store documents what it
// does when one is missing.
type (
	// valueAppender reads a value into the caller's buffer, which saves an allocation.
	valueAppender interface {
		AppendValue(b, key []byte) (_ []byte, ok bool, err error)
	}
	// borrower is an iterator that exposes its current entry, until Next, without copying it.
	borrower interface{ Borrow() (key, value []byte) }
	// rangeBatch is a batch that can delete a key range, and that copies its arguments.
	rangeBatch interface {
		dbm.Batch
		DeleteRange(lo, hi []byte) error
	}
	// ingester writes a Bulk directly as sorted tables.
	ingester interface{ Bulk() Bulk }
	// flusher can start writing its memtable to disk.
	flusher interface{ Flush() error }
	// compacter can measure and compact a key range on disk. A nil hi means no upper bound.
	compacter interface {
		Compact(lo, hi []byte) error
		DiskSize(lo, hi []byte) (uint64, error)
	}
	// copier can block writes and make a consistent copy while it is open.
	copier interface {
		Hold() (release func())
		CopyTo(name, dir string) error
	}
	// verifier can check all its files, including the parts that no read needs.
	verifier interface {
		Verify(proceed func() error) error
	}
	// monitor reports statistics, and failures of background work such as compactions.
	monitor interface {
		Totals() (Totals, error)
		Failure() error
	}
)

var (
	_ interface {
		dbm.DB
		valueAppender
		ingester
		flusher
		compacter
		copier
		verifier
		monitor
	} = (*pebbleDB)(nil)
	_ rangeBatch = (*pebbleBatch)(nil)
	_ borrower   = (*pebbleIterator)(nil)
	_ compacter  = levelDB{}
)
