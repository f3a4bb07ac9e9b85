package entries

import (
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// NotLive refuses a query over a relation that is not live (55000), or that is Incomplete.
func NotLive(p plan.Node, cat *catalog.Catalog, status StatusFunc) *tx.Reject {
	read := plan.Inputs(p)
	for _, id := range read {
		def := cat.ByID(id)
		if def == nil {
			return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", id)
		}
		if def.Kind == catalog.Errors {
			continue // why a view is suspended may be what is asked for
		}
		if st, _ := status(id); st.State != catalog.Live {
			if st.State == catalog.Backfilling {
				rej := tx.Rejectf(tx.CodeSuspended,
					"materialized view %q is still being filled", def.Name)
				rej.Hint = "Try again later: it answers once it has read the rows of its inputs."
				return rej
			}
			return suspended(def, st.Reason)
		}
	}
	return Incomplete(Failures(read, cat, status), cat)
}

// Why a view is suspended, beside the reasons of the engine.
const (
	ReasonState    = "STATE"    // it keeps more state than the parameter view_entries allows
	ReasonEntry    = "ENTRY"    // an entry of its state is longer than a checkpoint holds
	ReasonBudget   = "BUDGET"   // it has done more than its budget for too long
	ReasonGoverned = "GOVERNED" // its owner or the network's governance stopped it
	ReasonVoted    = "VOTED"    // the organisations have suspended it by a vote
	ReasonRevoked  = "REVOKED"  // its owner may no longer read one of its inputs
)

// suspended says why a view does not answer, and what helps.
func suspended(def *catalog.Relation, reason string) *tx.Reject {
	if reason == ReasonState {
		limit := "view_entries"
		if def.StateEntries > 0 {
			limit = "view_entries or its state_entries"
		}
		rej := tx.Rejectf(tx.CodeSuspended,
			"materialized view %q is suspended: its state has more entries than %s allows",
			def.Name, limit)
		rej.Hint = "CREATE OR REPLACE it WITH (allowed_lateness = '...'), so that it can forget " +
			"older rows."
		return rej
	}
	if reason == ReasonEntry {
		rej := tx.Rejectf(tx.CodeSuspended,
			"materialized view %q is suspended: a row or a result is too long for its state", def.Name)
		rej.Hint = "Joins and window functions keep rows of up to about 32 KiB, and results of 1 MiB. " +
			"Leave long columns out, or delete such rows and RESUME it."
		if def.LongKeys() {
			rej.Hint = "Joins and window functions keep rows and results of up to 1 MiB. " +
				"Leave long columns out, or delete such rows and RESUME it."
		}
		return rej
	}
	rej := tx.Rejectf(tx.CodeSuspended, "materialized view %q is suspended: %s", def.Name, reason)
	rej.Hint = "ALTER MATERIALIZED VIEW ... RESUME rebuilds it."
	if reason == ReasonRevoked {
		rej.Hint = "Its owner has lost SELECT on an input. After a GRANT, " + rej.Hint
	}
	return rej
}
