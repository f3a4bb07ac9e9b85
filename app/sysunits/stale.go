package sysunits

import (
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// StateStale is the SQLSTATE with which a read of stale rows is refused.
const StateStale = "57P03"

// StaleLink returns the rejection for reading a relation that depends on a stale link, or nil if
// reason is empty. The failed rows of a view stay readable, since they may explain the problem.
func StaleLink(def *catalog.Relation, reason string) *tx.Reject {
	if reason == "" || def.Kind == catalog.Errors {
		return nil
	}
	rej := tx.RejectSQL(StateStale, txt.Sprintf("%q is stale: %s", def.Name, reason))
	rej.Hint = "See weir_links. A query accepts stale rows after SET weir.max_lag = 0, and the " +
		"owner of the linked relation can change its option max_lag."
	return rej
}
