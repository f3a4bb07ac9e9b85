package pgcatalog

import (
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/stream/catalog"
)

// firstDefault is the OID of the first row of pg_default_acl.
const firstDefault = 0x7f000000

// authUnit returns the roles and grants of the network, or nil if the state does not know them.
func (t *tables) authUnit() auth.Reader {
	if s, ok := t.State.(interface{ Roles() auth.Reader }); ok {
		return s.Roles()
	}
	return nil
}

// defaultPrivileges returns the rows of pg_default_acl.
func (t *tables) defaultPrivileges() (out []row) {
	unit := t.authUnit()
	if unit == nil {
		return nil
	}
	for _, m := range t.members() {
		all, _ := sysunits.Defaults(unit, t.Catalog(), m.Name)
		for len(all) > 0 {
			first, n := all[0], 1
			for n < len(all) && all[n].Kind == first.Kind && all[n].Schema == first.Schema {
				n++
			}
			// As in PostgreSQL, only the list for all schemas includes the built-in privileges.
			schema, list := schemaID(first.Schema), []Grant(nil)
			if first.Schema == auth.AllSchemas {
				schema, list = 0, builtInGrants(strings.ToLower(string(first.Kind)), m.Name)
			}
			for _, d := range all[:n] {
				g := Grant{Role: strings.TrimPrefix(d.Grantee, auth.Everybody)}
				list = slices.DeleteFunc(list, func(o Grant) bool { return o.Role == g.Role })
				if g.Rights = sysunits.DefaultRights(d); g.Rights != nil {
					list = append(list, g)
				}
			}
			out, all = append(out, row{
				"oid": firstDefault + len(out), "defaclrole": t.owner(m.Name), "defaclnamespace": schema,
				"defaclobjtype": string(first.Kind), "defaclacl": accessList(list, m.Name),
			}), all[n:]
		}
	}
	return out
}

// builtInGrants returns the privileges on a new object, by the letter of acldefault.
func builtInGrants(kind, owner string) []Grant {
	list := []Grant{{Role: owner, Rights: ownerRights[kind]}}
	switch kind {
	case "f":
		return []Grant{{Rights: ownerRights[kind]}, list[0]}
	case "n":
		return append(list, publicUsage)
	}
	return list
}

var publicUsage = Grant{Rights: []string{"USAGE"}}

// impliedPrivileges returns rows of pg_init_privs that make pg_dump write what access lists cannot
// express: that a role is excepted from the USAGE of PUBLIC, and that PUBLIC can call a definer.
func (t *tables) impliedPrivileges(grants map[uint32][]Grant) (out []row) {
	add := func(class, id int, list []Grant, owner string) {
		out = append(out, row{
			"objoid": id, "classoid": class, "privtype": "i", "initprivs": accessList(list, owner),
		})
	}
	for _, s := range t.Catalog().Schemas() {
		list := builtInGrants("n", s.Owner)
		builtIn := len(list)
		for _, g := range grants[s.ID] {
			if g.Revoked && g.Role != "" {
				list = append(list, Grant{Role: g.Role, Rights: publicUsage.Rights})
			}
		}
		if len(list) > builtIn {
			add(classSchema, schemaID(s.ID), list, s.Owner)
		}
	}
	for _, f := range userFunctions(t.Catalog()) {
		if t.opensDefiner(grants[f.ID], f) {
			add(classFunction, int(f.ID), []Grant{{Role: f.Owner, Rights: ownerRights["f"]}}, f.Owner)
		}
	}
	return out
}

// publicGrants returns the grants to show on the schema public. pg_dump ignores its row in
// pg_init_privs, so a dump expresses exceptions by granting USAGE to each other role instead.
func (t *tables) publicGrants(grants []Grant) []Grant {
	excepts := func(g Grant) bool { return g.Revoked && g.Role != "" }
	if !Dumping(t.Settings) || !slices.ContainsFunc(grants, excepts) {
		return grants
	}
	out := []Grant{{Revoked: true}}
	for _, m := range t.members() {
		g := Grant{Role: m.Name}
		if i := slices.IndexFunc(grants, func(o Grant) bool { return o.Role == m.Name }); i >= 0 {
			g.Rights = grants[i].Rights
		}
		if may, _ := sysunits.MayUseSchema(t.authUnit(), t.Catalog(), catalog.Public, m.Name); may {
			g.Rights = append([]string{"USAGE"}, g.Rights...)
		}
		out = append(out, g)
	}
	return out
}
