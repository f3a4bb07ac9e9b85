package replicated

import (
	"weir/app/auth"
	"weir/app/entries"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/state"
)

// MayRead returns an error unless role may read all relations that p reads in s. The empty role is
// anonymous and can read only public relations. Privileges are taken from newest, so that a revoked
// privilege does not give access to past states. For a relation that has been dropped, they are
// taken from the last state that had it.
func (s *Snapshot) MayRead(newest *Snapshot, role string, p plan.Node) error {
	if !newest.rules.Supports(feature.ReadRights) {
		return nil
	}
	return s.readersIn(newest).Check(role, plan.Readings(p))
}

// Revoked reports whether the privileges and policies of s allow a reading, and those of newest
// do not.
func (s *Snapshot) Revoked(newest *Snapshot, role string, read plan.Reading) bool {
	if s == newest || s.Catalog.ByID(read.Relation) == nil {
		return false
	}
	list := []plan.Reading{read}
	return s.readersIn(newest).Check(role, list) != nil && s.readers().Check(role, list) == nil
}

// Restricting is entries.Readers.Restricting for the same states as in MayRead.
func (s *Snapshot) Restricting(newest *Snapshot, relation uint32, role string) *catalog.Relation {
	return s.readersIn(newest).Restricting(relation, role)
}

// LastState returns the last state that had a relation. It exists at the height from, and has been
// dropped since.
type LastState func(relation uint32, from int64) (*Snapshot, error)

// UseLastState gives the snapshot access to the privileges of relations that are dropped later. It
// must be called before the snapshot is shared.
func (s *Snapshot) UseLastState(f LastState) { s.lastState = f }

// readersIn returns the checker that applies the privileges of newest to the rows of s.
func (s *Snapshot) readersIn(newest *Snapshot) *entries.Readers {
	r := newest.readers()
	if s == newest {
		return r
	}
	r.Past = s.readers()
	r.Last = func(relation uint32) (*entries.Readers, error) {
		last, err := s.lastState(relation, s.Height())
		if err != nil {
			return nil, err
		}
		out := s.readersIn(last) // its grants can no longer be revoked, but memberships can
		out.Grants = auth.WithGroupsOf(out.Grants, r.Grants)
		return out, nil
	}
	return r
}

func (s *Snapshot) readers() *entries.Readers {
	return &entries.Readers{Catalog: s.Catalog, Grants: s.AuthReader()}
}

// AuthReader returns a reader for roles and privileges. Every statement needs one, and it is much
// smaller than the Overlay of Reader.
func (s *Snapshot) AuthReader() auth.Reader {
	return prober{s.Version.Reader(units.System(units.KindAuth))}
}

type prober struct{ unit state.Reader }

// Probe implements auth.Reader.
func (p prober) Probe(key []byte) (value []byte, found bool, err error) {
	var out []byte
	p.unit.ProbeSorted([][]byte{key}, func(_ int, v []byte) { out = v })
	return out, out != nil, nil
}
