package layout

import (
	"errors"

	"weir/internal/invariant"
	"weir/ledger/eventlog"
	"weir/ledger/pages"
	"weir/ledger/tree"
)

// RecoverFault, when deferred, converts an invariant.Fault panic from a failing store into an
// error.
func RecoverFault(err *error) {
	switch p := recover().(type) {
	case nil:
	case invariant.Fault:
		*err = p.Err
	default:
		panic(p)
	}
}

// IsDamage reports whether err is caused by corrupt data, as opposed to an I/O failure.
func IsDamage(err error) bool {
	for _, e := range []error{
		ErrCorrupt, pages.ErrInvalid, tree.ErrPage, tree.ErrBatch, eventlog.ErrRecord,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

// Errors returned by reads. Errors for invalid changes come from the tree and eventlog packages.
var (
	// ErrNoUnit means that the version does not contain the requested unit.
	ErrNoUnit = errors.New("ledger: no such unit")
	// ErrCorrupt is wrapped by errors that result from stored bytes differing from those written.
	ErrCorrupt = errors.New("ledger: the store is damaged")
)
