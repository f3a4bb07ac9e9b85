package ingest

import (
	"weir/client"
	"weir/edge/record"
)

// search finds the record whose row the network refuses. A table refuses a batch whole, and says
// nothing of the row: so the batch is sent again in smaller ones, until the row is alone. Then its
// record goes aside, as others that are no rows.
type search struct {
	limit  int   // of rows in a batch; 0: as many as there may be
	reason error // why the row of the next record was refused, when it was alone
}

// narrower is how many times smaller the next batches are.
const narrower = 16

// narrow reports whether smaller batches find out what has failed.
func (s *search) narrow(err error, most int) bool {
	if !client.Refused(err) {
		return false
	}
	if s.limit == 1 {
		s.reason = err
	}
	s.limit = max(1, s.most(most)/narrower)
	return true
}

// most is how many rows a batch may have.
func (s *search) most(most int) int {
	if s.limit == 0 || s.limit >= most {
		s.limit = 0
		return most
	}
	return s.limit
}

// found returns why the row at hand goes aside, if it is the one that was refused.
func (s *search) found() error {
	if s.reason == nil {
		return nil
	}
	reason := client.Reason(s.reason)
	s.reason = nil
	return &record.Bad{Reason: reason}
}
