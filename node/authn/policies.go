package authn

import (
	"context"
	"fmt"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/policy"
	"weir/stream/value"
)

// PolicyState is a CallerState that knows to whom policies apply; see sql.RowSecurity.
type PolicyState interface {
	CallerState
	Restricting(relation uint32, role string) *catalog.Relation
}

// OwnKey returns the value of the leading key column for which a caller whom policies restrict may
// have blinded proofs of a relation.
func OwnKey(ctx context.Context, state PolicyState, def *catalog.Relation) (value.Datum, error) {
	role := CallerOf(ctx).Role
	if newest := state.Restricting(def.ID, role); newest != nil && def.Blinding() != 0 {
		key, fixed := policy.FixedKey(newest, role, CallerOf(ctx).Subject)
		if fixed && def.Key[0] == newest.Key[0] && def.Columns[def.Key[0]].Type.Kind == key.Kind {
			return key, MayRead(ctx, state, &plan.Scan{Relation: def.ID, Policies: newest.ActivePolicies()})
		}
	}
	return value.Datum{}, &pgwire.Error{
		SQLState: "42501",
		Message:  fmt.Sprintf("a proof of %s would reveal rows that its policies hide", def.Name),
		Hint: "Proofs need a table or materialized view with SET (blinded = true), and one policy for " +
			"the role that equates the leading key column with current_user, a constant, or " +
			"current_subject() if the caller has a subject.",
	}
}
