package ddl

import (
	"cmp"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/internal/txt"
	"weir/stream/sql"
)

// alterOwner transfers a function or a schema. The contents of a schema keep their owners.
func (d *Runner) alterOwner(s *sql.AlterOwner) *tx.Reject {
	if s.Function == 0 {
		rej := cmp.Or(d.s.Schemas().MayTransfer(d.s.Catalog(), s.Schema), d.mayGiveTo(s.Owner))
		if rej != nil {
			return rej
		}
		d.resetSchemaGrants(s.Schema, s.Owner)
		return d.schema(s)
	}
	if d.abandons(s.Owner) {
		return d.abandonFunction(d.s.Catalog().FunctionByID(s.Function))
	}
	f := *d.s.Catalog().FunctionByID(s.Function)
	if rej := cmp.Or(d.mayOwnFunction(&f), d.mayGiveTo(s.Owner)); rej != nil {
		return rej
	}
	f.Owner = s.Owner
	d.s.Define().MoveFunction(&f)
	d.putFunction(&f)
	return nil
}

// mayGiveTo rejects a new owner for which the signer may not act.
func (d *Runner) mayGiveTo(owner string) *tx.Reject {
	roles := d.s.System(units.KindAuth)
	exists, err := auth.RoleExists(roles, owner)
	if rej := writeset.Refusal(err); rej != nil {
		return rej
	}
	if !exists {
		return tx.RejectSQL("42704", "role "+txt.Quote(owner)+" does not exist")
	}
	owns, err := d.s.Member.Owns(roles, owner)
	if rej := writeset.Refusal(err); rej != nil || owns {
		return rej
	}
	return d.s.NeedsOwner(owner, "must be member of role "+txt.Quote(owner))
}
