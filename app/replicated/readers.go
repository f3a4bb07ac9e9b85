package replicated

import (
	"weir/app/entries"
	"weir/app/units"
	"weir/stream/plan"
)

// MayRead refuses a role that may not read what a plan over this state reads; "" is nobody, who
// reads what everybody does. The newest state has the rights, since one that was taken back opens
// no past; of a relation that is gone they are those of this state.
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

func (s *Snapshot) readers() *entries.Readers {
	return &entries.Readers{Catalog: s.Catalog, Grants: s.Reader(units.KindAuth)}
}
