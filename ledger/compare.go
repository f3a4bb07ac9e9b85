package ledger

import (
	"fmt"

	"weir/ledger/check"
	"weir/ledger/layout"
)

// Diff compares two ledgers, each at a retained height, and returns up to limit differing entries
// per unit. limit must be at least 1. It descends from the roots only where hashes differ, and
// writes nothing. Operator state is compared as of the last checkpoint at or below each height.
//
// Errors: ErrOutside, ErrCorrupt, errors of the stores.
func Diff(a, b *Ledger, heightA, heightB uint64, limit int) (found []check.Difference, err error) {
	defer layout.RecoverFault(&err)
	sideA, err := a.side(heightA)
	if err != nil {
		return nil, fmt.Errorf("first ledger, height %d: %w", heightA, err)
	}
	sideB, err := b.side(heightB)
	if err != nil {
		return nil, fmt.Errorf("second ledger, height %d: %w", heightB, err)
	}
	return check.Diff(sideA, sideB, limit)
}

// side returns one input for Diff: the ledger at a height for which all relations are retained.
func (l *Ledger) side(height uint64) (check.Side, error) {
	v, err := l.At(height)
	if err != nil {
		return check.Side{}, err
	}
	if !v.Keeps(layout.JournalUnit) {
		return check.Side{}, fmt.Errorf("%w: the history of some relations does not reach back that far",
			ErrOutside)
	}
	return check.Side{Store: l.kv, Height: height, Version: v}, nil
}
