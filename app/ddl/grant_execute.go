package ddl

import (
	"cmp"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// grantExecute grants or revokes EXECUTE on one function for one role.
func (d *Runner) grantExecute(s *sql.Grant, f *catalog.Function) *tx.Reject {
	if rej := d.mayOwnFunction(f); rej != nil {
		return rej
	}
	if s.Role != "" {
		if rej := d.checkRevokedRoles(s.Role); rej != nil {
			return rej
		}
	}
	// Firing a trigger needs no privilege, and attaching it to another table bypasses the joint rules.
	if s.BySchema && !s.Revoke && !d.s.X.Rules.Has(legacy.EverybodyCallsDefiners) &&
		sysunits.IsDefiner(f) && f.Routine().Returns == catalog.ReturnsTrigger &&
		d.s.Members().Joint().Collective(f.Owner) {
		return nil
	}
	return writeset.Refusal(auth.SetExecute(d.s.System(units.KindAuth), f.ID,
		cmp.Or(s.Role, auth.Everybody), !s.Revoke, d.s.X.TxLimits()))
}
