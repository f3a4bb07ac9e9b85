package replicated

import (
	"weir/app/entries"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// MayRead returns an error unless role may read all relations that p reads in s. The empty role is
// anonymous and can read only public relations. Privileges are taken from newest, so that a revoked
// privilege does not give access to past states. For a relation that has been dropped, they are
// taken from s.
func (s *Snapshot) MayRead(newest *Snapshot, role string, p plan.Node) error {
	if !newest.rules.ReadRights {
		return nil
	}
	r := newest.readers()
	if s != newest {
		r.Past = s.readers()
	}
	return r.Check(role, plan.Readings(p))
}

// Revoked reports whether the privileges and policies of s allow a reading, and those of newest
// do not.
func (s *Snapshot) Revoked(newest *Snapshot, role string, read plan.Reading) bool {
	if s == newest || s.Catalog.ByID(read.Relation) == nil {
		return false
	}
	r, list := newest.readers(), []plan.Reading{read}
	r.Past = s.readers()
	return r.Check(role, list) != nil && s.readers().Check(role, list) == nil
}

// Restricting is entries.Readers.Restricting for the same states as in MayRead.
func (s *Snapshot) Restricting(newest *Snapshot, relation uint32, role string) *catalog.Relation {
	if newest.Catalog.ByID(relation) == nil {
		newest = s
	}
	return newest.readers().Restricting(relation, role)
}

func (s *Snapshot) readers() *entries.Readers {
	return &entries.Readers{Catalog: s.Catalog, Grants: s.Reader(units.KindAuth)}
}
