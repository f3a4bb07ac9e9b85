package migrate

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/stream/catalog"
	"weir/stream/value"
)

// change is a statement that brings the network closer to the folder.
type change struct {
	sql    string
	object *object // as the folder has it, unless it is dropped or renamed
	loses  string
	stops  string // why those who follow the object's rows cannot continue
	// removes is set if it only takes something away. The readers of the object then need not wait
	// for it; it is more likely to wait for them.
	removes bool
	// detail is set if nothing has to wait for it either, as for a policy, which can read the views
	// of its own table.
	detail  bool
	scans   bool   // it reads all rows of the object
	column  string // that it drops or retypes
	defines bool   // it creates or replaces the object
	// numbers is the existing column that it gives a new sequence, which ignores its values.
	numbers string
	// carries is the sequence whose position it helps to pass on. The plan fails with such a change,
	// because the next comparison would go on without the position.
	carries uint32

	// retry returns a variant to try at once after a rejection, or nil.
	retry func(*tx.Reject) *change
	// The last resorts: to drop the views that are in the way, or to rename the object, so that it is
	// created anew and dropped once nothing uses it.
	dropsViews, setsAside bool
}

// differ computes the changes from the current model to the desired one.
type differ struct {
	now     *definitions
	current *model
	folder  *folder
	desired *model
	party   func(role string) string

	removals, changes []change
	err               error
}

// diff returns what is known to be needed next, removals first. The parts of a new object that its
// CREATE statement lacks, and its owner, follow from the next comparison.
func (d *differ) diff() ([]change, error) {
	for _, want := range d.desired.objects {
		if want.kind != kindRole && len(d.changes) > 0 && d.changes[0].object.kind == kindRole {
			return d.changes, d.err // a new role brings its schema
		}
		if have := d.current.byKey[want.key()]; have != nil && have.kind == want.kind {
			d.compare(have, want)
		} else if have != nil || !d.detachSerial(want) {
			d.add(creation(want))
		}
	}
	for _, have := range slices.Backward(d.current.objects) {
		want := d.desired.byKey[have.key()]
		if (want == nil || want.kind != have.kind) && have.kind != kindRole && have.kind != kindSchema {
			d.add(removal(have))
		}
	}
	return append(d.removals, d.changes...), d.err
}

func (d *differ) add(c change) {
	if c.removes {
		d.removals = append(d.removals, c)
	} else {
		d.changes = append(d.changes, c)
	}
}

func creation(o *object) change {
	c := change{sql: o.create, object: o, defines: true}
	if o.kind == kindMaterializedView {
		c.retry = fromRetained(c, defineView(o, "CREATE", nil, " FROM RETAINED"))
	}
	return c
}

func removal(o *object) change {
	return change{
		sql: "DROP " + strings.ToUpper(o.kind) + " " + o.name, object: o, loses: o.loses,
		stops: "it is dropped", removes: true, dropsViews: true,
	}
}

// fromRetained returns the retry of a view that would need expired rows.
func fromRetained(c change, text string) func(*tx.Reject) *change {
	return func(rej *tx.Reject) *change {
		if rej.SQLState != "55000" || !strings.Contains(rej.Message+rej.Hint, "FROM RETAINED") {
			return nil
		}
		c.sql, c.loses = text, "all that "+c.object.name+" would compute from expired or erased rows"
		return &c
	}
}

// ownerOf returns the role that is to own an existing object. Unless the folder names it, that is
// the owner of the schema or one of its sub-roles, and anybody in public.
func (d *differ) ownerOf(have, want *object) string {
	switch {
	case want.owner != "":
		return want.owner
	case want.schemaOwner == "" || d.party(have.owner) == want.schemaOwner:
		return have.owner
	}
	return want.schemaOwner
}

func (d *differ) compare(have, want *object) {
	owner := d.ownerOf(have, want)
	if owner != have.owner {
		d.add(change{sql: want.transfer(owner), object: want})
	}
	// A relation loses privileges when it is handed over, and its owner needs none.
	skip := func(p *part) bool {
		return p.class == classGrant &&
			(owner != have.owner || strings.HasSuffix(p.name, " TO "+quote(owner)))
	}
	switch {
	case want.kind == kindType && have.relation.IsEnum() != want.relation.IsEnum(),
		want.kind == kindDomain &&
			have.part(classDefinition, "").body != want.part(classDefinition, "").body:
		d.add(setAside(d.current, have))
		return
	case want.kind == kindType && want.relation.IsEnum():
		if !d.compareLabels(have, want) {
			return
		}
		skip = func(p *part) bool { return p.class == classLabel }
	case want.isView():
		replaces, granted := d.compareQueries(have, want), skip
		skip = func(p *part) bool {
			return p.class == classColumn || p.class == classDefinition ||
				p.class == classOption && p.inline && (replaces || p.add == "") || granted(p)
		}
	}
	d.compareParts(have, want, skip)
}

