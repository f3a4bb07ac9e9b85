package pgcatalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
)

// aclLetters lists the privileges with their letters in pg_class.relacl, in PostgreSQL's order.
var aclLetters = []string{"INSERT a", "SELECT r", "UPDATE w", "DELETE d", "REFERENCES x", "USAGE U"}

// grants returns the network's grants by relation ID.
func (t *tables) grants() map[uint32][]Grant {
	out := map[uint32][]Grant{}
	if m, ok := t.State.(Members); ok {
		for _, g := range m.Grants() {
			out[g.Relation] = append(out[g.Relation], g)
		}
	}
	return out
}

// accessList formats grants as relacl items, such as "alpha=arwd/alpha", or "=r/alpha" for PUBLIC.
func accessList(grants []Grant, owner string) (out []string) {
	for _, g := range grants {
		one := aclName(g.Role) + "="
		for _, r := range aclLetters {
			if right, letter, _ := strings.Cut(r, " "); slices.Contains(g.Rights, right) {
				one += letter
			}
		}
		out = append(out, one+"/"+aclName(owner))
	}
	return out
}

// defaultAccess returns the function acldefault. By default a relation can be changed by its owner
// and read by everyone. Other objects have no access lists.
func (t *tables) defaultAccess() []*catalog.Function {
	const between = "\x01" // a separator that occurs in no name
	lists := map[string]string{}
	for i, name := range t.roles() {
		for kind, own := range map[string][]string{
			"r": {"INSERT", "UPDATE", "DELETE"}, "s": {"UPDATE", "USAGE"},
		} {
			lists[kind+strconv.Itoa(firstRole+i)] = strings.Join(accessList([]Grant{
				{Role: name, Rights: own}, {Rights: []string{"SELECT"}},
			}, name), between)
		}
	}
	key := call("||", argument(0, text), cast(argument(1, number), text))
	return []*catalog.Function{function("acldefault",
		call("string_to_array", lookup(lists, key), textOf(between)), text, number)}
}

// initialPrivileges returns the rows of pg_init_privs. They list the privileges on automatically
// created relations, which a dump need not restore.
func (t *tables) initialPrivileges() (out []row) {
	grants := t.grants()
	for _, r := range t.Catalog().All() {
		if list := accessList(grants[r.ID], r.Owner); autoCreated(r) && len(list) > 0 {
			out = append(out, row{
				"objoid": int(r.ID), "classoid": classTable, "privtype": "i", "initprivs": list,
			})
		}
	}
	return out
}

// aclName quotes a role name for an access list as PostgreSQL does.
func aclName(role string) string {
	plain := strings.Trim(strings.ToLower(role), "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
	if plain {
		return role
	}
	return sqlquote.Ident(role)
}

// infoGrants returns an information_schema row for each privilege of each role on each relation
// other than a sequence.
func (t *tables) infoGrants() (out []row) {
	grants := t.grants()
	for _, r := range t.Catalog().All() {
		if r.Kind == catalog.Numbers {
			continue
		}
		for _, g := range grants[r.ID] {
			grantee, also := cmp.Or(g.Role, "PUBLIC"), "NO"
			if g.Role == r.Owner {
				also = "YES"
			}
			for _, right := range g.Rights {
				reads := "NO"
				if right == "SELECT" {
					reads = "YES"
				}
				out = append(out, row{
					"grantor": r.Owner, "grantee": grantee, "table_catalog": t.Database,
					"table_schema": schemaOf(t.Catalog(), r), "table_name": r.Name, "privilege_type": right,
					"is_grantable": also, "with_hierarchy": reads,
				})
			}
		}
	}
	return out
}
