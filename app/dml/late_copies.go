package dml

import (
	"weir/app/replicated"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/index"
	"weir/stream/value"
)

// lateCopy charges for the pages that a row changes in a tree that is updated only at the end of
// the block: a blinded tree, or an index that is being backfilled.
type lateCopy func(key []byte, vals []value.Datum)

func lateCopies(s *writeset.State, def *catalog.Relation) (out []lateCopy) {
	if _, light := s.Base.(writeset.Remote); light || s.X.Rules.Has(legacy.UnmeteredPages) {
		return nil
	}
	for _, x := range s.PartlyFilledIndexes(def.ID) {
		out = append(out, func(key []byte, vals []value.Datum) {
			s.Entries(x.ID).ChargePages(index.AppendKeyDatums(nil, x, vals, key))
		})
	}
	if def.Blinding() != 0 {
		secret := replicated.SecretOf(s.Base.Reader(units.System(units.KindSecrets)), def)
		out = append(out, func(key []byte, _ []value.Datum) {
			if blinded := secret.Key(def, key); blinded != nil {
				s.Overlay(units.Blinded(def)).ChargePages(blinded)
			}
		})
	}
	return out
}

func (w *watcher) chargeLateCopies(key []byte, vals []value.Datum) {
	for _, charge := range w.late {
		charge(key, vals)
	}
}
