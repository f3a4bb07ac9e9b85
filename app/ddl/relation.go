package ddl

import (
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/statement"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
)

// create defines a relation and its derived relations. For a materialized view, p is its plan.
func (d *Runner) create(def *catalog.Relation, p plan.Node, exists bool) *tx.Reject {
	if exists {
		return nil
	}
	if rej := d.s.MayCreate(def.Schema); rej != nil {
		return rej
	}
	if p != nil {
		if rej := d.mayRun(def, p); rej != nil {
			return rej
		}
		d.noteNamed(def, p)
	}
	if def.Kind == catalog.Stream && d.s.X.Rules.Supports(feature.StoredArrival) {
		def.Options = def.Options.With(catalog.OptionPositions, "on")
	}
	d.beginHistory(def)
	cat := d.s.Define()
	made, err := cat.Create(def)
	if err != nil {
		return statement.Refused(err)
	}
	if d.s.X.Rules.Supports(feature.StorageIDs) {
		for _, r := range made {
			r.Storage = d.s.NextStorage(def.Schema)
		}
	}
	indexes, rej := d.constrain(cat, nil, def)
	if rej != nil {
		return rej
	}
	if rej := d.s.GrantOwner(def); rej != nil {
		return rej
	}
	d.s.MakePrivate(def)
	d.grantDefaults(def)
	waits := cat.ReadsNext(def)
	d.addStep(func(b Block) {
		for _, r := range made {
			b.Define(r)
		}
	})
	for _, r := range made {
		d.s.Defined(r)
	}
	d.startIndexes(indexes)
	if def.Retention.Micros > 0 {
		d.scheduleMaintenance(def)
	}
	switch {
	case waits:
		d.addStep(func(b Block) { b.AwaitView(def, p) })
		d.succeed(def)
	case p != nil:
		d.addStep(func(b Block) { b.StartView(def, p) })
	}
	if p != nil {
		d.Created = append(d.Created, def.ID)
		if slices.ContainsFunc(def.Inputs, func(id uint32) bool { return d.s.Halted[id] }) {
			d.noteHalted(true, def)
		}
	}
	return nil
}

// mayRun checks that a new view's query is permitted, within the limits and executable.
func (d *Runner) mayRun(def *catalog.Relation, p plan.Node) *tx.Reject {
	if rej := d.mayRead(def, p); rej != nil {
		return rej
	}
	if rej := d.s.ViewWork.CheckViewCount(d.s.Catalog(), d.s.Member.Org); rej != nil {
		return rej
	}
	if rej := d.s.ViewWork.CheckRunningViews(d.s.Catalog(), d.s.Member.Org, 1, d.resumed); rej != nil {
		return rej
	}
	if rej := d.s.X.CheckInputsLive(def); rej != nil {
		return rej
	}
	if err := engine.CanRun(p); err != nil {
		return statement.QueryRefused(err)
	}
	return nil
}

// mayRead checks the privileges for a view's plan, and for the materialized views inlined in it.
func (d *Runner) mayRead(def *catalog.Relation, p plan.Node) *tx.Reject {
	for _, id := range def.Uses {
		if r := d.s.Catalog().ByID(id); r != nil && r.Kind == catalog.View {
			if rej := d.s.MayRead(&plan.Scan{Relation: id}); rej != nil {
				return rej
			}
		}
	}
	return d.s.MayRead(p)
}

// drop drops relations, dependents first.
func (d *Runner) drop(s *sql.Drop) *tx.Reject {
	for _, id := range s.Relations {
		def := d.s.Catalog().ByID(id)
		if def == nil {
			return unknown(id)
		}
		if rej := d.mayDrop(def); rej != nil {
			return rej
		}
		if rej := d.remove(id); rej != nil {
			return rej
		}
	}
	return nil
}

// remove drops a relation together with its derived relations and the foreign keys to it.
func (d *Runner) remove(id uint32) *tx.Reject {
	if rej := d.dropReferences(id); rej != nil {
		return rej
	}
	gone, err := d.s.Define().Drop(id)
	if err != nil {
		return statement.Refused(err)
	}
	for _, r := range gone {
		d.s.Dropped(r.ID)
	}
	d.addStep(func(b Block) {
		for _, r := range slices.Backward(gone) {
			b.Forget(r)
		}
	})
	return nil
}

// alterTable adds columns to a stream or a table, and advances watermarks.
func (d *Runner) alterTable(s *sql.AlterTable) *tx.Reject {
	for _, a := range s.Advances {
		if rej := d.advance(a); rej != nil {
			return rej
		}
	}
	if s.Relation == nil {
		return nil
	}
	if rej := d.s.MayOwn(s.Relation); rej != nil {
		return rej
	}
	if rej := dml.CheckNotLoading(d.s, s.Relation); rej != nil {
		return rej
	}
	d.keepBacklogRetention(s.Relation)
	changed := d.s.Define().Alter(s.Relation)
	for _, r := range changed {
		d.s.Defined(r)
	}
	d.addStep(func(b Block) {
		for _, r := range changed {
			b.Redefine(r)
		}
	})
	return nil
}

