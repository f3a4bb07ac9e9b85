package sysunits

import (
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// CheckLive rejects a query that reads a relation which is not live (55000) or is incomplete.
func CheckLive(p plan.Node, cat *catalog.Catalog, status StatusFunc, c Completeness) *tx.Reject {
	read := plan.Inputs(p)
	for _, id := range read {
		def := cat.ByID(id)
		if def == nil {
			return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", id)
		}
		if def.Kind == catalog.Errors {
			continue // the errors may explain why the view is suspended
		}
		st, _ := status(id)
		if st.State == catalog.Live && st.Loading {
			return Loading(def)
		}
		if st.State != catalog.Live {
			if st.Watermark != nil {
				return behind(def, st, cat, status)
			}
			if st.Reason == ReasonHandover {
				rej := tx.Rejectf(tx.CodeSuspended,
					"materialized view %q is receiving the new rows of a replaced view", def.Name)
				rej.Hint = "Try again when that view is live."
				return rej
			}
			if st.State == catalog.Backfilling {
				rej := tx.Rejectf(tx.CodeSuspended,
					"materialized view %q is still being filled", def.Name)
				rej.Hint = "Try again when the backfill has read the rows of its inputs."
				return rej
			}
			return suspended(def, st.Reason)
		}
	}
	return c.Check(p, cat, status)
}

// Loading returns the rejection for reading a relation that has catalog.Status.Loading.
func Loading(def *catalog.Relation) *tx.Reject {
	rej := tx.Rejectf(tx.CodeSuspended, "%q is receiving the rows of a large COPY", def.Name)
	rej.Hint = "Try again when that has ended, or read an earlier state with AS OF HEIGHT."
	return rej
}

// Reasons for suspending a view, in addition to those of the engine.
const (
	ReasonState    = "STATE"    // its state exceeds the parameter view_entries
	ReasonEntry    = "ENTRY"    // a state entry is too long for a checkpoint
	ReasonBudget   = "BUDGET"   // it exceeded its work budget for too long
	ReasonGoverned = "GOVERNED" // its owner or the network's governance suspended it
	ReasonVoted    = "VOTED"    // the organisations voted to suspend it
	ReasonRevoked  = "REVOKED"  // its owner lost SELECT on one of its inputs
	ReasonErased   = "ERASED"   // it may show rows that were erased from an input
)

// HintErased says what the owner of a view with ReasonErased can do.
const HintErased = "ALTER MATERIALIZED VIEW ... RESUME FROM RETAINED rebuilds it without the " +
	"erased and the expired rows. If it has totals, RESUME keeps them, with what they show of " +
	"those rows."

// ReasonHandover goes with catalog.Backfilling. The view is running, but a view below it is being
// replaced, and it may have received only part of the difference.
const ReasonHandover = "HANDOVER"

// Severed returns the rejection for reading or resuming a view that has lost its query.
func Severed(def *catalog.Relation) *tx.Reject {
	rej := tx.Rejectf(tx.CodeSuspended,
		"materialized view %q is suspended: it has lost its query to the script of a joint role",
		def.Name)
	rej.Hint = "Its owner can save its rows after SET weir.read_suspended = on, and then drop it or " +
		"replace it FROM RETAINED, which deletes them. weir_definitions has the query."
	return rej
}

// suspended returns the rejection for reading a suspended view, with a hint on how to recover.
func suspended(def *catalog.Relation, reason string) *tx.Reject {
	if def.IsSevered() {
		return Severed(def)
	}
	if reason == ReasonState {
		limit := "view_entries"
		if def.StateEntries > 0 {
			limit = "view_entries or its state_entries"
		}
		rej := tx.Rejectf(tx.CodeSuspended,
			"materialized view %q is suspended: its state has more entries than %s allows",
			def.Name, limit)
		rej.Hint = "CREATE OR REPLACE it WITH (allowed_lateness = '...'), so that it can discard " +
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
	if reason == ReasonErased {
		rej.Hint = HintErased
	}
	if reason == ReasonRevoked {
		rej.Hint = "Its owner has lost SELECT on an input. After a GRANT, " + rej.Hint
	}
	return rej
}
