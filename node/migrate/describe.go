package migrate

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/units"
	"weir/internal/sqlquote"
	"weir/node/pgcatalog"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/bind"
	"weir/stream/sql/parse"
)

// definitions is a catalog, with what the replicated state keeps beside it.
type definitions struct {
	cat        *catalog.Catalog
	privileges privileges
	joint      map[string]auth.Joint
	servers    map[uint32][]string // of each linked relation
	// withModules puts the code of a function in WebAssembly in the place of its hash, for a network
	// that may not have it.
	withModules bool
	// home is the schema of a folder's unqualified definitions, and "" for a network.
	home string
}

// readDefinitions reads the definitions of a snapshot or a trial. A view that is being replaced has
// its new query.
func readDefinitions(cat *catalog.Catalog, unit func(kind byte) *replicated.Overlay) *definitions {
	roles := unit(units.KindAuth)
	d := &definitions{
		cat: cat.Next(), privileges: readPrivileges(roles, cat), joint: auth.JointRoles(roles),
		servers: map[uint32][]string{},
	}
	for _, l := range link.All(unit(units.KindLinks)) {
		if l.State != link.Dropped {
			d.servers[l.Relation] = append(d.servers[l.Relation], l.Server)
		}
	}
	return d
}

// schemaNames returns the names of all schemas.
func schemaNames(cat *catalog.Catalog) []string {
	names := []string{catalog.PublicName}
	for _, s := range cat.Schemas() {
		names = append(names, s.Name)
	}
	return names
}

// managed returns the objects of a schema that a folder can define, in the order of their ids.
func managed(cat *catalog.Catalog, schema uint32) (out []catalog.Object) {
	for _, r := range slices.Concat(cat.All(), cat.Types()) {
		if r.Schema == schema && r.Of == 0 && !r.System() {
			out = append(out, catalog.Object{Relation: r})
		}
	}
	for _, f := range cat.Functions("") {
		if f.Schema == schema && !f.IsModel() {
			out = append(out, catalog.Object{Function: f})
		}
	}
	slices.SortFunc(out, func(a, b catalog.Object) int { return int(a.ID()) - int(b.ID()) })
	return out
}

// describer prints definitions. Its catalog has an empty search path, so all names are qualified.
type describer struct {
	definitions
	clauses     pgcatalog.Clauses
	constraints map[uint32][]pgcatalog.Constraint
}

// model describes the objects of the given schemas.
func (d *definitions) model(schemas []string) *model {
	p := &describer{definitions: *d, clauses: pgcatalog.ClausesOf(d.cat)}
	p.cat, p.constraints = d.cat.Along([]string{}), p.clauses.Constraints()
	m := &model{byKey: map[string]*object{}}
	for _, name := range slices.Sorted(maps.Keys(d.joint)) {
		if slices.Contains(schemas, name) {
			m.add(jointRole(name, d.joint[name]))
		}
	}
	var all []catalog.Object
	for _, name := range schemas {
		if id, ok := d.cat.SchemaNamed(name); ok {
			m.add(p.schema(id))
			all = append(all, managed(d.cat, id)...)
		}
	}
	slices.SortFunc(all, func(a, b catalog.Object) int { return int(a.ID()) - int(b.ID()) })
	for _, def := range all {
		if def.Relation == nil || !p.implicit(def.Relation) {
			m.add(p.object(def))
		}
	}
	return m
}

func jointRole(name string, j auth.Joint) *object {
	o := &object{kind: kindRole, schema: name, bare: name, name: quote(name)}
	members := make([]string, len(j.Members))
	for i, m := range j.Members {
		members[i] = quote(m)
	}
	body := fmt.Sprintf("JOINT (%s) WITH (approvals = %d, share = %d)", strings.Join(members, ", "),
		j.Approvals, j.Share)
	o.create = "CREATE ROLE " + o.name + " " + body
	o.parts = []part{{class: classDefinition, body: body, inline: true, alter: o.alter() + body}}
	return o
}

func (p *describer) schemaOwner(id uint32) string {
	if s := p.cat.SchemaByID(id); s != nil {
		return s.Owner
	}
	return ""
}

