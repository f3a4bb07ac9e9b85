package pgcatalog

import (
	"encoding/json"
	"slices"
	"strconv"

	"weir/internal/invariant"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// Member is a role of the network.
type Member struct {
	Name     string
	Org      string // the role's organisation: its own name for an organisation, "" for none
	Creates  bool
	Settings []string // set by ALTER ROLE, as name=value
	Joint    []string // the members of a joint role
}

// Grant lists the privileges of a role on a relation or a schema.
type Grant struct {
	Relation uint32   // or the ID of a schema
	Role     string   // "" means PUBLIC
	Rights   []string // such as SELECT
	Granted  []string // Rights without the implicit SELECT
	Writers  []string // the producers that GRANT ... WRITERS has named
	// Restricted is set if GRANT or REVOKE has ended public read access to the relation.
	Restricted bool
}

// Members is implemented by a State that knows the network's roles and grants.
type Members interface {
	Members() []Member
	Grants() []Grant
}

// members returns the roles of the network, or nil if the state does not know them.
func (t *tables) members() []Member {
	if m, ok := t.State.(Members); ok {
		return m.Members()
	}
	return nil
}

// roleRows returns a row for each role of the network, or only for the session's role if the state
// knows no others.
func (t *tables) roleRows() (out []row) {
	all := t.members()
	out = append(out, row{"oid": databaseOwner, "rolname": "pg_database_owner", "rolconnlimit": -1})
	for i, name := range t.roles() {
		r := row{
			"oid": firstRole + i, "rolname": name, "rolinherit": true, "rolcanlogin": true,
			"rolreplication": true,
			"rolconnlimit":   -1,
		}
		if at := slices.IndexFunc(all, func(m Member) bool { return m.Name == name }); at >= 0 {
			m := all[at]
			r["rolcreatedb"], r["rolcreaterole"] = m.Creates, m.Org == m.Name
			if len(m.Settings) > 0 {
				r["rolconfig"] = m.Settings
			}
		}
		out = append(out, r)
	}
	return out
}

// memberships returns rows that list each sub-role as a member of its organisation.
func (t *tables) memberships() (out []row) {
	for _, m := range t.members() {
		if m.Org != "" && m.Org != m.Name {
			out = append(out, row{
				"roleid": t.owner(m.Org), "member": t.owner(m.Name), "grantor": t.owner(m.Org),
			})
		}
	}
	return out
}

// tableRights returns the overloads of has_table_privilege. A role has the privileges granted to it
// or to PUBLIC. If the state does not know the grants, every role has SELECT.
func (t *tables) tableRights() (out []*catalog.Function) {
	const dot = "\x01" // a separator that occurs in no name
	given, users, ids := map[string][]string{}, map[string]string{}, map[string]string{}
	m, known := t.State.(Members)
	if known {
		for _, g := range m.Grants() {
			given[g.Role+dot+strconv.Itoa(int(g.Relation))] = g.Rights
		}
	}
	for i, name := range t.roles() {
		users[strconv.Itoa(firstRole+i)] = name
	}
	for _, r := range t.Catalog().All() {
		ids[r.Name] = strconv.Itoa(int(r.ID))
	}
	b, err := json.Marshal(given)
	invariant.Check(err == nil, "pgcatalog: %v", err)
	list, bad := value.Parse(string(b), value.Of(value.JSONB))
	if bad != nil { // too large for a jsonb value: report no privileges
		list, _ = value.Parse("{}", value.Of(value.JSONB))
	}
	grants := expr.Const{D: list, T: value.Of(value.JSONB)}
	add := func(role, relation expr.Expr, args ...value.Kind) {
		right := call("upper", argument(len(args)-1, text))
		by := func(role expr.Expr) expr.Expr {
			key := call("||", call("||", role, textOf(dot)), cast(relation, text))
			return &expr.Coalesce{T: value.Of(truth), Args: []expr.Expr{
				call("?", call("->", grants, key), right), constant(false, value.Of(truth)),
			}}
		}
		may := []expr.Expr{by(role), by(textOf(""))}
		if !known {
			may = append(may, call("=", right, textOf("SELECT")))
		}
		out = append(out, function("has_table_privilege", &expr.Or{Args: may}, args...))
	}
	self := textOf(t.Role)
	add(self, t.relationID(), text, text)
	add(self, argument(0, number), number, text)
	add(argument(0, text), lookup(ids, argument(1, text)), text, text, text)
	add(argument(0, text), argument(1, number), text, number, text)
	add(lookup(users, argument(0, number)), argument(1, number), number, number, text)
	return out
}
