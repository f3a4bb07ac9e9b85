package execute

import (
	"cmp"
	"slices"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/internal/txt"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// checkOwnSchema rejects a script that creates a joint role, but leaves the schema of that name to
// another owner, who would become a party to every script that creates an object.
func (r *scriptRun) checkOwnSchema() *tx.Reject {
	id, _ := r.s.Catalog().SchemaNamed(r.sc.Role)
	s := r.s.Catalog().SchemaByID(id)
	if s == nil || s.Owner == r.sc.Role || slices.Contains(r.sc.Parties, r.sc.Role) {
		return nil
	}
	rej := tx.RejectSQL("42710", txt.Sprintf(
		"joint role %q cannot be created because a schema of role %q has its name", s.Name, s.Owner))
	rej.Hint = "Choose another name, or hand the schema over with ALTER SCHEMA ... OWNER TO."
	return rej
}

// settleHandovers ends what others have arranged for the objects that collectives have taken over
// since the catalog before.
func (r *scriptRun) settleHandovers(before *catalog.Catalog) *tx.Reject {
	if r.x.Rules.Has(legacy.HandoverKeepsArrangements) {
		return nil
	}
	h := ddl.Handovers(r.s, before)
	if h == nil {
		return nil
	}
	if !r.planning {
		h.Readers = r.s.Members().AgreedReaders(r.sc.ID)
	}
	// Others can have any number of foreign keys and privileges.
	rej := r.asOverhead(func() *tx.Reject { return r.define(h, "-- the end of a handover") })
	r.sc.Readers = h.Readers
	return rej
}

// repin updates the pins of all collectives that the script acts for. The owner of an object must
// be a party to the script that first pins it.
func (r *scriptRun) repin(changed []uint32) *tx.Reject {
	if rej := r.checkOwnSchema(); rej != nil {
		return rej
	}
	c := r.s.Members().Joint()
	for done := map[string]bool{}; ; { // planning can add parties
		i := slices.IndexFunc(r.s.Member.Parties, func(p string) bool { return !done[p] })
		if i < 0 {
			return nil
		}
		role := r.s.Member.Parties[i]
		if done[role] = true; !c.Collective(role) {
			continue
		}
		r.s.ChargeCatalog(3)
		owners, rej := c.Repin(r.s.Catalog(), role, changed)
		if rej = cmp.Or(rej, c.CheckClosingViews(r.s.Catalog(), role, changed)); rej != nil {
			return rej
		}
		for _, owner := range owners {
			if !r.addParty(owner) && !slices.Contains(r.s.Member.Parties, c.Party(owner)) {
				return tx.RejectSQL("42501",
					txt.Sprintf("%q has not consented to the use of its objects by %q", owner, role))
			}
		}
	}
}

// removeOrganisation executes the DROP ROLE of a scheduled removal, once its time has come.
func (r *scriptRun) removeOrganisation(op *weirv1.Statement, stmt *sql.DropRole) *tx.Reject {
	if r.planning || r.now < r.sc.At {
		return nil
	}
	defer r.assumeRole()
	r.s.Member = r.networkMember()
	e, rej := r.checkBound(r.t, op, stmt, r.defs)
	if rej == nil {
		r.effects = append(r.effects, e)
	}
	return rej
}
