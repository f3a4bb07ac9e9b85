package dml

import (
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/sql"
)

// checkCTIDs ensures that a statement which reads ctid cannot change a row that its author did not
// mean. No two rows may have the same ctid, and conflict detection covers the values of the changed
// rows, because a row that the transaction has inserted may get another row number at commit.
func checkCTIDs(s *writeset.State, list []sql.CTID) *tx.Reject {
	for _, c := range list {
		if rej := s.MayReadAll(c.Table); rej != nil {
			return rej
		}
		s.Digest.CoverFoundRows()
		if rej := Writer(s, s.Relation(c.Table), s.Budget).CheckCTIDs(c.Expr); rej != nil {
			return rej
		}
	}
	return nil
}
