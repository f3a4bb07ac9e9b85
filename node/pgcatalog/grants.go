package pgcatalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"weir/internal/sqlquote"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// aclLetters lists the privileges with their letters in pg_class.relacl, in PostgreSQL's order.
var aclLetters = []string{
	"INSERT a", "SELECT r", "UPDATE w", "DELETE d", "REFERENCES x", "USAGE U", "CREATE C",
	"EXECUTE X",
}

// grants returns the network's grants by object. pg_dump sees only those that were
// made, because granting an implicit SELECT would change who else can read the relation.
func (t *tables) grants() map[uint32][]Grant {
	out := map[uint32][]Grant{}
	if m, ok := t.State.(Members); ok {
		for _, g := range m.Grants() {
			if Dumping(t.Settings) {
				g.Rights = g.Granted
			}
			out[g.Relation] = append(out[g.Relation], g)
		}
	}
	return out
}

// accessList formats grants as relacl items, such as "alpha=arwd/alpha", or "=r/alpha" for PUBLIC.
func accessList(grants []Grant, owner string) (out []string) {
	for _, g := range grants {
		if len(g.Rights) == 0 && len(g.Columns) > 0 || slices.Equal(g.Rights, []string{"RETRACT"}) {
			continue
		}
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

// schemaAccess returns the access list of a schema, or nil if it has the default.
func schemaAccess(grants []Grant, owner string) any {
	if len(grants) == 0 {
		return nil
	}
	list := []Grant{{Role: owner, Rights: ownerRights["n"]}}
	if grants[0].Role != "" { // the only entry for PUBLIC is a revocation
		list = append(list, publicUsage)
	}
	for _, g := range grants {
		if g.Role != owner && len(g.Rights) > 0 {
			list = append(list, g)
		}
	}
	return accessList(list, owner)
}

// ownerRights lists the privileges that the owner of a new object is granted, by the letters
// of acldefault.
var ownerRights = map[string][]string{
	"r": {"INSERT", "UPDATE", "DELETE"}, "s": {"UPDATE", "USAGE"}, "n": {"USAGE", "CREATE"},
	"f": {"EXECUTE"},
}

var publicSelect = Grant{Rights: []string{"SELECT"}}

// defaultAccess returns the function acldefault. By default only its owner can use a relation.
// Everyone can call a function. Types have no access lists.
func (t *tables) defaultAccess() []*catalog.Function {
	const between = "\x01" // a separator that occurs in no name
	lists := map[string]string{}
	for i, name := range t.roles() {
		for kind, own := range ownerRights {
			list := builtInGrants(kind, name)
			if kind != "f" && kind != "n" && !Dumping(t.Settings) {
				if t.Rules.Has(legacy.NewObjectsArePublic) {
					list = append(list, publicSelect)
				} else {
					list[0].Rights = append([]string{"SELECT"}, own...)
				}
			}
			lists[kind+strconv.Itoa(firstRole+i)] = strings.Join(accessList(list, name), between)
		}
	}
	key := call("||", argument(0, text), cast(argument(1, number), text))
	return []*catalog.Function{function("acldefault",
		call("string_to_array", lookup(lists, key), textOf(between)), text, number)}
}

// initialPrivileges returns the rows of pg_init_privs. pg_dump writes the difference between these
// and the current privileges. That is nothing for an automatically created relation. While new
// relations are public, it includes REVOKE SELECT FROM PUBLIC for a restricted one.
func (t *tables) initialPrivileges() (out []row) {
	grants := t.grants()
	out = t.impliedPrivileges(grants)
	for _, r := range t.Catalog().All() {
		list := grants[r.ID]
		switch {
		case len(list) == 0:
			continue
		case autoCreated(r):
		case !list[0].Restricted || !Dumping(t.Settings) || !t.Rules.Has(legacy.NewObjectsArePublic):
			continue
		case r.Kind == catalog.Numbers:
			list = []Grant{{Role: r.Owner, Rights: ownerRights["s"]}, publicSelect}
		default:
			list = []Grant{{Role: r.Owner, Rights: ownerRights["r"]}, publicSelect}
		}
		out = append(out, row{
			"objoid": int(r.ID), "classoid": classTable, "privtype": "i",
			"initprivs": accessList(list, r.Owner),
		})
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
				if !slices.Contains(g.Rights, "SELECT") { // it is left out if PUBLIC has it
					g.Rights = append([]string{"SELECT"}, g.Rights...)
				}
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
