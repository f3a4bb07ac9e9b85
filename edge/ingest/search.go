package ingest

import (
	"weir/client"
	"weir/edge/record"
)

// rejectionSearch finds the row that makes the network reject a batch. A table rejects a batch as a
// whole without identifying the row, so the rows are resent in ever smaller batches until the
// offending one is alone. Its record then goes to Config.DeadLetter.
type rejectionSearch struct {
	limit  int   // maximum rows per batch; 0 if no search is in progress
	reason error // why the next record's row was rejected on its own
}

// shrinkFactor is the factor by which the batch size shrinks after each rejection.
const shrinkFactor = 16

// narrow shrinks the batch size if err is a rejection, and reports whether the caller should retry.
func (s *rejectionSearch) narrow(err error, maxRows int) bool {
	if !client.IsRowError(err) {
		return false
	}
	if s.limit == 1 {
		s.reason = err
	}
	s.limit = max(1, s.batchLimit(maxRows)/shrinkFactor)
	return true
}

// batchLimit returns the current maximum number of rows per batch. The search ends once the limit
// has grown beyond maxRows.
func (s *rejectionSearch) batchLimit(maxRows int) int {
	if s.limit == 0 || s.limit > maxRows {
		s.limit = 0
		return maxRows
	}
	return s.limit
}

// takeRejection returns the error for the current row if it is the rejected one, and nil otherwise.
func (s *rejectionSearch) takeRejection() error {
	if s.reason == nil {
		return nil
	}
	reason := client.Reason(s.reason)
	s.reason = nil
	return &record.DecodeError{Reason: reason}
}
