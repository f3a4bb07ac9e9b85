package ddl

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// schema stages a statement about schemas. Dropping a schema drops its contents regardless of their
// owners, but dependent objects in other schemas must pass mayDrop.
func (d *Runner) schema(stmt sql.Statement) *tx.Reject {
	if s, ok := stmt.(*sql.GrantSchema); ok && s.Future != 0 {
		return d.alterDefaultPrivileges(s)
	} else if ok && s.Revoke {
		if rej := d.checkRevokedRoles(s.Roles...); rej != nil {
			return rej
		}
	}
	if s, ok := stmt.(*sql.CreateSchema); ok && !s.Exists {
		if rej := d.s.Members().CheckNameUnreserved(s.Name); rej != nil {
			return rej
		}
	}
	n := d.s.Schemas()
	if s, ok := stmt.(*sql.DropSchema); ok {
		if rej := n.MayDrop(d.s.Catalog(), s.Schemas); rej != nil {
			return rej
		}
		for _, id := range s.Relations {
			def := d.s.Catalog().ByID(id)
			if def == nil { // already dropped with its parent relation
				continue
			}
			if n.MayDrop(d.s.Catalog(), []uint32{def.Schema}) != nil {
				if rej := d.mayDrop(def); rej != nil {
					return rej
				}
			}
			if rej := d.remove(id); rej != nil {
				return rej
			}
		}
		var gone []*catalog.Function
		for _, id := range s.Functions {
			f := d.s.Catalog().FunctionByID(id)
			if !slices.Contains(s.Schemas, f.Schema) {
				if rej := d.mayDropFunction(f); rej != nil {
					return rej
				}
			}
			if rej := d.dropTriggersOf(f, true); rej != nil {
				return rej
			}
			gone = append(gone, f)
			d.dropFunction(f)
		}
		d.warnOfCopies(gone)
		d.addStep(func(b Block) {
			for _, id := range s.Schemas {
				b.DropGrants(id)
			}
		})
	}
	write, rej := n.Change(d.s.Define(), stmt, d.s.X.TxLimits())
	if rej != nil {
		return rej
	}
	d.addStep(func(Block) { write(d.s.Names()) })
	return d.settleUsage(stmt)
}

// settleUsage gives a new schema its default privileges, and has the views checked that read from
// a schema whose users may have changed.
func (d *Runner) settleUsage(stmt sql.Statement) *tx.Reject {
	if !d.s.X.Rules.Supports(feature.SchemaUsage) {
		return nil
	}
	var changed []uint32
	switch s := stmt.(type) {
	case *sql.CreateSchema:
		if id, _ := d.s.Catalog().SchemaNamed(s.Name); !s.Exists {
			return d.grantSchemaDefaults(d.s.Catalog().SchemaByID(id))
		}
	case *sql.AlterOwner:
		if d.restricted(s.Schema) {
			changed = []uint32{s.Schema}
		}
	case *sql.GrantSchema:
		if slices.Contains(s.Privileges, sql.PrivUsage) {
			changed = s.Schemas
		}
	}
	for _, id := range changed {
		d.s.ChargeCatalog(1)
		relations, _ := d.s.Catalog().InSchema(id)
		for _, r := range relations {
			d.Regranted = append(d.Regranted, r.ID)
		}
	}
	return nil
}

// restricted reports whether some role may lack USAGE on a schema.
func (d *Runner) restricted(schema uint32) bool {
	return mustRead(auth.SchemaRestricted(d.s.System(units.KindAuth), schema))
}
