package migrate

import (
	"cmp"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/client/api"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// defaultGrant is one privilege on the future objects of a creator in a schema. Those for all
// schemas belong to the role, which is no part of a folder.
type defaultGrant struct {
	schema  uint32
	creator string
	kind    byte
	grant
}

var defaultKinds = map[byte]string{
	sql.OnTables: "TABLES", sql.OnSequences: "SEQUENCES", sql.OnFunctions: "ROUTINES",
}

func (p privileges) readDefaults(roles sysunits.AuthUnit, cat *catalog.Catalog) {
	auth.EachCreator(roles, func(creator string) {
		all, _ := sysunits.Defaults(roles, cat, creator)
		for _, d := range all {
			if d.Grantee == auth.Everybody {
				d.Grantee = ""
			}
			for _, name := range sysunits.DefaultRights(d) {
				p.defaults[defaultGrant{d.Schema, creator, d.Kind, grant{d.Grantee, name, ""}}] = true
			}
		}
	})
}

// alterDefaults records an ALTER DEFAULT PRIVILEGES of the folder.
func (f *folder) alterDefaults(st *sql.GrantSchema) error {
	if st.Schemas == nil || slices.ContainsFunc(st.Schemas, func(id uint32) bool {
		return !slices.Contains(f.schemas, f.cat.SchemaName(id))
	}) {
		return &api.Error{
			SQLState: "0A000", Hint: "Name them with IN SCHEMA, or run the statement with weir sql.",
			Message: "a folder can set default privileges only in its own schemas",
		}
	}
	for _, schema := range st.Schemas {
		for _, creator := range st.Creators {
			for _, role := range st.Roles {
				for _, p := range st.Privileges {
					d := defaultGrant{schema, creator, st.Future, grant{role, privilegeNames[p], ""}}
					if f.privileges.defaults[d] = true; st.Revoke {
						delete(f.privileges.defaults, d)
					}
				}
			}
		}
	}
	return nil
}

// defaultsIn returns the default privileges in a schema, in a fixed order.
func (p privileges) defaultsIn(schema uint32) []defaultGrant {
	all := slices.SortedFunc(maps.Keys(p.defaults), func(a, b defaultGrant) int {
		return cmp.Or(cmp.Compare(a.creator, b.creator), cmp.Compare(a.kind, b.kind),
			cmp.Compare(a.role, b.role), cmp.Compare(a.privilege, b.privilege))
	})
	return slices.DeleteFunc(all, func(d defaultGrant) bool { return d.schema != schema })
}

// appliesTo reports whether a default is for the kind of an object. That of EXECUTE for PUBLIC only
// undoes a revocation for all schemas, so it changes nothing in a folder.
func (d defaultGrant) appliesTo(o catalog.Object) bool {
	switch r := o.Relation; {
	case r == nil:
		return d.kind == sql.OnFunctions && d.role != ""
	case r.Kind == catalog.Numbers:
		return d.kind == sql.OnSequences
	default:
		return d.kind == sql.OnTables && r.Kind != catalog.Enum
	}
}

// grantDefaults gives all objects of the folder its default privileges, whatever the order of their
// statements. An object without a stated owner counts as one of the folder's role, and of the owner
// of its schema.
func (f *folder) grantDefaults() {
	for _, name := range f.schemas {
		id, _ := f.cat.SchemaNamed(name)
		for _, d := range f.privileges.defaultsIn(id) {
			s := f.cat.SchemaByID(id)
			unstated := d.creator == f.role || s != nil && d.creator == s.Owner
			for _, o := range managed(f.cat, id) {
				if d.appliesTo(o) && (o.Owner() == d.creator || o.Owner() == "" && unstated) {
					f.privileges.set(o.ID(), d.grant, nil, false)
				}
			}
		}
	}
}

// defaultPrivileges adds the default privileges in a schema.
func (p *describer) defaultPrivileges(o *object) {
	for _, d := range p.privileges.defaultsIn(o.id) {
		alter := "ALTER DEFAULT PRIVILEGES FOR ROLE " + quote(d.creator) + " IN SCHEMA " + o.name
		what := d.privilege + " ON " + defaultKinds[d.kind]
		o.parts = append(o.parts, part{
			class: classDefaultGrant, name: what + " of " + quote(d.creator) + " to " + d.grantee(),
			add:  alter + " GRANT " + what + " TO " + d.grantee(),
			drop: alter + " REVOKE " + what + " FROM " + d.grantee(),
		})
	}
}

// withoutDefaults adds a REVOKE for each default privilege that an object lacks, which a folder
// would otherwise give it. id is that of o, or of the sequence of a column.
func (p *describer) withoutDefaults(o *object, id uint32, on string) {
	def := p.cat.Object(id)
	if !def.Exists() {
		return
	}
	for _, d := range p.privileges.defaultsIn(def.Named().Schema) {
		_, has := p.privileges.grants[id][d.grant]
		if !has && d.creator == def.Owner() && d.role != d.creator && d.appliesTo(def) {
			o.revokes = append(o.revokes, "REVOKE "+d.privilege+" ON "+on+" FROM "+d.grantee())
		}
	}
}
