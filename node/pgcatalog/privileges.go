package pgcatalog

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/value"
)

// keySeparator joins the parts of a key for lookup. It occurs in no name.
const keySeparator = "\x01"

func keyOf(parts ...expr.Expr) expr.Expr {
	key := cast(parts[0], text)
	for _, p := range parts[1:] {
		key = call("||", call("||", key, textOf(keySeparator)), cast(p, text))
	}
	return key
}

// heirs returns the members of each role that has any, including the indirect ones.
func (t *tables) heirs() map[string][]string {
	out := map[string][]string{}
	for _, m := range t.members() {
		for _, group := range m.Groups {
			out[group] = append(out[group], m.Name)
		}
	}
	return out
}

// roleNames returns the names of the roles by their ids.
func (t *tables) roleNames() map[string]string {
	out := map[string]string{}
	for i, name := range t.roles() {
		out[strconv.Itoa(firstRole+i)] = name
	}
	return out
}

// roleArgument returns the name of the role that an argument of the given kind identifies.
func (t *tables) roleArgument(i int, kind value.Kind) expr.Expr {
	if kind == number {
		return lookup(t.roleNames(), argument(i, number))
	}
	name := argument(i, text)
	if _, known := t.State.(Members); !known {
		return name
	}
	roles := map[string]string{}
	for _, role := range append([]string{"public", "pg_database_owner"}, t.roles()...) {
		roles[role] = role
	}
	for _, m := range t.members() {
		roles[m.Name] = m.Name
	}
	return orUnknown(lookup(roles, name), "role", name)
}

// unknownStates has the SQLSTATE for an unknown name of each kind, unless it is 42704.
var unknownStates = map[string]string{
	"relation": "42P01", "sequence": "42P01", "column": "42703", "schema": "3F000",
	"function": "42883", "privilege": "22023",
	"regclass": "42P01", "regnamespace": "3F000", regproc: "42883", "regprocedure": "42883",
}

// orUnknown is e, or an error if that is NULL although name is not.
func orUnknown(e expr.Expr, what string, name expr.Expr) expr.Expr {
	failure := &expr.Call{Fn: library.Raise, T: value.Of(text), Args: []expr.Expr{
		textOf(cmp.Or(unknownStates[what], "42704")), call("||", textOf("unknown "+what+": "), name),
	}}
	return &expr.Coalesce{T: e.Type(), Args: []expr.Expr{e, cast(failure, e.Type().Kind)}}
}

// knownColumn returns a function that yields the name of a column, and fails if the user's
// relation with the given OID lacks it.
func (t *tables) knownColumn() func(relation, name expr.Expr) expr.Expr {
	columns, users := map[string]string{}, map[string]string{}
	for _, r := range t.Catalog().All() {
		id := digitsOf(int(r.ID))
		users[id], columns[id+keySeparator+"ctid"] = "", "ctid"
		for _, i := range visible(r) {
			columns[id+keySeparator+r.Columns[i].Name] = r.Columns[i].Name
		}
	}
	return func(relation, name expr.Expr) expr.Expr {
		return &expr.Case{
			Whens: []expr.Expr{call("is_null", lookup(users, relation))}, Thens: []expr.Expr{name},
			Else: orUnknown(lookup(columns, keyOf(relation, name)), "column", name), T: value.Of(text),
		}
	}
}

// privilegeList matches a list of the privileges of any kind of object.
const privilegeList = `(?i)^(?:\s*(?:SELECT|INSERT|UPDATE|DELETE|TRUNCATE|REFERENCES|TRIGGER|` +
	`RULE|RETRACT|USAGE|CREATE|CONNECT|TEMP|TEMPORARY|EXECUTE|MEMBER|SET|ALTER SYSTEM)` +
	`(?: WITH (?:GRANT|ADMIN) OPTION)?\s*(?:,|$))+$`

// privilegeArgument returns an argument that lists privileges, and fails for an unknown one.
func privilegeArgument(i int) expr.Expr {
	list := argument(i, text)
	return orUnknown(&expr.Case{
		Whens: []expr.Expr{call("~", list, textOf(privilegeList))}, Thens: []expr.Expr{list},
		T: value.Of(text),
	}, "privilege", list)
}

// asksFor is true if the comma-separated privileges in wanted include one of those in have, which
// are separated by | and may be NULL.
func asksFor(wanted, have expr.Expr) expr.Expr {
	pattern := call("||", call("||", textOf(`(?i)(^|,)\s*(`), have), textOf(`)\s*(,|$)`))
	return &expr.Coalesce{T: value.Of(truth), Args: []expr.Expr{
		call("~", wanted, pattern), constant(false, value.Of(truth)),
	}}
}

// roleRights returns the overloads of pg_has_role.
func (t *tables) roleRights() (out []*catalog.Function) {
	const all = "MEMBER|USAGE|SET"
	has := map[string]string{}
	for _, name := range t.roles() {
		has[name+keySeparator+name] = all
	}
	for _, m := range t.members() {
		for _, group := range m.Groups {
			has[m.Name+keySeparator+group] = all
		}
	}
	add := func(member, group expr.Expr, args ...value.Kind) {
		body := asksFor(privilegeArgument(len(args)-1), lookup(has, keyOf(member, group)))
		out = append(out, function("pg_has_role", body, args...))
	}
	for _, group := range []value.Kind{text, number} {
		add(textOf(t.Role), t.roleArgument(0, group), group, text)
		for _, member := range []value.Kind{text, number} {
			add(t.roleArgument(0, member), t.roleArgument(1, group), member, group, text)
		}
	}
	return out
}