func (p *describer) schema(id uint32) *object {
	name, owner := p.cat.SchemaName(id), p.schemaOwner(id)
	o := &object{
		kind: kindSchema, schema: name, bare: name, name: quote(name), id: id, owner: owner,
		schemaOwner: owner, create: "CREATE SCHEMA IF NOT EXISTS " + quote(name),
	}
	if owner != "" {
		o.create += " AUTHORIZATION " + quote(owner)
	}
	p.schemaPrivileges(o)
	p.defaultPrivileges(o)
	return o
}

// header returns an object with nothing but its identity.
func (p *describer) header(def catalog.Object) *object {
	at := def.Named()
	o := &object{
		kind: def.Kind(), schema: p.cat.SchemaName(at.Schema), bare: at.Name, name: nameOf(p.cat, def),
		id: def.ID(), relation: def.Relation, owner: def.Owner(), schemaOwner: p.schemaOwner(at.Schema),
	}
	if f := def.Function; f != nil {
		o.name += deparse.Signature(f, p.cat)
	}
	return o
}

func (p *describer) object(def catalog.Object) *object {
	o := p.header(def)
	reads := def.Reads()
	if f := def.Function; f != nil { // a standard body keeps the meaning that it is created with
		for _, b := range f.Options.BodyBindings() {
			reads = append(reads, b.ID)
		}
	}
	for _, id := range reads {
		in := p.cat.Object(id)
		if in.Derived() {
			in = p.cat.Object(in.Relation.Of)
		}
		if in.Exists() {
			o.reads = append(o.reads, p.header(in).key())
		}
	}
	switch r := def.Relation; {
	case r == nil:
		p.function(o, def.Function)
	case r.IsEnum():
		enum(o)
	case r.IsComposite():
		p.composite(o)
	case r.IsDomain():
		p.domain(o)
	case r.Kind == catalog.Numbers:
		p.sequence(o)
	case o.isView():
		p.view(o)
	default:
		p.table(o)
	}
	if r := def.Relation; r != nil && r.Kind != catalog.Enum {
		p.indexes(o)
		p.rowSecurity(o)
		p.triggers(o)
		p.comments(o)
		p.privilegesOn(o)
	} else if r != nil {
		p.comments(o)
	} else if r == nil && !def.Function.IsModel() {
		p.executePrivileges(o, def.Function)
	}
	return o
}

// function describes a function. A plan runs under the path of its role, and the names in the body
// of a routine cannot be qualified for it. One in another schema therefore gets a SET clause.
func (p *describer) function(o *object, f *catalog.Function) {
	p.functionAsWritten(o, f)
	r := f.Routine()
	if r == nil || p.home == "" || o.schema == p.home || f.Schema == catalog.Public ||
		r.Settings.Get(bind.SearchPathSetting) != "" {
		return
	}
	pinned, written := *f, o.parts[0].body
	r.Settings = r.Settings.With(bind.SearchPathSetting,
		strings.Join(slices.Compact(r.Path), "\x00")+"\x00")
	pinned.SetRoutine(r)
	p.functionAsWritten(o, &pinned)
	o.parts[0].alike = written
}

func (p *describer) functionAsWritten(o *object, f *catalog.Function) {
	text := strings.TrimSpace(deparse.Function(f, p.cat))
	t := tokenise(text)
	if t.skip("create"); t.skip("or", "replace") || len(t) > 0 {
		text = text[t[0].Start:]
	}
	for _, t := range tokenise(text) { // the catalog has these two in lower case
		if t.Kind == parse.Word && (t.Text == "returns" || t.Text == "return") {
			text = text[:t.Start] + strings.ToUpper(t.Text) + text[t.End:]
		}
	}
	settings := sql.RecordedSettings(f.Options)
	body := normalise(sql.WithSettings(text, settings))
	if m := f.Module(); m != nil && p.withModules && p.cat.Blob(m.Hash) != nil {
		code := base64.StdEncoding.EncodeToString(p.cat.Blob(m.Hash).Bytes())
		text = strings.Replace(text, m.Hash.String(), code, 1)
	}
	o.create = sql.WithSettings("CREATE "+text, settings)
	o.parts = []part{{
		class: classDefinition, body: body, inline: true,
		alter: sql.WithSettings("CREATE OR REPLACE "+text, settings),
	}}
	o.comment(strings.ToUpper(o.kind)+" "+o.name, "", f.Options.Get(catalog.OptionComment))
}

var firing = map[byte]string{'D': "DISABLE", 'A': "ENABLE ALWAYS", 'R': "ENABLE REPLICA"}

