package ddl

import (
	"cmp"
	"slices"

	"weir/app/auth"
	"weir/app/members"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// alterDefaultPrivileges executes ALTER DEFAULT PRIVILEGES.
func (d *Runner) alterDefaultPrivileges(s *sql.GrantSchema) *tx.Reject {
	grants, schemas := d.s.System(units.KindAuth), s.Schemas
	if schemas == nil {
		schemas = []uint32{auth.AllSchemas}
	}
	if rej := d.checkRevokedRoles(s.Roles...); rej != nil {
		return rej
	}
	for _, creator := range s.Creators {
		if rej := d.mayGiveTo(creator); rej != nil {
			return rej
		}
		if s.Revoke && s.Schemas == nil && slices.Contains(s.Roles, creator) {
			rej := tx.RejectSQL("0A000", "revoking the default privileges of the owner is not supported")
			rej.Hint = "Revoke them on each object."
			return rej
		}
		all := mustRead(sysunits.Defaults(grants, d.s.Catalog(), creator))
		for _, schema := range schemas {
			for _, role := range s.Roles {
				d.s.Budget.Take(int64(1 + len(all)/copiedPerUnit))
				if role != creator || schema != auth.AllSchemas {
					all = changeDefault(all, s, schema, cmp.Or(role, auth.Everybody))
				}
			}
		}
		if rej := writeset.Refusal(auth.SaveDefaults(grants, creator, all)); rej != nil {
			return rej
		}
	}
	return nil
}

// changeDefault applies s to the entry of one schema and grantee. Only entries that differ from the
// built-in default are kept.
func changeDefault(
	all []auth.Default, s *sql.GrantSchema, schema uint32, grantee string,
) []auth.Default {
	var named, builtIn auth.Rights
	for _, p := range s.Privileges {
		named |= defaultRight(s.Future, p)
	}
	if schema == auth.AllSchemas && grantee == auth.Everybody {
		builtIn = publicByDefault[s.Future]
	}
	entry := auth.Default{Kind: s.Future, Schema: schema, Grantee: grantee, Rights: builtIn}
	if i := slices.IndexFunc(all, func(o auth.Default) bool {
		return o.Kind == s.Future && o.Schema == schema && o.Grantee == grantee
	}); i >= 0 {
		entry = all[i]
		all = slices.Delete(all, i, i+1)
	}
	if entry.Rights |= named; s.Revoke {
		entry.Rights &^= named
	}
	if entry.Rights == builtIn {
		return all
	}
	return append(all, entry)
}

// publicByDefault has the privileges of PUBLIC on a new object of each kind.
var publicByDefault = map[byte]auth.Rights{
	sql.OnFunctions: auth.Execute, sql.OnSchemas: auth.SchemaUsage,
}

func defaultRight(kind byte, p sql.Privilege) auth.Rights {
	switch {
	case p == sql.PrivExecute:
		return auth.Execute
	case p == sql.PrivSelect:
		return auth.Select
	case p == sql.PrivCreate:
		return auth.SchemaCreate
	case kind == sql.OnSchemas:
		return auth.SchemaUsage
	}
	return members.RightOf(p)
}

// defaultsFor returns the privileges that the defaults of a role give to others on a new object,
// and whether they withhold the built-in privilege of PUBLIC.
func (d *Runner) defaultsFor(owner string, kind byte, schema uint32) (
	given []auth.Default, withheld bool,
) {
	for _, o := range mustRead(auth.LoadDefaults(d.s.System(units.KindAuth), owner)) {
		switch {
		case o.Kind != kind || o.Schema != schema && o.Schema != auth.AllSchemas || o.Grantee == owner:
		case o.Rights == 0:
			withheld = true
		default:
			given = append(given, o)
		}
	}
	return given, withheld
}

func (d *Runner) grantAll(id uint32, given []auth.Default) {
	grants := d.s.System(units.KindAuth)
	for _, o := range given {
		mustRead(auth.AddGrant(grants, id, o.Grantee, o.Rights, nil, d.s.X.TxLimits()))
	}
}

// grantDefaults gives a new relation or sequence the default privileges of its owner.
func (d *Runner) grantDefaults(def *catalog.Relation) {
	if def.Kind == catalog.Enum || def.Schema == catalog.Temporary {
		return
	}
	kind := sql.OnTables
	if def.Kind == catalog.Numbers {
		kind = sql.OnSequences
	}
	given, _ := d.defaultsFor(def.Owner, kind, def.Schema)
	d.grantAll(def.ID, given)
}

// grantSchemaDefaults is grantDefaults for a schema.
func (d *Runner) grantSchemaDefaults(s *catalog.Schema) *tx.Reject {
	given, withheld := d.defaultsFor(s.Owner, sql.OnSchemas, auth.AllSchemas)
	if d.grantAll(s.ID, given); !withheld {
		return nil
	}
	return writeset.Refusal(auth.SetPublicUsage(d.s.System(units.KindAuth), s.ID, s.Owner, false))
}

// grantFunctionDefaults sets the callers of a function that is new, or whose security has changed.
// old is nil for a new one. No default opens a definer to PUBLIC.
func (d *Runner) grantFunctionDefaults(old, f *catalog.Function) {
	if f.IsModel() || d.s.X.Rules.Has(legacy.EverybodyCallsDefiners) {
		return
	}
	grants, definer := d.s.System(units.KindAuth), sysunits.IsDefiner(f)
	callers := auth.AllCallers
	if old == nil {
		given, withheld := d.defaultsFor(f.Owner, sql.OnFunctions, f.Schema)
		named := slices.DeleteFunc(slices.Clone(given), func(o auth.Default) bool {
			return o.Grantee == auth.Everybody
		})
		if d.grantAll(f.ID, named); withheld && len(named) == len(given) {
			callers = auth.GranteesOnly
		}
	} else if callers = mustRead(auth.CallersOf(grants, f.ID)); definer == sysunits.IsDefiner(old) {
		return
	}
	switch {
	case callers == auth.GranteesOnly:
		auth.SetCallers(grants, f.ID, callers)
	case definer:
		auth.SetCallers(grants, f.ID, auth.OwnOrganisation)
	case old != nil:
		auth.SetCallers(grants, f.ID, auth.AllCallers)
	}
}
