package replicated

import (
	"bytes"
	"errors"

	"weir/app/blind"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/ledger"
	"weir/stream/catalog"
	"weir/stream/policy"
)

// SecretOf reads the secret of a blinded relation from the unit of secrets.
func SecretOf(secrets ledger.Reader, def *catalog.Relation) blind.Secret {
	return blind.RecordOf(NewOverlay(secrets).Get(units.RelationPrefix(def.ID))).Secret
}

// ProveBlinded proves the rows of a relation with lo <= key < hi in its blinded tree. The range
// must be within one group. It returns a 55000 rejection if the group has no fences yet, and
// P0002 for a subject that has never had a row.
func (s *Snapshot) ProveBlinded(def *catalog.Relation, lo, hi []byte) ([]byte, error) {
	secret := SecretOf(s.Version.Reader(units.System(units.KindSecrets)), def)
	b, err := secret.Prove(def, lo, hi, func(lo, hi []byte) ([]byte, error) {
		return s.Version.ProveRange(units.Blinded(def), lo, hi)
	})
	if errors.Is(err, blind.ErrOutside) && s.lacksSubject(def, blind.GroupOfRange(def, lo, hi)) {
		rej := tx.RejectSQL("P0002", txt.Sprintf(
			"%q has no rows of this customer at height %d, which cannot be proven", def.Name, s.Height()))
		rej.Hint = "The proof would show another customer. Proofs begin with a customer's first row."
		return nil, rej
	}
	if errors.Is(err, blind.ErrOutside) {
		rej := tx.RejectSQL("55000", txt.Sprintf(
			"the blinded tree of %q does not have this key yet at height %d", def.Name, s.Height()))
		rej.Hint = "Try again when its backfill has finished."
		return nil, rej
	}
	return b, err
}

// lacksSubject reports whether a group is that of a subject without rows. Unlike a role, such a
// subject will not get fences from the backfill.
func (s *Snapshot) lacksSubject(def *catalog.Relation, group []byte) bool {
	lacks := policy.KeyedBySubject(def) && blind.IsSubject(group)
	if lacks {
		s.Version.Reader(units.RowsOf(def)).Scan(group, nil, func(key, _ []byte) bool {
			lacks = !bytes.HasPrefix(key, group)
			return false
		})
	}
	return lacks
}
