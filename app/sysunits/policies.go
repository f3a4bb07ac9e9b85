package sysunits

import (
	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Restricting implements sql.RowSecurity.
func (r *Readers) Restricting(relation uint32, role string) *catalog.Relation {
	if r.dropped(relation) {
		last, err := r.Last(relation)
		if err != nil {
			return nil // Check reports it
		}
		return last.Restricting(relation, role)
	}
	// If the policies cannot be combined, Check reports that too.
	def, _ := r.withPastPolicies(r.restrictingNow(relation, role), relation, role)
	return def
}

// restrictingNow is Restricting without regard to Past. The owner of a relation and the owner's
// organisation are exempt from its policies, unless those are forced.
func (r *Readers) restrictingNow(relation uint32, role string) *catalog.Relation {
	def := r.Catalog.ByID(relation)
	if def != nil && def.Name == PositionsTable && !r.exempt(role) {
		return ownPositions(def)
	}
	if def == nil || def.ActivePolicies() == "" {
		return nil
	}
	if owns, err := auth.ReadsAsOwner(r.Grants, def.Owner, role); owns && err == nil &&
		!def.ForcesPolicies() {
		return nil
	}
	return r.forMember(def, role)
}

// UnderPolicies returns the reading of a relation by a query that applies the policies for role.
func (r *Readers) UnderPolicies(relation uint32, role string) plan.Reading {
	out := plan.Reading{Relation: relation}
	if def := r.Catalog.ByID(relation); def != nil && def.Of != 0 {
		relation = def.Of
	}
	if def := r.Restricting(relation, role); def != nil {
		out.Policies = def.ActivePolicies()
	}
	return out
}

// checkPolicies rejects a reading of def unless it applies exactly the policies that restrict its
// role.
func (r *Readers) checkPolicies(def *catalog.Relation, read plan.Reading) error {
	if r.Past != nil && def.Invoker() {
		// The view's grants must not lend the privileges that it had before.
		if was := r.Past.Catalog.ByID(def.ID); was != nil && !was.Invoker() {
			rej := tx.RejectSQL("42501", "permission denied for "+def.Name)
			rej.Hint = "The view did not have security_invoker at that height."
			return rej
		}
	}
	restricted, ok := r.withPastPolicies(r.restrictingNow(def.ID, read.By), def.ID, read.By)
	if !ok {
		return deniedInPast(def, "Its policies at that height cannot be combined with the current ones.")
	}
	needed := ""
	if restricted != nil {
		needed = restricted.ActivePolicies()
	}
	if read.Policies == needed {
		return nil
	}
	rej := tx.RejectSQL("42501", "permission denied for "+def.Name)
	rej.Hint = "Row-level security hides some rows of " + txt.Quote(def.Name) +
		" from this role, and the operation needs all of them."
	if read.Policies != "" {
		rej.Message = "the policies of " + def.Name + " have changed"
		rej.Hint = "Run the query again. Restart a changefeed with a snapshot."
	}
	return rej
}
