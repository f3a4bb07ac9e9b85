package sysunits

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// Closing is what the upgrade that ends legacy.NewObjectsArePublic does to one object whose owner
// has not named its readers.
type Closing struct {
	ID uint32
	// Grantees are the owners of its dependents, which keep their access. They are in ascending order.
	Grantees []string
	// Members is set unless auth.ShareWithMembers would give it to a role that cannot read it yet.
	Members bool
}

// Closer plans that upgrade. It looks at each dependency at most once for each role.
type Closer struct {
	readers  Readers
	reads    map[plan.Reading]bool      // results of allows
	followed map[plan.Reading]bool      // arguments of keepInputs
	grantees map[uint32]map[string]bool // has an entry for each object to close
}

// NewCloser returns a Closer for a state from before the upgrade.
func NewCloser(cat *catalog.Catalog, grants auth.Reader) *Closer {
	return &Closer{
		readers: Readers{Catalog: cat, Grants: grants, ImpliedLate: true},
		reads:   map[plan.Reading]bool{}, followed: map[plan.Reading]bool{},
		grantees: map[uint32]map[string]bool{},
	}
}

// Plan returns the closings: those of relations and sequences, and then those of models.
func (c *Closer) Plan() (out []Closing) {
	cat, grants := c.readers.Catalog, c.readers.Grants
	for _, r := range cat.All() {
		if r.Of == 0 && r.Kind != catalog.Enum && !r.System() && !auth.NamesReaders(grants, r.ID) {
			out = append(out, Closing{ID: r.ID})
		}
	}
	for _, f := range cat.Functions("") {
		if f.IsModel() {
			out = append(out, Closing{ID: f.ID})
		}
	}
	for _, one := range out {
		c.grantees[one.ID] = map[string]bool{}
	}
	c.keepDependents()
	for i, one := range out {
		out[i].Grantees = slices.Sorted(maps.Keys(c.grantees[one.ID]))
		joint, _ := auth.LoadJoint(grants, cat.Object(one.ID).Owner())
		out[i].Members = joint == nil ||
			!slices.ContainsFunc(joint.Members, func(m string) bool { return !c.Reads(m, one.ID) })
	}
	return out
}

// keepDependents notes what the owners of views, policies and functions have to keep.
func (c *Closer) keepDependents() {
	cat := c.readers.Catalog
	for _, r := range slices.Concat(cat.All(), cat.Successors()) {
		ids := r.PolicyUses()
		if r.Kind == catalog.View || r.Kind == catalog.PlainView || r.Kind == catalog.Successor {
			bindings, _ := r.Options.Bindings()
			for _, b := range bindings {
				if b.Class == catalog.ClassFunction {
					ids = append(ids, b.ID)
				}
			}
			ids = append(ids, c.readers.named(r)...)
		}
		c.keep(r.Owner, ids...)
	}
	for _, f := range cat.Functions("") {
		c.keep(f.Owner, catalog.Object{Function: f}.Reads()...)
	}
}

// keep grants role those of the objects that it can read now, and could not afterwards.
func (c *Closer) keep(role string, ids ...uint32) {
	cat := c.readers.Catalog
	for _, id := range ids {
		r := cat.ByID(id)
		if r != nil && r.Of != 0 {
			if id = r.Of; r.Kind == catalog.Errors { // it needs the inputs of its view too
				c.keepInputs(role, r)
			}
		}
		kept, closes := c.grantees[id]
		if !closes || kept[role] || r != nil && r.Sequence != nil { // nextval needs no SELECT
			continue
		}
		owns, _ := auth.ReadsAsOwner(c.readers.Grants, cat.Object(id).Owner(), role)
		if !owns && c.Reads(role, id) {
			kept[role] = true
		}
	}
}

// keepInputs is keep for the inputs of the view whose errors a role reads.
func (c *Closer) keepInputs(role string, errors *catalog.Relation) {
	if read := (plan.Reading{Relation: errors.ID, By: role}); !c.followed[read] {
		c.followed[read] = true
		c.keep(role, c.readers.Catalog.ByID(errors.Of).Inputs...)
	}
}

// Reads reports whether a role can read an object before the upgrade, under its policies.
func (c *Closer) Reads(role string, id uint32) bool {
	read := c.readers.UnderPolicies(id, role)
	read.By = role
	return c.allows(read)
}

// allows is like Readers.Check, but also remembers each refusal on the way.
func (c *Closer) allows(read plan.Reading) bool {
	if known, ok := c.reads[read]; ok {
		return known
	}
	c.reads[read] = true // definitions of protocol version 2 can form a cycle
	denied, also, err := c.readers.needs(read)
	may := denied == nil && err == nil &&
		!slices.ContainsFunc(also, func(next plan.Reading) bool { return !c.allows(next) })
	c.reads[read] = may
	return may
}