// grant grants or revokes privileges on relations, and opens the producers that it names.
func (d *Runner) grant(all *sql.Grant) *tx.Reject {
	if all.Relation == 0 {
		for _, s := range all.Also {
			if rej := d.checkRevokedRoles(s.Role); rej != nil {
				return rej
			}
		}
		return nil
	}
	d.s.Budget.Take(int64(len(all.Also)))
	closings := d.s.X.ClosingLimit()
	for _, s := range append([]*sql.Grant{all}, all.Also...) {
		if f := d.s.Catalog().FunctionByID(s.Relation); f != nil {
			if rej := d.grantExecute(s, f); rej != nil {
				return rej
			}
			continue
		}
		def := d.s.Catalog().ByID(s.Relation)
		if def == nil {
			return unknown(s.Relation)
		}
		if rej := d.s.MayOwn(def); rej != nil {
			return rej
		}
		if s.Revoke && s.Role != "" {
			if rej := d.checkRevokedRoles(s.Role); rej != nil {
				return rej
			}
		}
		opened, notice, rej := d.s.Members().Grant(s, def)
		if rej != nil {
			return rej
		}
		if rej := d.grantColumns(s, def); rej != nil {
			return rej
		}
		d.s.Budget.Charge(int64(replicated.ProducerWork*len(opened)*len(def.Watermarks)), 0)
		if slices.Contains(s.Privileges, sql.PrivSelect) {
			d.Regranted = append(d.Regranted, def.ID)
		}
		if notice != nil {
			d.Notices = append(d.Notices, *notice)
		}
		d.warnOfIdleGrant(s, def)
		revoked, limit := d.s.Members().RevokedWriters(s, def), closings
		closings -= d.chargeClosing(def, revoked, limit)
		d.addStep(func(b Block) {
			b.Granted(def.ID, s.Role, opened)
			if len(revoked) > 0 {
				b.Revoked(def.ID, revoked, limit)
			}
		})
	}
	return nil
}

// chargeClosing pays for closing up to limit producers of roles, and returns their number. Those
// that the transaction itself opens are not counted, but have been paid for.
func (d *Runner) chargeClosing(def *catalog.Relation, roles []string, limit int) int {
	if d.s.X.Rules.Has(legacy.ProducersCloseAtOnce) {
		return 0
	}
	n := d.s.X.CountProducers(def.ID, roles, limit+1)
	if n > limit {
		n = limit
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000", Message: txt.Sprintf("some producers of stream %q stay open, because "+
				"a statement can close only %d (block_work / 256)", def.Name, d.s.X.ClosingLimit()),
			Hint: "They cannot append, but hold back the watermark until they are idle. " +
				"Repeat the statement to close more.",
		})
	}
	d.s.Budget.Charge(int64(replicated.ProducerWork*n), 0)
	return n
}

// warnOfIdleGrant warns of privileges on a stream that allow nothing. GRANT ALL gets no warning.
func (d *Runner) warnOfIdleGrant(s *sql.Grant, def *catalog.Relation) {
	has := func(p sql.Privilege) bool { return slices.Contains(s.Privileges, p) }
	all := has(sql.PrivSelect) && has(sql.PrivInsert) && has(sql.PrivUpdate) && has(sql.PrivDelete)
	if def.Kind != catalog.Stream || s.Revoke || all {
		return
	}
	warn := func(privilege, hint string) {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01007", Hint: hint,
			Message: "the privilege " + privilege + " has no effect on stream " + txt.Quote(def.Name),
		})
	}
	if has(sql.PrivUpdate) {
		warn("UPDATE", "The rows of a stream do not change.")
	}
	switch {
	case !has(sql.PrivDelete):
	case !def.Corrected():
		warn("DELETE", "Only a stream created WITH (corrections = true) can retract rows.")
	case d.s.X.Rules.Has(legacy.StreamIgnoresDeleteGrant):
		warn("DELETE", "It takes effect with protocol version 4.")
	}
}

// checkRevokedRoles rejects a REVOKE from a role that does not exist.
func (d *Runner) checkRevokedRoles(roles ...string) *tx.Reject {
	for _, role := range roles {
		if role == "" { // PUBLIC
			continue
		}
		rej := d.s.Members().CheckRole(role)
		if rej == nil {
			continue
		}
		if !d.s.X.Rules.Has(legacy.RevokeIgnoresUnknownRole) {
			return rej
		}
		d.Notices = append(d.Notices, tx.Notice{SQLState: "01006", Message: rej.Message})
	}
	return nil
}
