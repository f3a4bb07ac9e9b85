package writeset

import (
	"weir/app/registry"
	"weir/app/units"
)

// Signers returns who signs for a database of this network, or nil if none has that name. In a
// private database only a block can tell, so known is false in its sessions.
func (s *State) Signers(database string) (_ *registry.Signers, known bool) {
	own := registry.Registry{Overlay: s.System(units.KindAuth)}
	switch {
	case own.OwnName() == "":
		return registry.AsOf{Registry: own, Height: s.Height}.Signers(database), true
	case s.Registry == nil:
		return nil, false
	}
	return s.Registry.Signers(database), true
}
