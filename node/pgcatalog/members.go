package pgcatalog

import "slices"

// Member is a role of the network.
type Member struct {
	Name     string
	Org      string // the role's organisation: its own name for an organisation, "" for none
	Creates  bool
	Settings []string // set by ALTER ROLE, as name=value
	Joint    []string // the members of a joint role
	NoLogin  bool
	// Granted lists the roles that have been granted to it, and Groups adds those that it has through
	// them.
	Granted, Groups []string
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
	Columns    map[int][]string // the privileges on single columns, by position
	Revoked    bool             // USAGE on the schema has been revoked from the role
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
			r["rolcanlogin"] = !m.NoLogin
			if len(m.Settings) > 0 {
				r["rolconfig"] = m.Settings
			}
		}
		out = append(out, r)
	}
	return out
}

// memberships returns a row for each granted role, and lists each sub-role as a member of its
// organisation.
func (t *tables) memberships() (out []row) {
	all, orgs := t.members(), map[string]string{}
	for _, m := range all {
		orgs[m.Name] = m.Org
	}
	for _, m := range all {
		if m.Org != "" && m.Org != m.Name {
			out = append(out, row{
				"roleid": t.owner(m.Org), "member": t.owner(m.Name), "grantor": t.owner(m.Org),
			})
		}
		for _, group := range m.Granted {
			out = append(out, row{
				"roleid": t.owner(group), "member": t.owner(m.Name), "grantor": t.owner(orgs[group]),
			})
		}
	}
	return out
}
