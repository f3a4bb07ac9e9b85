package migrate

import (
	"slices"
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// sequenceOf returns the sequence whose values a column takes by default, or nil.
func sequenceOf(cat *catalog.Catalog, o *object, column string) *catalog.Relation {
	columns := o.relation.Columns
	i := slices.IndexFunc(columns, func(c catalog.Column) bool { return c.Name == column })
	if i < 0 {
		return nil
	}
	ids := sql.DefaultSequences(columns[i])
	if len(ids) != 1 || columns[i].Identity == catalog.NoIdentity &&
		!strings.HasPrefix(pgcatalog.DefaultText(cat, o.relation, i), "nextval(") {
		return nil
	}
	return cat.ByID(ids[0])
}

// createsSequence reports whether a part makes its column serial or an identity.
func (p *part) createsSequence() bool {
	return p.class == classIdentity || p.class == classDefault && p.body == serialDefault
}

// renumbered returns the parts that give a column a new sequence in the place of another, by the
// names of the columns.
func (d *differ) renumbered(have, want *object) map[string]*part {
	parts := map[string]*part{}
	for i := range want.parts {
		p := &want.parts[i]
		old := have.part(p.class, p.name)
		if p.createsSequence() && (old == nil || !old.createsSequence()) &&
			sequenceOf(d.now.cat, have, p.name) != nil {
			parts[p.name] = p
		}
	}
	return parts
}

// carryNumbers gives a column a new sequence that continues after its old one. The position is read
// when the plan runs, since a proposal can wait for days. The next comparison drops the old one.
func (d *differ) carryNumbers(have, want *object, p *part) {
	old, now := sequenceOf(d.now.cat, have, p.name), sequenceOf(d.folder.cat, want, p.name)
	from, to := relationName(d.now.cat, old), relationName(d.folder.cat, now)
	var list []string
	if from == to {
		aside := spareName(old.Name, func(name string) bool {
			return d.now.cat.Along([]string{have.schema}).Lookup(name) != nil
		})
		list = append(list, "ALTER SEQUENCE "+from+" RENAME TO "+quote(aside))
		from = qualify(have.schema, aside)
	}
	carry := "SELECT setval(" + sqlquote.Literal(to) + ", last_value, is_called) FROM " + from
	switch identity := have.part(classIdentity, p.name); {
	case p.class == classIdentity:
		add := want.alter() + "ALTER COLUMN " + quote(p.name) + " ADD " + p.body +
			" AS IDENTITY (SEQUENCE NAME " + to + " " + sequenceOptions(now.Sequence) + ")"
		list = append(list, have.part(classDefault, p.name).drop, add, carry)
	case identity != nil:
		list = append(append(list, p.prepare...), carry, identity.drop, p.add)
	default:
		list = append(append(list, p.prepare...), carry, p.add)
	}
	for _, text := range list {
		d.add(change{sql: text, object: want, carries: old.ID})
	}
}

// detachSerial changes the sequence of a serial column into one that the folder defines by a
// statement of its own, and reports whether there is one.
func (d *differ) detachSerial(want *object) bool {
	if want.kind != "sequence" {
		return false
	}
	seq := d.now.cat.Along([]string{want.schema}).Lookup(want.bare)
	if seq == nil || seq.Sequence == nil || seq.Sequence.Table == 0 ||
		d.now.cat.ByID(seq.Sequence.Table).Columns[seq.Sequence.Column].Identity != catalog.NoIdentity {
		return false
	}
	d.add(change{sql: want.part(classDefinition, "").alter + " OWNED BY NONE", object: want})
	return true
}
