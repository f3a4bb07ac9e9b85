package ranges

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/ledger"
	"weir/ledger/proof"
	"weir/stream/catalog"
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
	units.KindRetention:  (*check).public,
	units.KindLinks:      (*check).public, // not the units of relations, which have their keys
	units.KindBlobs:      (*check).public,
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
		if err := c.MayRead(c.r, c.q.Height, c.q.Logs[i].Stream); err != nil {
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

func (c *check) lanes(t *ranges.Tree) error { return cmp.Or(c.public(t), c.MayReadLanes(c.r)) }

func (c *check) blinded(t *ranges.Tree) error { return c.mayReadBlinded(c.r, c.q, t) }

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
	return cmp.Or(c.public(t), c.MayRead(c.r, c.q.Height, id))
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
		if def != nil && def.Kind == catalog.View {
			if err := c.formerView(def, t); err != nil {
				return err
			}
		}
	}
	if def == nil { // dropped since that height
		return errGone
	}
	if def.Kind == catalog.Successor { // its readers are not known until it replaces its view
		return c.private(t)
	}
	if err := c.App.Snapshot().KeyErasedAfter(def, c.q.Height); err != nil {
		return &api.Error{Status: http.StatusNotFound, SQLState: "55000", Message: err.Error()}
	}
	return c.MayRead(c.r, c.q.Height, def.ID)
}

// formerView checks a request for the rows of a view's earlier query. That may have read other
// relations, so each height needs its own check.
func (c *check) formerView(def *catalog.Relation, t *ranges.Tree) error {
	if c.q.Further > 0 {
		return errGone
	}
	if t.Known != nil {
		if err := c.MayReadPast(c.r, t.Known.Height, def.ID); err != nil {
			return err
		}
	}
	return c.MayReadPast(c.r, c.q.Height, def.ID)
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

// streamOf returns the stream whose producers a range covers. ok is false if it covers more than
// one stream.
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

// asksForDropped reports whether a request refers to a stream that no longer exists. The privileges
// on such a stream are those of each height read, so one check does not cover further heights.
func asksForDropped(q *ranges.Request, cat *catalog.Catalog) bool {
	return slices.ContainsFunc(q.Logs, func(l ranges.Log) bool { return cat.ByID(l.Stream) == nil }) ||
		slices.ContainsFunc(q.Trees, func(t ranges.Tree) bool {
			id, _ := streamOf(&t)
			return t.Unit.Kind() == units.KindProducers && cat.ByID(id) == nil
		})
}
