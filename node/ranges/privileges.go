package ranges

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"

	"weir/app/auth"
	"weir/app/blind"
	"weir/app/lane"
	"weir/app/replicated"
	"weir/app/sysunits"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger"
	"weir/ledger/proof"
	"weir/node/authn"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// unitRule checks that the caller may request a range of a unit.
type unitRule func(c *check, t *ranges.Tree) error

// unitRules says who may read each kind of unit. Nobody may read a kind that is not listed.
var unitRules = map[byte]unitRule{
	units.KindMeta:       (*check).public, // see keyRules
	units.KindAuth:       (*check).public,
	units.KindLanes:      (*check).lanes,
	units.KindCatalog:    (*check).public, // see keyRules
	units.KindProducers:  (*check).watermarks,
	units.KindRetention:  (*check).retention,
	units.KindLinks:      (*check).public, // not the units of relations, which have their keys
	units.KindBlobs:      (*check).blobs,
	units.KindTraining:   (*check).private,
	units.KindSecrets:    (*check).private,
	units.KindRows:       (*check).rows,
	units.KindIndex:      (*check).rows,
	units.KindConstraint: (*check).rows,
	units.KindBlinded:    (*check).blinded,
	units.KindLog:        (*check).root,
	units.KindOperator:   (*check).private,
}

// check is the check of one request's privileges.
type check struct {
	*Server
	r   *http.Request
	q   *ranges.Request
	cat *catalog.Catalog // the newest
	v   *ledger.Version  // at the requested height
}

// mayRead checks the caller's privileges on every unit and stream of a request.
func (c *check) mayRead() error {
	for i := range c.q.Trees {
		t := &c.q.Trees[i]
		rule := unitRules[t.Unit.Kind()]
		if rule == nil {
			rule = (*check).private
		}
		if err := rule(c, t); err != nil {
			return err
		}
	}
	for i := range c.q.Logs {
		if err := c.MayRead(c.r, c.v, c.q.Logs[i].Stream); err != nil {
			return err
		}
	}
	return nil
}

// private is the rule for units that only validators read.
func (c *check) private(t *ranges.Tree) error {
	return badRequest(fmt.Sprintf("the unit %x cannot be requested", t.Unit[:]))
}

// public is the rule for the system units that any client may read.
func (c *check) public(t *ranges.Tree) error {
	if t.Unit != units.System(t.Unit.Kind()) {
		return c.private(t)
	}
	return nil
}

// root is the rule for a log among the trees, of which the prover serves only the root.
func (c *check) root(*ranges.Tree) error { return nil }

// lanes is the rule for the records of transactions, which count and hash the rows of each lane. A
// light node that writes looks up single keys. Their neighbours' hashes could confirm a guess of a
// blinded row.
func (c *check) lanes(t *ranges.Tree) error {
	if c.SeesBlocks(c.r) {
		return c.public(t)
	}
	hidden := func(def *catalog.Relation) bool { return c.MayRead(c.r, nil, def.ID) != nil }
	if role := c.Producer(c.r); role != "" && lane.MayBeOf(t.Lo, role) &&
		bytes.Equal(t.Hi, append(slices.Clip(t.Lo), 0)) &&
		!slices.ContainsFunc(blind.Relations(c.cat), hidden) {
		return c.public(t)
	}
	return &api.Error{
		Status: http.StatusForbidden, SQLState: "42501",
		Message: "permission denied for the records of transactions",
		Hint: "Only organisations and the role that signs can read them. That role needs SELECT on " +
			"all rows of blinded relations, which their owners can grant.",
	}
}

// at returns the check of another request, for the version v.
func (c *check) at(q *ranges.Request, v *ledger.Version) *check {
	return &check{Server: c.Server, r: c.r, q: q, cat: c.cat, v: v}
}

// unchanged reports whether a unit is the same in the newest state, where its relation still has
// it. Then the newest privileges suffice, so that a light node can read right after a GRANT.
func (c *check) unchanged(u proof.Unit) bool {
	now := c.App.Snapshot()
	was, _ := c.v.Root(u)
	is, _ := now.Version.Root(u)
	return was == is && relationOf(now.Catalog, u) != nil
}

// mayReadRows checks that the caller may read all rows of a relation in one of its units.
func (c *check) mayReadRows(def *catalog.Relation, u proof.Unit) error {
	if c.unchanged(u) {
		return c.MayRead(c.r, nil, def.ID)
	}
	return c.MayRead(c.r, c.v, def.ID)
}

// blobs is the rule for the blobs unit. A module is public like any function, but a model is not.
func (c *check) blobs(t *ranges.Tree) error {
	if c.App.Snapshot().Rules().Has(legacy.NewObjectsArePublic) {
		return c.public(t)
	}
	h, ok := sysunits.BlobOfRange(t.Lo, t.Hi)
	if !ok {
		return badRequest("models and modules must be requested one at a time")
	}
	for _, f := range c.cat.Functions("") {
		if m := f.Module(); m != nil && m.Hash == h {
			return c.public(t)
		}
	}
	for _, f := range c.cat.ModelsOf(h) {
		if c.MayRead(c.r, nil, f.ID) == nil {
			return c.public(t)
		}
	}
	uploads, err := sysunits.ReadUploads(c.v.Reader(units.System(units.KindCatalog)))
	if err != nil {
		return err
	}
	for _, u := range uploads {
		own, _ := auth.ReadsAsOwner(c.App.Snapshot().AuthReader(), u.Role, authn.Role(c.r.Context()))
		if own && u.Hash == h && u.Complete() {
			return c.public(t)
		}
	}
	return &api.Error{
		Status: http.StatusForbidden, SQLState: "42501",
		Message: fmt.Sprintf("permission denied for blob %s", h),
	}
}

