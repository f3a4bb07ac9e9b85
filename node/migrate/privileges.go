package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/entries"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Who reads a relation besides its grantees. By default, everybody reads a table, and those who
// read its inputs read a view.
const (
	readersDefault = ""
	readersPublic  = "public"
	readersPrivate = "private"
)

// grant is one privilege of a role, which is "" for PUBLIC.
type grant struct {
	role, privilege string
	column          string // "" for the whole relation
}

// privileges has the grants on objects by their ids, each with its WRITERS. SELECT
// and EXECUTE for PUBLIC are in readers instead.
type privileges struct {
	grants  map[uint32]map[grant][]string
	readers map[uint32]string
}

func newPrivileges() privileges {
	return privileges{map[uint32]map[grant][]string{}, map[uint32]string{}}
}

func (p privileges) set(id uint32, g grant, writers []string, revoke bool) {
	if g == (grant{privilege: "EXECUTE"}) {
		if p.readers[id] = readersDefault; revoke {
			p.readers[id] = readersPrivate
		}
		return
	}
	if g.privilege == "SELECT" {
		public := g == grant{privilege: "SELECT"}
		switch {
		case public && !revoke:
			p.readers[id] = readersPublic
		case public || !revoke && p.readers[id] == readersDefault:
			p.readers[id] = readersPrivate
		}
		if public {
			return
		}
	}
	if p.grants[id] == nil {
		p.grants[id] = map[grant][]string{}
	}
	if g.privilege != "INSERT" {
		writers = nil
	}
	writers = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.grants[id][g], writers))))
	if p.grants[id][g] = writers; revoke {
		delete(p.grants[id], g)
	}
}

func readPrivileges(roles entries.AuthUnit, cat *catalog.Catalog) privileges {
	p := newPrivileges()
	for _, g := range entries.Grants(roles, cat, true) {
		if r := cat.Object(g.Relation); r.Exists() && r.Owner() == g.Role {
			g.Granted = nil
		}
		if inherits, _ := auth.InheritsReaders(roles, g.Relation); g.Restricted && !inherits {
			p.readers[g.Relation] = readersPrivate
		}
		for _, privilege := range g.Granted {
			p.set(g.Relation, grant{g.Role, privilege, ""}, g.Writers, false)
		}
		for i, list := range g.Columns {
			// The positions are those of the old query until a view switches, and the rest go then.
			name := cat.ByID(g.Relation).Columns[i].Name
			if slices.ContainsFunc(cat.Upcoming(g.Relation).Relation.Columns,
				func(c catalog.Column) bool { return c.Name == name }) {
				for _, privilege := range list {
					p.set(g.Relation, grant{g.Role, privilege, name}, nil, false)
				}
			}
		}
	}
	return p
}

var privilegeNames = map[sql.Privilege]string{
	sql.PrivInsert: "INSERT", sql.PrivSelect: "SELECT", sql.PrivUpdate: "UPDATE",
	sql.PrivDelete: "DELETE", sql.PrivReferences: "REFERENCES", sql.PrivCreate: "CREATE",
	sql.PrivUsage: "USAGE", sql.PrivRetract: "RETRACT", sql.PrivExecute: "EXECUTE",
}

// execute records a GRANT or REVOKE of the folder.
func (p privileges) execute(r *catalog.Relation, g *sql.Grant) {
	if r == nil {
		p.set(g.Relation, grant{g.Role, privilegeNames[sql.PrivExecute], ""}, nil, g.Revoke)
		return
	}
	for _, privilege := range g.Privileges {
		name := privilegeNames[privilege]
		if r.Kind == catalog.Numbers && privilege == sql.PrivInsert {
			name = "USAGE"
		}
		p.set(r.ID, grant{g.Role, name, ""}, g.Writers, g.Revoke)
	}
	for i, c := range r.Columns {
		for name, has := range map[string]bool{
			"SELECT": g.Columns.Select.Has(i), "INSERT": g.Columns.Insert.Has(i),
			"UPDATE": g.Columns.Update.Has(i),
		} {
			if has {
				p.set(r.ID, grant{g.Role, name, c.Name}, nil, g.Revoke)
			}
		}
	}
}

