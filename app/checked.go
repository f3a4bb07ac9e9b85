package app

import (
	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
)

// Checked reports whether all rows of a table have been judged by the constraints that came later,
// and what has taken those away again.
func Checked(s *Snapshot, table uint32) (done bool, fault *tx.Reject) {
	c := dml.LoadChecking(replicated.NewOverlay(s.Reader(units.KindMeta)), table)
	if c == nil {
		return true, nil
	}
	if said := s.Fault(table); c.Fault != nil && said != nil {
		return true, said
	}
	return c.Fault != nil, c.Fault
}
