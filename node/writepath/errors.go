package writepath

import (
	"errors"
	"fmt"
	"time"

	"weir/app/tx"
	"weir/node/pgwire"
)

// ErrNotSent means that a write timed out before it was sent. It will never be applied.
var ErrNotSent = errors.New("the network did not accept the write in time")

// UndecidedError means that a write timed out in flight. It may have been applied, or may still be.
type UndecidedError struct {
	SignedTx
	Wait time.Duration // the time limit that passed
}

// Error implements error.
func (u *UndecidedError) Error() string {
	return fmt.Sprintf("no block included transaction %x within %s", u.Hash, u.Wait)
}

// OutcomeUnknown returns the error that a client sees for an undecided transaction; reason, if not
// empty, starts its detail. The SQLSTATE is of class 08 because clients retry errors of class 40,
// which could apply the write twice.
func OutcomeUnknown(t SignedTx, reason string) error {
	err := &pgwire.Error{
		SQLState: "08007", Message: "the outcome of the transaction is not known yet",
	}
	if t.ID != 0 {
		err.Detail = fmt.Sprintf("%sTransaction %d may be applied up to block %d.", reason, t.ID, t.Until)
		err.Hint = fmt.Sprintf("Check its status before you send it again: "+
			"SELECT pg_xact_status('%d').", t.ID)
	}
	return err
}

// IDExpired returns the error that a client sees if it commits more than the given number of blocks
// after it asked for the transaction's ID.
func IDExpired(blocks int) error {
	return &pgwire.Error{
		SQLState: "40001", Message: "the ID of the transaction has expired",
		Detail: fmt.Sprintf("An ID is valid for %d blocks. Nothing was changed.", blocks),
		Hint:   "Retry the transaction, and call pg_current_xact_id() shortly before COMMIT.",
	}
}

// Retryable reports whether a rejection is due to the timing of a transaction or to its position in
// a lane, rather than to its content. The sender then signs the write again without telling the
// client.
func Retryable(rej *tx.Reject) bool {
	switch rej.Code {
	case tx.CodeExpired, tx.CodeNonceUsed, tx.CodeAlreadyRejected, tx.CodeTooManyNonces,
		tx.CodeSeqConflict, tx.CodeSeqTooOld, tx.CodeSeqGap, tx.CodeSeqOverlap,
		tx.CodePreviousMismatch, tx.CodeMixedResend:
		return true
	}
	return rej.Crowded()
}
