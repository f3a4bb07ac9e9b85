package migrate

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/sysunits"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Who reads a relation besides its grantees under legacy.NewObjectsArePublic. By default, everybody
// then reads a table, and those who read its inputs read a view.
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

// privileges has the grants on objects by their ids, each with its WRITERS. EXECUTE for PUBLIC is
// in readers instead, and so is SELECT if new relations are public.
type privileges struct {
	grants  map[uint32]map[grant][]string
	readers map[uint32]string
	public  bool // new relations are
	// revoked has the roles from which USAGE on a schema has been revoked, or only "" for PUBLIC.
	revoked  map[uint32][]string
	defaults map[defaultGrant]bool
	rules    protocol.Rules
}

func newPrivileges(rules protocol.Rules) privileges {
	return privileges{
		grants: map[uint32]map[grant][]string{}, readers: map[uint32]string{},
		revoked: map[uint32][]string{}, defaults: map[defaultGrant]bool{},
		rules: rules, public: rules.Has(legacy.NewObjectsArePublic),
	}
}

func (g grant) grantee() string {
	if g.role == "" {
		return "PUBLIC"
	}
	return quote(g.role)
}

// setOnSchema records a GRANT or REVOKE of the folder on a schema.
func (p privileges) setOnSchema(id uint32, g grant, revoke bool) {
	if g.role != "" {
		p.set(id, g, nil, revoke)
	}
	if g.privilege != "USAGE" {
		return
	}
	ends := func(role string) bool { return role == g.role || g.role == "" }
	list := slices.DeleteFunc(p.revoked[id], ends)
	if revoke && !slices.Contains(list, "") {
		list = append(list, g.role)
	}
	p.revoked[id] = list
}

func (p privileges) set(id uint32, g grant, writers []string, revoke bool) {
	if g == (grant{privilege: "EXECUTE"}) {
		if p.readers[id] = readersPublic; revoke {
			p.readers[id] = readersPrivate
		}
		return
	}
	if g.privilege == "SELECT" && p.public {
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

func readPrivileges(roles sysunits.AuthUnit, cat *catalog.Catalog) privileges {
	version, _ := auth.LoadProtocol(roles)
	p := newPrivileges(protocol.For(version))
	p.readDefaults(roles, cat)
	for _, g := range sysunits.Grants(roles, cat, true) {
		if g.Revoked {
			p.revoked[g.Relation] = append(p.revoked[g.Relation], g.Role)
		}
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
	for _, f := range cat.Functions("") {
		if callers, _ := auth.CallersOf(roles, f.ID); callers == auth.OwnOrganisation {
			p.readers[f.ID] = readersDefault
		} else if callers == auth.AllCallers {
			p.readers[f.ID] = readersPublic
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
	if p.privileges.public {
		p.legacyReaders(o, on)
	}
	p.grants(o, o.id, on)
	for _, seq := range p.cat.Owned(o.id) {
		if p.implicit(seq) {
			p.grants(o, seq.ID, "SEQUENCE "+relationName(p.cat, seq))
		}
	}
}

// executePrivileges adds the privileges on a function.
func (p *describer) executePrivileges(o *object, f *catalog.Function) {
	on := "ROUTINE " + o.name
	open, restrict := "GRANT EXECUTE ON "+on+" TO PUBLIC", "REVOKE EXECUTE ON "+on+" FROM PUBLIC"
	callers := p.privileges.readers[o.id]
	readers := part{class: classReaders, inline: true, add: open}
	switch {
	case !sysunits.IsDefiner(f) || p.privileges.rules.Has(legacy.EverybodyCallsDefiners):
		if callers == readersPrivate {
			o.parts = append(o.parts, part{
				class: classGrant, name: "EXECUTE withheld from PUBLIC", add: restrict, drop: open,
			})
		}
	case callers == readersDefault: // only an open routine that becomes a definer gets those
		readers.prepare = []string{"ALTER " + on + " SECURITY INVOKER", open}
		readers.add = "ALTER " + on + " SECURITY DEFINER"
	case callers == readersPrivate:
		readers.body, readers.inline, readers.add = callers, false, restrict
	default:
		readers.body, readers.inline = callers, false
	}
	readers.alter = readers.add
	o.parts = append(o.parts, readers)
	p.grants(o, o.id, on)
}

// schemaPrivileges adds the privileges on a schema. Granting USAGE to PUBLIC ends all revocations,
// and the next comparison repeats those that remain.
func (p *describer) schemaPrivileges(o *object) {
	on := "SCHEMA " + o.name
	for _, role := range slices.Sorted(slices.Values(p.privileges.revoked[o.id])) {
		if role == "" || role != o.owner {
			from := grant{role: role}.grantee()
			o.parts = append(o.parts, part{
				class: classGrant, name: "USAGE withheld from " + from,
				add: "REVOKE USAGE ON " + on + " FROM " + from, drop: "GRANT USAGE ON " + on + " TO PUBLIC",
			})
		}
	}
	p.grants(o, o.id, on)
}

func (p *describer) grants(o *object, id uint32, on string) {
	p.withoutDefaults(o, id, on)
	all := p.privileges.grants[id]
	for _, g := range slices.SortedFunc(maps.Keys(all), func(a, b grant) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.privilege, b.privilege),
			cmp.Compare(a.column, b.column))
	}) {
		what, role := g.privilege, g.grantee()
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
		loses := ""
		if policy.Restrictive && security.Enabled {
			loses = losesPrivacy(o)
		}
		o.parts = append(o.parts, part{
			class: classPolicy, name: policy.Name, body: normalise(text), add: text, loses: loses,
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
	toggle(security.Forced, "FORCE", "NO FORCE", losesPrivacy(o))
	if r.Blinding() != 0 {
		o.option(catalog.OptionBlinded, "true", false)
	}
}

func losesPrivacy(o *object) string {
	return "the privacy of " + o.name + ", whose rows more roles can then read"
}