// privilegesOn adds the privileges on a relation, and on the sequences of its columns.
func (p *describer) privilegesOn(o *object) {
	on := o.name
	if o.relation.Kind == catalog.Numbers {
		on = "SEQUENCE " + on
	}
	open, restrict := "GRANT SELECT ON "+on+" TO PUBLIC", "REVOKE SELECT ON "+on+" FROM PUBLIC"
	readers := part{class: classReaders, body: p.privileges.readers[o.id], add: restrict}
	switch {
	case readers.body == readersPublic:
		readers.add = open
	case readers.body == readersPrivate:
	case p.public(o.id): // no statement restores the default, so use the one that is closest to it
		readers.inline, readers.add, readers.alike = true, open, readersPublic
	default:
		readers.inline, readers.alike = true, readersPrivate
	}
	readers.alter = readers.add
	o.parts = append(o.parts, readers)
	p.grants(o, o.id, on)
	for _, seq := range p.cat.Owned(o.id) {
		if p.implicit(seq) {
			p.grants(o, seq.ID, "SEQUENCE "+relationName(p.cat, seq))
		}
	}
}

// executePrivileges adds the privileges on a function.
func (p *describer) executePrivileges(o *object) {
	on := "ROUTINE " + o.name
	if p.privileges.readers[o.id] == readersPrivate {
		o.parts = append(o.parts, part{
			class: classGrant, name: "EXECUTE withheld from PUBLIC",
			add:  "REVOKE EXECUTE ON " + on + " FROM PUBLIC",
			drop: "GRANT EXECUTE ON " + on + " TO PUBLIC",
		})
	}
	p.grants(o, o.id, on)
}

// public reports whether every role can read a relation.
func (p *describer) public(id uint32) bool {
	r := p.cat.Source(id)
	if readers := p.privileges.readers[r.ID]; readers != readersDefault {
		return readers == readersPublic
	}
	return r.Kind != catalog.View && r.Kind != catalog.PlainView ||
		!slices.ContainsFunc(slices.Concat(r.Inputs, r.Uses), func(in uint32) bool {
			return p.cat.ByID(in) != nil && !p.public(in)
		})
}

func (p *describer) grants(o *object, id uint32, on string) {
	all := p.privileges.grants[id]
	for _, g := range slices.SortedFunc(maps.Keys(all), func(a, b grant) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.privilege, b.privilege),
			cmp.Compare(a.column, b.column))
	}) {
		what, role := g.privilege, "PUBLIC"
		if g.role != "" {
			role = quote(g.role)
		}
		if g.column != "" {
			what += " (" + quote(g.column) + ")"
		}
		var writers string
		for _, w := range all[g] {
			writers += ", " + quote(w)
		}
		if writers != "" {
			writers = " WRITERS (" + writers[2:] + ")"
		}
		what += " ON " + on
		o.parts = append(o.parts, part{
			class: classGrant, name: what + " TO " + role, body: writers, column: g.column,
			add: "GRANT " + what + " TO " + role + writers, drop: "REVOKE " + what + " FROM " + role,
		})
	}
}

// rowSecurity adds the policies of a relation before the switches that enforce them.
func (p *describer) rowSecurity(o *object) {
	r, security := o.relation, o.relation.RowSecurity()
	for _, policy := range security.Policies {
		text := strings.TrimSuffix(p.clauses.Policy(r, policy), ";")
		o.parts = append(o.parts, part{
			class: classPolicy, name: policy.Name, body: normalise(text), add: text,
			drop: "DROP POLICY " + quote(policy.Name) + " ON " + o.name,
		})
	}
	toggle := func(on bool, add, drop, loses string) {
		if alter := "ALTER TABLE " + o.name + " "; on {
			o.parts = append(o.parts, part{
				class: classOption, name: add, loses: loses,
				add: alter + add + " ROW LEVEL SECURITY", drop: alter + drop + " ROW LEVEL SECURITY",
			})
		}
	}
	toggle(security.Enabled, "ENABLE", "DISABLE", losesPrivacy(o))
	toggle(security.Forced, "FORCE", "NO FORCE", "")
	if r.Blinding() != 0 {
		o.option(catalog.OptionBlinded, "true", false)
	}
}

func losesPrivacy(o *object) string {
	return "the privacy of " + o.name + ", whose rows more roles can then read"
}
