package ddl

import (
	"fmt"

	"weir/app/auth"
	"weir/app/blind"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// alteredRowSecurity completes a statement that may have changed the policies of a relation, or
// blinded it.
func (d *Runner) alteredRowSecurity(old *catalog.Relation, s *sql.Alter) *tx.Reject {
	for _, role := range s.Roles {
		exists, err := auth.RoleExists(d.s.System(units.KindAuth), role)
		if rej := writeset.Refusal(err); rej != nil {
			return rej
		}
		if !exists {
			return tx.RejectSQL("42704", txt.Sprintf("role %q does not exist", role))
		}
	}
	def := s.Relation
	was, is := old.ActivePolicies() != "", def.ActivePolicies() != ""
	if is && (!was || old.ForcesPolicies() != def.ForcesPolicies()) ||
		was && !is && !d.s.X.Rules.Has(legacy.SuspensionDiscardsState) {
		d.Regranted = append(d.Regranted, def.ID)
	}
	if def.Blinding() == 0 || def.Blinding() == old.Blinding() {
		return nil
	}
	return d.newSecret(def)
}

// newSecret stores the secret of a relation that a statement blinds.
func (d *Runner) newSecret(def *catalog.Relation) *tx.Reject {
	d.s.ChargeCatalog(1)
	switch {
	case len(blind.Relations(d.s.Catalog())) > blind.MaxRelations:
		return tx.RejectSQL("54000",
			fmt.Sprintf("a network can have at most %d blinded relations", blind.MaxRelations))
	case d.s.InSession():
		return nil // the transaction has not been signed yet
	case d.Signature == nil:
		rej := tx.RejectSQL("25001", "a relation cannot be blinded in a transaction with batches of rows")
		rej.Hint = "Run the statement in a transaction of its own."
		return rej
	}
	secrets, key := d.s.System(units.KindSecrets), units.RelationPrefix(def.ID)
	r := blind.RecordOf(secrets.Get(key))
	r.Secret = blind.NewSecret(d.Signature, def)
	secrets.Set(key, r.Bytes())
	return nil
}