// compareLabels adds labels to an enum. For any other change, a new type replaces it. It
// reports whether the enum stays.
func (d *differ) compareLabels(have, want *object) bool {
	old := have.relation.Labels()
	kept := slices.DeleteFunc(want.relation.Labels(), func(l string) bool {
		return !slices.Contains(old, l)
	})
	if !slices.Equal(kept, old) {
		d.add(setAside(d.current, have))
		return false
	}
	for i, p := range want.parts {
		if p.class != classLabel || have.part(classLabel, p.name) != nil {
			continue
		}
		if i == 0 && len(old) > 0 {
			p.add += " BEFORE " + sqlquote.Literal(old[0])
		}
		d.add(change{sql: p.add, object: want})
	}
	return true
}

func setAside(current *model, o *object) change {
	name := spareName(o.bare, func(name string) bool {
		return current.find(namespace(o.kind), o.schema, name) != nil
	})
	return change{sql: o.alter() + "RENAME TO " + quote(name), object: o}
}

// spareName returns a name for an object that must make way for another.
func spareName(former string, taken func(string) bool) string {
	name := strings.ToValidUTF8(former[:min(len(former), 48)], "") + "_replaced"
	for n := 2; taken(name); n++ {
		name = fmt.Sprint(strings.TrimRight(name, "0123456789"), n)
	}
	return name
}

// compareQueries replaces a view if its query, its columns or the types of its inputs differ.
func (d *differ) compareQueries(have, want *object) (replaces bool) {
	c := change{object: want, dropsViews: true, defines: true}
	var reset []string
	for _, p := range have.parts {
		switch now := want.part(p.class, p.name); {
		case p.class == classColumn && now == nil:
			c.stops = "its column " + quote(p.name) + " is dropped"
		case p.class == classColumn && now.body != p.body:
			c.stops = "its column " + quote(p.name) + " gets another type"
		case p.class == classOption && p.inline && now == nil && want.kind == kindMaterializedView:
			reset = append(reset, p.name+" = DEFAULT")
		}
	}
	lacks := func(a, b *object) bool {
		return slices.ContainsFunc(a.parts, func(p part) bool {
			other := b.part(p.class, p.name)
			return p.inline && p.add == "" && (other == nil || other.body != p.body)
		})
	}
	if !lacks(have, want) && !lacks(want, have) && !d.inputRetyped(have, want) {
		return false
	}
	if c.stops == "" && !slices.Equal(keyOf(have.relation), keyOf(want.relation)) {
		c.stops = "it gets another key"
	}
	from := d.folder.from[want.id]
	if from == "" && have.relation.Options.Get(catalog.OptionCutover) != "" {
		c.loses = losesFormulas(want)
	}
	c.sql = defineView(want, "CREATE OR REPLACE", reset, from)
	if want.kind == kindMaterializedView {
		c.retry = fromRetained(c, defineView(want, "CREATE OR REPLACE", reset, from+" FROM RETAINED"))
	}
	d.add(c)
	return true
}

func losesFormulas(view *object) string {
	return "the earlier formulas of " + view.name + ", so that all periods get the new one"
}

func (d *differ) inputRetyped(have, want *object) bool {
	types := scanned(d.folder.cat, want.relation)
	for column, old := range scanned(d.now.cat, have.relation) {
		if types[column] != "" && types[column] != old {
			return true
		}
	}
	return false
}

func (d *differ) compareParts(have, want *object, skip func(*part) bool) {
	// The attributes of a column wait while it is being added, dropped or retyped.
	moving := func(column string) bool {
		a, b := have.part(classColumn, column), want.part(classColumn, column)
		return column != "" && (a == nil || b == nil || a.body != b.body)
	}
	renamed, renumbered := d.renameParts(have, want), d.renumbered(have, want)
	for _, p := range slices.Backward(have.parts) {
		now := want.part(p.class, p.name)
		switch {
		case renumbered[p.name] != nil && (p.class == classDefault || p.class == classIdentity):
		case skip(&p) || renamed[p.name] && p.renameable():
		case p.class == classSequence || p.class == classNumbering: // they go with the default
		case moving(p.column):
			// A default would have to be cast, even one that stays the same.
			if p.class == classDefault && p.add != "" && want.part(classColumn, p.column) != nil &&
				(now == nil || now.body != p.body) {
				d.dropPart(have, &p)
			}
		case p.class == classGenerated && now != nil && now.body != p.body:
			d.dropPart(have, have.part(classColumn, p.column))
		case now == nil || now.body != p.body && now.alter == "":
			d.dropPart(have, &p)
		}
	}
	for _, p := range want.parts {
		old := have.part(p.class, p.name)
		switch {
		case skip(&p) || renamed[p.name] && p.renameable() || moving(p.column):
		case old != nil && (old.body == p.body || p.alike != "" && old.body == p.alike):
		case p.class == classGenerated && old != nil: // its column is added again
		case p.class == classNumbering && old == nil: // it comes with the identity or default
		case renumbered[p.name] != nil && p.createsSequence():
			d.carryNumbers(have, want, &p)
		case renumbered[p.name] != nil && (p.class == classSequence || p.class == classNumbering):
		case p.class == classSequence:
			if old != nil {
				text := "ALTER SEQUENCE " + qualify(have.schema, old.body) + " RENAME TO " + quote(p.body)
				d.add(change{sql: text, object: want})
			}
		case old != nil && p.alter != "":
			d.alterPart(have, want, old, &p)
		case p.add == "":
			d.refuse(want, &p)
		default:
			d.addPart(have, want, &p)
		}
	}
}

