package ddl

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/link"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// checkAgreed ends a statement that has changed definitions. It rejects changes to the rules of a
// collective that has not approved them, and records the others in weir_definitions.
func (d *Runner) checkAgreed(before *catalog.Catalog) *tx.Reject {
	after := d.s.Catalog()
	if !d.s.X.Rules.Supports(feature.JointRoles) || after == before {
		return nil
	}
	d.s.Budget.Take(int64(after.Entries() / copiedPerUnit)) // Changed compares only pointers
	changed, m := after.Changed(before), d.s.Members()
	if rej := m.Joint().CheckPins(before, after, changed, d.s.Member); rej != nil {
		return rej
	}
	if !d.s.X.Rules.Has(legacy.DependentsStopScripts) {
		if rej := m.Joint().CheckHolders(before, after, changed, d.s.Member); rej != nil {
			return rej
		}
	}
	if d.s.InSession() || !d.s.X.Rules.Supports(feature.DefinitionHistory) {
		return nil // a session neither runs scripts, nor knows its height
	}
	if !d.s.X.Rules.Has(legacy.DependentsStopScripts) && !d.evicts {
		if rej := m.CheckScriptInputs(before, after, changed, d.s.Member); rej != nil {
			return rej
		}
	}
	if d.s.Member.Parties != nil {
		d.revokeFromHandedOver(m.Joint(), before, changed)
	}
	by := d.s.Author
	by.Role = d.s.Member.Role
	d.addStep(func(b Block) { m.Deltas(b.Stage) })
	return m.RecordDefinitions(before, after, changed, d.Text, by)
}

// checkHandover rejects a relation that a script gives to a party which could not create it.
func (d *Runner) checkHandover(old, now *catalog.Relation) *tx.Reject {
	if d.s.Member.Parties == nil || d.orgOf(old.Owner) == d.orgOf(now.Owner) {
		return nil
	}
	if now.Kind != catalog.View {
		return d.checkAgreedServers(now)
	}
	// The members would approve a text that does not say what the view computes.
	gone := func(id uint32) bool { return !d.s.Catalog().Object(id).Exists() }
	if d.s.X.Rules.Supports(feature.CompleteRules) &&
		(now.IsDetached() || slices.ContainsFunc(catalog.Object{Relation: now}.Reads(), gone)) &&
		d.s.Members().Joint().Collective(now.Owner) {
		rej := tx.RejectSQL("42P17", txt.Sprintf("materialized view %q cannot be handed over, because "+
			"it keeps a copy of a function or view that may have changed", now.Name))
		rej.Hint = "Its owner can replace its query first."
		return rej
	}
	return d.s.ViewWork.CheckViewCount(d.s.Catalog(), d.orgOf(now.Owner))
}

// checkAgreedServers rejects a script that links a collective's relation to the server of an
// organisation, which could make the name stand for another network after the others have approved.
func (d *Runner) checkAgreedServers(def *catalog.Relation) *tx.Reject {
	if d.s.Member.Parties == nil || !def.Linked() {
		return nil
	}
	c, unit := d.s.Members().Joint(), d.s.System(units.KindLinks)
	for _, l := range link.All(unit) {
		if l.Relation != def.ID || l.State == link.Dropped || !c.Collective(def.Owner) {
			continue
		}
		if owner := link.LoadServer(unit, l.Server).Owner; !c.Collective(owner) {
			rej := tx.RejectSQL("42P17", txt.Sprintf("%q cannot depend on server %q, which %q alone "+
				"controls", def.Name, l.Server, owner))
			rej.Hint = "Propose CREATE SERVER, which gives the network one. Or leave the linked relation " +
				"to an organisation, and read it with a joint view."
			return rej
		}
	}
	return nil
}

// revokeFromHandedOver revokes all privileges to write the relations, and to call the definers,
// that a collective has just taken over. Their former owner could have granted any, unseen by those
// who approve.
func (d *Runner) revokeFromHandedOver(c joint.Context, before *catalog.Catalog, changed []uint32) {
	for _, id := range changed {
		was, now := before.Object(id), d.s.Catalog().Object(id)
		if !was.Exists() || was.Owner() == now.Owner() || !c.Collective(now.Owner()) {
			continue
		}
		if f := now.Function; f != nil && sysunits.IsDefiner(f) {
			auth.RevokeExecute(c.Auth, id)
			d.Notices = append(d.Notices, tx.Notice{
				SQLState: "01000", Hint: "A script can GRANT EXECUTE again, after OWNER TO.",
				Message: "only its owner can now call " + joint.Describe(d.s.Catalog(), now),
			})
		}
		if was.Relation == nil {
			continue
		}
		const writes = auth.Owner | auth.References | auth.Retract
		d.warnOfRevoked(mustRead(auth.RevokeFromOthers(c.Auth, id, now.Owner(), writes)),
			"write to "+joint.Describe(d.s.Catalog(), now))
		d.closeProducers(now.Relation)
	}
}

// warnOfRevoked reports the roles, if any, from which a handover has taken a privilege.
func (d *Runner) warnOfRevoked(roles []string, action string) {
	if len(roles) == 0 {
		return
	}
	if i := slices.Index(roles, auth.Everybody); i >= 0 {
		roles[i] = "PUBLIC"
	}
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "01000", Hint: "A script can GRANT that again, after OWNER TO.",
		Message: fmt.Sprintf("%s can no longer %s", strings.Join(roles, ", "), action),
	})
}