// columnPrivileges are those that can be granted on columns, or that a table's grant implies there.
var columnPrivileges = []string{"INSERT", "SELECT", "UPDATE", "REFERENCES"}

// rightsByKey returns the privileges of each role, including the inherited ones, as asksFor takes
// them. The keys begin with the role, which is empty for PUBLIC, and the relation. Those of
// onColumns end with the name or the number of a column, or with "" for any column.
func (t *tables) rightsByKey() (whole, onColumns map[string]string) {
	whole, onColumns = map[string]string{}, map[string]string{}
	heirs := t.heirs()
	for id, grants := range t.grants() {
		r, relation := t.Catalog().ByID(id), strconv.Itoa(int(id))
		for _, g := range grants {
			add := func(out map[string]string, rights []string, key ...string) {
				for _, role := range append([]string{g.Role}, heirs[g.Role]...) {
					k := strings.Join(append([]string{role, relation}, key...), keySeparator)
					out[k] = strings.Trim(out[k]+"|"+strings.Join(rights, "|"), "|")
				}
			}
			if len(g.Rights) > 0 {
				add(whole, g.Rights)
			}
			for i, rights := range g.Columns {
				add(onColumns, rights, "")
				add(onColumns, rights, r.Columns[i].Name)
				add(onColumns, rights, keySeparator+strconv.Itoa(slices.Index(visible(r), i)+1))
			}
		}
	}
	return whole, onColumns
}

// relationRights returns the overloads of has_table_privilege, has_any_column_privilege and
// has_column_privilege. If the state does not know the grants, every role has SELECT.
func (t *tables) relationRights() (out []*catalog.Function) {
	whole, onColumns := t.rightsByKey()
	names, column := t.relationID(), t.knownColumn()
	_, known := t.State.(Members)
	add := func(name string, role, relation, column expr.Expr, args ...value.Kind) {
		if !t.mentions(name) {
			return
		}
		wanted := privilegeArgument(len(args) - 1)
		var may []expr.Expr
		for _, by := range []expr.Expr{role, textOf("")} {
			may = append(may, asksFor(wanted, lookup(whole, keyOf(by, relation))))
			if column != nil {
				may = append(may, asksFor(wanted, lookup(onColumns, keyOf(by, relation, column))))
			}
		}
		if column != nil {
			slices.Reverse(may) // an unknown column must fail, whatever the rights on its relation
		}
		if !known {
			may = append(may, asksFor(wanted, textOf("SELECT")))
		}
		out = append(out, function(name, &expr.Or{Args: may}, args...))
	}
	for _, first := range [][]value.Kind{nil, {text}, {number}} {
		role, at := textOf(t.Role), len(first)
		if at > 0 {
			role = t.roleArgument(0, first[0])
		}
		for _, kind := range []value.Kind{text, number} {
			relation := argument(at, number)
			if kind == text {
				relation = expr.Remap(names, func(int) int { return at })
				relation = orUnknown(relation, "relation", argument(at, text))
			}
			args := func(more ...value.Kind) []value.Kind {
				return slices.Concat(first, []value.Kind{kind}, more)
			}
			add("has_table_privilege", role, relation, nil, args(text)...)
			add("has_any_column_privilege", role, relation, textOf(""), args(text)...)
			if t.mentions("has_column_privilege") {
				add("has_column_privilege", role, relation, column(relation, argument(at+1, text)),
					args(text, text)...)
			}
			add("has_column_privilege", role, relation, keyOf(textOf(""), argument(at+1, value.Int2)),
				args(value.Int2, text)...)
		}
	}
	return out
}

// columnAccess returns pg_attribute.attacl for the column of r at a position.
func columnAccess(grants []Grant, r *catalog.Relation, position int) any {
	var list []Grant
	for _, g := range grants {
		if rights := g.Columns[position]; len(rights) > 0 {
			list = append(list, Grant{Role: g.Role, Rights: rights})
		}
	}
	if list == nil {
		return nil
	}
	return accessList(list, r.Owner)
}

// infoColumnGrants returns an information_schema row for each privilege of each role on each
// column, whether it was granted on the column or on its relation.
func (t *tables) infoColumnGrants() (out []row) {
	grants := t.grants()
	for _, r := range t.Catalog().All() {
		for _, g := range grants[r.ID] {
			common := row{
				"grantor": r.Owner, "grantee": cmp.Or(g.Role, "PUBLIC"), "table_catalog": t.Database,
				"table_schema": schemaOf(t.Catalog(), r), "table_name": r.Name, "is_grantable": "NO",
			}
			if g.Role == r.Owner {
				common["is_grantable"] = "YES"
			}
			for _, i := range visible(r) {
				for _, right := range columnPrivileges {
					if r.Kind != catalog.Numbers &&
						(slices.Contains(g.Rights, right) || slices.Contains(g.Columns[i], right)) {
						one := maps.Clone(common)
						one["column_name"], one["privilege_type"] = r.Columns[i].Name, right
						out = append(out, one)
					}
				}
			}
		}
	}
	return out
}
