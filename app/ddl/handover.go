package ddl

import (
	"crypto/sha256"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// The former owner of what a collective takes over could have arranged anything, unseen by those
// who approve. Privileges to write, and producers, end with OWNER TO, so that the script can grant
// them again. The rest is settled at its end, since it may go on to take over the dependents too.

// Handover is the statement that ends a script in which collectives have taken something over.
type Handover struct {
	sql.Drop
	// Readers has a digest for each privilege to read that the relations had in the script's trial.
	// Only those stay. It is nil for the trial itself, which sets it, and for one on version 4.
	Readers []byte

	objects []catalog.Object
	schemas []*catalog.Schema
}

// Handovers returns the statement that ends a script, or nil if it needs none. before is the
// catalog with which it began.
func Handovers(s *writeset.State, before *catalog.Catalog) *Handover {
	h, c, cat := &Handover{}, s.Members().Joint(), s.Catalog()
	for _, id := range cat.Changed(before) {
		was, now := before.Object(id), cat.Object(id)
		if was.Exists() && was.Owner() != now.Owner() && c.Collective(now.Owner()) {
			h.objects = append(h.objects, now)
		}
	}
	for _, now := range cat.Schemas() {
		was := before.SchemaByID(now.ID)
		if was != nil && was.Owner != now.Owner && c.Collective(now.Owner) {
			h.schemas = append(h.schemas, now)
		}
	}
	if h.objects == nil && h.schemas == nil {
		return nil
	}
	return h
}

func (d *Runner) settleHandover(h *Handover) *tx.Reject {
	c := d.s.Members().Joint()
	for _, schema := range h.schemas {
		if rej := d.checkOnlyAgreedIn(c, schema); rej != nil {
			return rej
		}
	}
	var holders map[uint32]catalog.Object
	if slices.ContainsFunc(h.objects, joint.Embeddable) {
		holders = c.Graph(d.before).Holders()
	}
	d.settleReaders(h)
	for _, o := range h.objects {
		if holder := holders[o.ID()]; holder.Exists() && joint.Embeddable(o) && o.Owner() != c.Network {
			rej := tx.RejectSQL("2BP01", txt.Sprintf("%q cannot take over %s, because %s uses it",
				o.Owner(), joint.Describe(d.before, o), joint.Describe(d.before, holder)))
			rej.Hint = "Hand that over too, or create a joint copy. A type needs no handover."
			return rej
		}
	}
	tables := Unlinked(c, d.before)
	for _, t := range tables {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000", Hint: joint.HintNoForeignKey,
			Message: joint.Describe(d.before, catalog.Object{Relation: t}) +
				" loses its foreign keys to joint tables",
		})
	}
	d.rewrite(tables, nil)
	return nil
}

// settleReaders revokes the privileges to read that have been granted since the proposal.
func (d *Runner) settleReaders(h *Handover) {
	grants, agreed, found := d.s.System(units.KindAuth), map[string]bool{}, []byte{}
	for digest := range slices.Chunk(h.Readers, sha256.Size) {
		agreed[string(digest)] = true
	}
	for _, o := range h.objects {
		var late []string
		err := auth.EachReader(grants, o.ID(), func(role string, privilege []byte) {
			digest := sha256.Sum256(privilege)
			if found = append(found, digest[:]...); h.Readers != nil && !agreed[string(digest[:])] {
				late = append(late, role)
			}
		})
		for _, role := range mustRead(late, err) {
			mustRead(role, auth.RevokeGrant(grants, o.ID(), role, auth.Select))
		}
		d.warnOfRevoked(late, "read "+joint.Describe(d.before, o)) // OWNER TO has its views checked
	}
	h.Readers = found
}

// checkOnlyAgreedIn rejects a collective's schema with an object of an organisation, which could
// give that any name, and so capture those of later scripts.
func (d *Runner) checkOnlyAgreedIn(c joint.Context, schema *catalog.Schema) *tx.Reject {
	d.s.ChargeCatalog(1)
	for _, id := range d.before.Changed(catalog.New()) {
		if o := d.before.Object(id); o.Named().Schema == schema.ID && !c.Collective(o.Owner()) {
			rej := tx.RejectSQL("42P17", txt.Sprintf("%q cannot take over a schema with %s, which %q "+
				"alone controls", schema.Owner, joint.Describe(d.before, o), o.Owner()))
			rej.Hint = "Hand that over in the same script, or move it with ALTER ... SET SCHEMA."
			return rej
		}
	}
	return nil
}

// resetSchemaGrants revokes CREATE on a schema that a script gives to a collective, and gives
// USAGE back to the members.
func (d *Runner) resetSchemaGrants(id uint32, owner string) {
	if d.s.X.Rules.Has(legacy.HandoverKeepsArrangements) || d.s.Member.Parties == nil ||
		d.s.Catalog().SchemaByID(id).Owner == owner || !d.s.Members().Joint().Collective(owner) {
		return
	}
	grants := d.s.System(units.KindAuth)
	d.warnOfRevoked(mustRead(auth.RevokeFromOthers(grants, id, owner, auth.SchemaCreate)),
		"create objects in schema "+txt.Quote(d.s.Catalog().SchemaName(id)))
	if j := mustRead(auth.LoadJoint(grants, owner)); j != nil && d.restricted(id) {
		for _, member := range j.Members {
			mustRead(auth.AddGrant(grants, id, member, auth.SchemaUsage, nil, d.s.X.TxLimits()))
		}
	}
}

// closeProducers closes the producers of a stream whose writers have all lost INSERT.
func (d *Runner) closeProducers(def *catalog.Relation) {
	if d.s.X.Rules.Has(legacy.HandoverKeepsArrangements) || def.Kind != catalog.Stream {
		return
	}
	fromPublic := &sql.Grant{Revoke: true, Privileges: []sql.Privilege{sql.PrivInsert}}
	roles, limit := d.s.Members().RevokedWriters(fromPublic, def), d.s.X.ClosingLimit()
	d.chargeClosing(def, roles, limit)
	d.addStep(func(b Block) { b.Revoked(def.ID, roles, limit) })
}
