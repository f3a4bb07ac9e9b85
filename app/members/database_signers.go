package members

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/registry"
	"weir/ledger/comet"
)

// recordValidators keeps the signers of the shared database in the registry, where private
// databases find them for their links. A recovery changes them together with the chain id.
func (s *State) recordValidators() {
	r, now := s.registry(), registry.Signers{ChainID: s.Domain().ChainID}
	last := registry.AsOf{Registry: r, Height: s.Height}.Signers(registry.SharedName)
	if last != nil && last.ChainID == now.ChainID && s.Attendance.Changed != s.Height {
		return
	}
	for _, v := range s.present() {
		now.Set = append(now.Set, comet.Validator{Key: v.Key, Power: v.Power})
	}
	slices.SortFunc(now.Set, func(a, b comet.Validator) int {
		x, y := a.Address(), b.Address()
		return cmp.Or(cmp.Compare(b.Power, a.Power), bytes.Compare(x[:], y[:]))
	})
	r.PutSigners(registry.SharedName, s.Height, now)
}
