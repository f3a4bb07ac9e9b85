package replicated

import (
	"slices"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/state"
)

// MayRead returns an error unless role may read all relations that p reads in s. The empty role is
// anonymous and can read only public relations. The privileges of both s and newest apply, so that
// neither a revoked privilege nor a later grant gives access to past states. For a relation that
// has been dropped, the last state that had it takes the place of newest.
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

// Restricting is sysunits.Readers.Restricting for the same states as in MayRead.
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
func (s *Snapshot) readersIn(newest *Snapshot) *sysunits.Readers {
	r := newest.readers()
	if s == newest {
		return r
	}
	r.Past = s.readers()
	r.Retained = func(relation uint32) bool { return s.retainedIn(newest, relation) }
	r.Last = func(relation uint32) (*sysunits.Readers, error) {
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

// retainedIn reports whether a relation is a stream of which newest has all rows and columns that s
// has. Erased rows do not count, because no state serves them.
func (s *Snapshot) retainedIn(newest *Snapshot, relation uint32) bool {
	was, is := s.Catalog.ByID(relation), newest.Catalog.ByID(relation)
	if was == nil || is == nil || was.Kind != catalog.Stream || was.Corrected() || is.Corrected() {
		return false
	}
	shown := is.ShownColumns()
	for _, i := range was.ShownColumns() {
		if !slices.Contains(shown, i) || was.Columns[i].Type != is.Columns[i].Type {
			return false
		}
	}
	then, now := s.Version.Log(units.Log(relation)), newest.Version.Log(units.Log(relation))
	return then == nil || now != nil && then.Kept().Offset == now.Kept().Offset
}

// PastPrivileges returns the state of an earlier version with the catalog cat. It is much cheaper
// than a whole snapshot, but serves only MayRead and Restricting.
func (s *Snapshot) PastPrivileges(v *ledger.Version, cat *catalog.Catalog) *Snapshot {
	return &Snapshot{Version: v, Catalog: cat, rules: s.rules, lastState: s.lastState}
}

// MissingPrivilege says which input the owner of a suspended view may not read, and who can change
// that. It returns "" for any other view.
func (s *Snapshot) MissingPrivilege(view *catalog.Relation) string {
	if st, _ := s.Status(view.ID); st.Reason != ReasonRevoked {
		return ""
	}
	rej := tx.AsReject(s.readers().CheckOwner(view))
	if rej == nil {
		return ""
	}
	return txt.Sprintf("role %q cannot read an input: %s. %s", view.Owner, rej.Message, rej.Hint)
}

func (s *Snapshot) readers() *sysunits.Readers {
	return &sysunits.Readers{Catalog: s.Catalog, Grants: s.AuthReader()}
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
