package app

import (
	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
)

// Checked reports whether the background validation of a table's newly added constraints
// has finished. If validation failed and the constraints were removed, fault is the reason.
func Checked(s *Snapshot, table uint32) (done bool, fault *tx.Reject) {
	c := dml.ReadValidation(replicated.NewOverlay(s.Reader(units.KindMeta)), table)
	if c == nil {
		return true, nil
	}
	if detailed := s.Fault(table); c.Fault != nil && detailed != nil {
		return true, detailed
	}
	return c.Fault != nil, c.Fault
}