func (d *differ) addPart(have, want *object, p *part) {
	c := change{
		sql: p.add, object: want, loses: shortens(have, want, p.name), detail: !p.inline,
		scans: want.kind == "table" && (p.class == classConstraint || p.class == classNotNull),
	}
	if p.createsSequence() {
		c.numbers = p.name
	}
	d.prepare(want, p)
	d.add(c)
}

func (d *differ) prepare(want *object, p *part) {
	for _, text := range p.prepare {
		d.add(change{sql: text, object: want, detail: p.class == classReaders})
	}
}

func (p *part) renameable() bool { return p.class == classConstraint || p.class == classIndex }

// renameParts renames the constraints and indexes that differ in nothing else, as those of a
// renamed table do. It returns their old and new names.
func (d *differ) renameParts(have, want *object) map[string]bool {
	renamed := map[string]bool{}
	for _, p := range have.parts {
		if !p.renameable() || want.part(p.class, p.name) != nil {
			continue
		}
		i := slices.IndexFunc(want.parts, func(q part) bool {
			return q.class == p.class && q.body == p.body && have.part(q.class, q.name) == nil &&
				!renamed[q.name]
		})
		if i < 0 {
			continue
		}
		to := want.parts[i].name
		text := have.alter() + "RENAME CONSTRAINT " + quote(p.name) + " TO " + quote(to)
		if p.class == classIndex {
			text = "ALTER INDEX " + qualify(have.schema, p.name) + " RENAME TO " + quote(to)
		}
		d.add(change{sql: text, object: want})
		renamed[p.name], renamed[to] = true, true
	}
	return renamed
}

func (d *differ) dropPart(o *object, p *part) {
	c := change{sql: p.drop, object: o, loses: p.loses, removes: true}
	if p.class == classColumn {
		c.column, c.dropsViews, c.stops = p.name, true, "its column "+quote(p.name)+" is dropped"
	}
	if d.add(c); p.drop == "" {
		d.refuse(o, p)
	}
}

func (d *differ) alterPart(have, want *object, old, p *part) {
	c := change{
		sql: p.alter, object: want, loses: shortens(have, want, p.name), detail: p.class == classReaders,
	}
	switch p.class {
	case classDefinition:
		c.setsAside = namespace(want.kind) == "function"
	case classReaders:
		d.prepare(want, p)
		if p.alike == readersPublic {
			c.loses = losesPrivacy(want)
		}
	case classColumn:
		c.column, c.dropsViews, c.scans = p.name, true, want.kind == "table"
		c.stops = "its column " + quote(p.name) + " gets another type"
		if mayRound(typeOf(have, p.name), typeOf(want, p.name)) {
			c.loses = fmt.Sprintf("what %s cannot hold of %s.%s, now %s", p.body, want.name,
				quote(p.name), old.body)
		}
		cast := c
		// An explicit cast would cut text that is too long, so it is only for types without another.
		cast.sql += " USING " + quote(p.name) + "::text::" + p.body
		c.retry = func(rej *tx.Reject) *change {
			if rej.SQLState != "42804" {
				return nil
			}
			return &cast
		}
	}
	d.add(c)
}

func typeOf(o *object, column string) value.Type {
	i := slices.IndexFunc(o.relation.Columns, func(c catalog.Column) bool { return c.Name == column })
	return o.relation.Columns[i].Type
}

// mayRound reports whether a conversion can succeed and yet change a value.
func mayRound(from, to value.Type) bool {
	integer := func(t value.Type) bool { return serialTypes[t.Kind] != "" }
	switch {
	case to.Kind == value.Text, integer(from) && (integer(to) || to.Kind == value.Numeric):
		return false
	case from.Kind == value.Numeric && to.Kind == value.Numeric:
		precision, scale := from.NumericModifier()
		p, s := to.NumericModifier()
		return p != 0 && (precision == 0 || s < scale)
	}
	return from.Kind != value.Float4 || to.Kind != value.Float8
}

// shortens returns what is lost if an option lowers the retention of a relation.
func shortens(have, want *object, option string) string {
	if !strings.HasPrefix(option, "retention") && option != "history_retention" ||
		want.part(classOption, option) == nil {
		return ""
	}
	from, to := have.relation.Retention, want.relation.Retention
	if option == "retention_bytes" && (from.Bytes == 0 || to.Bytes < from.Bytes) ||
		option != "retention_bytes" && (from.Micros == 0 || to.Micros < from.Micros) {
		return "the rows of " + want.name + " that exceed the new " + option
	}
	return ""
}

func (d *differ) refuse(o *object, p *part) {
	d.err = &api.Error{
		SQLState: "0A000",
		Message: fmt.Sprintf("no statement can change the %s of %s %s",
			strings.TrimSpace(string(p.class)+" "+p.name), o.kind, o.name),
		Hint: "Define the new " + o.kind + " under another name, and keep the old one for its rows.",
	}
}