func (p *describer) triggers(o *object) {
	for _, t := range o.relation.Triggers() {
		text, name := deparse.Trigger(o.relation, &t, p.cat, true), quote(t.Name)
		o.parts = append(o.parts, part{
			class: classTrigger, name: t.Name, body: normalise(text), add: text,
			drop: "DROP TRIGGER " + name + " ON " + o.name,
		})
		if verb := firing[t.Enabled]; verb != "" {
			set := o.alter() + verb + " TRIGGER " + name
			o.parts = append(o.parts, part{
				class: classFiring, name: t.Name, body: verb, add: set, alter: set,
				drop: o.alter() + "ENABLE TRIGGER " + name,
			})
		}
		o.comment("TRIGGER "+name+" ON "+o.name, "", t.Comment)
	}
}

func enum(o *object) {
	labels := o.relation.Labels()
	for i, label := range labels {
		labels[i] = sqlquote.Literal(label)
		add := o.alter() + "ADD VALUE " + labels[i]
		if i > 0 {
			add += " AFTER " + labels[i-1]
		}
		o.parts = append(o.parts, part{class: classLabel, name: label, inline: true, add: add})
	}
	o.create = "CREATE TYPE " + o.name + " AS ENUM (" + strings.Join(labels, ", ") + ")"
}

func (p *describer) comments(o *object) {
	r := o.relation
	for _, c := range r.Comments {
		var on, column string
		switch c.On {
		case catalog.OnRelation:
			on = strings.ToUpper(strings.Replace(o.kind, "stream", "table", 1)) + " " + o.name
		case catalog.OnColumn:
			if r.Columns[c.Number].Dropped() {
				continue
			}
			column = r.Columns[c.Number].Name
			on = "COLUMN " + o.name + "." + quote(column)
		case catalog.OnConstraint:
			if on = "CONSTRAINT " + quote(c.Name) + " ON " + o.name; r.IsDomain() {
				on = "CONSTRAINT " + quote(c.Name) + " ON DOMAIN " + o.name
			}
		case catalog.OnIndex:
			x := p.cat.IndexByID(c.Number)
			if x == nil {
				continue
			}
			on = "INDEX " + qualify(o.schema, x.Name)
		}
		o.comment(on, column, c.Text)
	}
}

// comment adds a comment, unless its text is "".
func (o *object) comment(on, column, text string) {
	if text == "" {
		return
	}
	set := "COMMENT ON " + on + " IS " + sqlquote.Literal(text)
	o.parts = append(o.parts, part{
		class: classComment, name: on, body: text, column: column, add: set, alter: set,
		drop: "COMMENT ON " + on + " IS NULL",
	})
}

func (p *describer) indexes(o *object) {
	for _, x := range p.cat.Indexes(o.id) {
		if u := o.relation.UniqueBy(x.ID); u != nil && !u.Index {
			continue // a constraint
		}
		text := pgcatalog.IndexText(p.cat, o.relation, x)
		text = strings.Replace(text, o.name+" USING btree", o.name, 1)
		o.parts = append(o.parts, part{
			class: classIndex, name: x.Name, body: strings.Replace(text, "INDEX "+quote(x.Name), "", 1),
			add: text, drop: "DROP INDEX " + qualify(o.schema, x.Name),
		})
	}
}

// option adds a storage parameter, unless its value is "".
func (o *object) option(name, value string, inline bool) {
	if value == "" {
		return
	}
	alter := o.alter()
	if name == catalog.OptionBlinded {
		alter = "ALTER TABLE " + o.name + " "
	}
	set := alter + "SET (" + name + " = " + value + ")"
	o.parts = append(o.parts, part{
		class: classOption, name: name, body: value, inline: inline, add: set, alter: set,
		drop: alter + "RESET (" + name + ")",
	})
}

// with returns the WITH clause that has the inline options so far, and more.
func (o *object) with(more ...string) string {
	var list []string
	for _, p := range o.parts {
		if p.class == classOption && p.inline {
			list = append(list, p.name+" = "+p.body)
		}
	}
	if list = append(list, more...); len(list) == 0 {
		return ""
	}
	return " WITH (" + strings.Join(list, ", ") + ")"
}

func (p *describer) backlogRetention(o *object) {
	if micros, set := o.relation.BacklogRetention(); set {
		o.option(catalog.OptionBacklogRetention, duration(micros), false)
	}
}
