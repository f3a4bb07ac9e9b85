package writeset

import (
	"cmp"

	"weir/app/link"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// linkCheckWork is the price of reading a link and its server.
const linkCheckWork = 4

// refuseStaleLink rejects a read of a relation that depends on a stale link.
func (s *State) refuseStaleLink(id uint32) *tx.Reject {
	def, st := s.Catalog().ByID(id), s.X.Status[id]
	switch {
	case def == nil || def.Kind == catalog.Errors || s.X.Rules.Has(legacy.StaleLinksAreRead):
		return nil
	case st != nil && st.Links != "":
		return cmp.Or(s.checkLinks(def), sysunits.StaleLink(def, st.Imports().Stale))
	case def.Linked() && def.MaxLag() > 0: // its status follows at the end of the block
		return sysunits.StaleLink(def, "it has imported nothing yet")
	}
	return nil
}

// checkLinks examines the links below a relation as they are now. Its status is that of the last
// block, which may be from before an outage, or before an import that has begun to copy a table.
func (s *State) checkLinks(def *catalog.Relation) (rej *tx.Reject) {
	if s.session {
		return nil
	}
	r, cat, seen := s.System(units.KindLinks), s.Catalog(), map[uint32]bool{}
	links := link.Below(r, cat, def.ID, seen)
	s.Budget.Take(int64(len(seen) + linkCheckWork*len(links)))
	for _, l := range links {
		if target := cat.ByID(l.Relation); s.Irrevocable && l.Unmonitored(r, target) {
			return unmonitored(target)
		} else if rej == nil {
			rej = sysunits.StaleLink(def, l.Imports(r, cat, s.X.Rules, s.Now).Stale)
		}
	}
	return rej
}

func unmonitored(target *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("0A000", txt.Sprintf("a closing, scheduled script or attested answer cannot "+
		"read %q, which is linked to a database without max_lag", target.Name))
	rej.Hint = "Nothing would show that the relation lacks changes while its owner's nodes are " +
		"down. Its owner can bound that, as with ALTER TABLE ... SET (max_lag = '1 minute')."
	return rej
}