// watermarks is the rule for the producers unit. Watermarks are values of a relation's rows.
func (c *check) watermarks(t *ranges.Tree) error {
	id, ok := streamOf(t)
	if !ok {
		return badRequest("watermarks must be requested for one stream at a time")
	}
	// No privileges protect what a dropped stream has left behind.
	roles := replicated.NewOverlay(c.v.Reader(units.System(units.KindAuth)))
	if c.cat.ByID(id) == nil && roles.Get(auth.CleanProducers.Key(auth.RelationSubject(id))) != nil {
		return errGone
	}
	return cmp.Or(c.public(t), c.MayRead(c.r, c.v, id))
}

// retention is the rule for the retention unit, whose segments tell the size of a stream. The
// export of a view must learn of erasures from the streams below it.
func (c *check) retention(t *ranges.Tree) error {
	id, ok := streamOf(t)
	switch {
	case !ok && c.App.Snapshot().Rules().Has(legacy.NewObjectsArePublic):
		return c.public(t) // the light nodes of release 0.3 fetch the whole unit
	case !ok:
		return badRequest("retention must be requested for one stream at a time")
	}
	if bytes.Compare(t.Lo, units.ErasureKey(id, 0)) >= 0 &&
		slices.ContainsFunc(c.cat.Dependents(id), func(def *catalog.Relation) bool {
			return def.Stored() && c.readsAll(def.ID)
		}) {
		return c.public(t)
	}
	return cmp.Or(c.public(t), c.MayRead(c.r, c.v, id))
}

var errGone = &api.Error{
	Status: http.StatusNotFound, SQLState: "42P01",
	Message: "these rows are gone: the relation was dropped or recreated",
}

// rows is the rule for the units that a relation's definition names. They need SELECT on all rows.
func (c *check) rows(t *ranges.Tree) error {
	def := relationOf(c.cat, t.Unit)
	if def == nil {
		def = c.formerRelation(c.cat, t.Unit, c.q.Height)
		if def != nil && def.Kind == catalog.View && c.q.Further > 0 { // its query has been replaced
			return errGone
		}
	}
	if def == nil { // dropped since that height
		return errGone
	}
	if def.Kind == catalog.Successor { // its readers are not known until it replaces its view
		return c.private(t)
	}
	if def.Name == sysunits.PositionsTable && c.ownPositions(def, t) {
		return nil
	}
	return cmp.Or(c.mayReadRows(def, t.Unit), c.checkRemoved(def))
}

// ownPositions reports whether a producer asks only for its own positions, in order to resume.
func (c *check) ownPositions(def *catalog.Relation, t *ranges.Tree) bool {
	role := c.Producer(c.r)
	return role != "" &&
		bytes.Equal(blind.GroupOfRange(def, t.Lo, t.Hi), blind.Group(value.NewText(role)))
}

// formerRelation returns the table or view that had a unit at a height, before TRUNCATE, a load or
// a new query moved it to new storage. It returns nil if that relation no longer exists.
func (s *Server) formerRelation(
	cat *catalog.Catalog, u proof.Unit, height int64,
) *catalog.Relation {
	then, err := s.App.SnapshotAt(height)
	if err != nil {
		return nil
	}
	def := relationOf(then.Catalog, u)
	if def != nil && (def.Kind == catalog.Table || def.Kind == catalog.View) {
		return cat.ByID(def.ID)
	}
	return nil
}

// streamOf returns the stream whose keys a range covers. ok is false if it covers more than one
// stream.
func streamOf(t *ranges.Tree) (id uint32, ok bool) {
	prefix := len(units.RelationPrefix(0))
	if len(t.Lo) < prefix {
		return 0, false
	}
	id = binary.BigEndian.Uint32(t.Lo[prefix-4:])
	return id, bytes.HasPrefix(t.Lo, units.RelationPrefix(id)) &&
		bytes.Compare(t.Hi, units.RelationPrefix(id+1)) <= 0
}

// relationOf returns the relation whose definition names a unit, or nil. Other units with its
// storage id, such as the change logs of a load that it has adopted, hold rows of other tables.
func relationOf(cat *catalog.Catalog, u proof.Unit) *catalog.Relation {
	if u.Kind() == units.KindIndex {
		if x := cat.IndexByID(uint32(u.ID())); x != nil && units.Index(x.ID) == u {
			return cat.ByID(x.Of)
		}
		return nil
	}
	for _, def := range cat.All() {
		if def.Stored() && def.StorageID() == u.ID() && slices.Contains(unitsOf(def), u) {
			return def
		}
	}
	return nil
}

// unitsOf returns the units of a stored relation that have its storage id.
func unitsOf(def *catalog.Relation) []proof.Unit {
	out := []proof.Unit{units.RowsOf(def), units.Blinded(def)}
	for i := range def.Uniques {
		out = append(out, units.Constraint(def, def.Uniques[i].ID))
	}
	for i := range def.References {
		out = append(out, units.Constraint(def, def.References[i].ID))
	}
	return out
}
