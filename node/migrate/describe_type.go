package migrate

import (
	"cmp"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// columnType returns the name of the type that a column is declared with.
func (p *describer) columnType(c catalog.Column) string {
	return cmp.Or(sql.TypeSQL(p.cat, c.Type, c.Domain), deparse.TypeName(c.Type, p.cat))
}

// collatedType is like columnType, with the collation.
func (p *describer) collatedType(c catalog.Column) string {
	if c.Type.Collation() > 0 && c.Domain == 0 {
		return p.columnType(c) + ` COLLATE "C"`
	}
	return p.columnType(c)
}

func (p *describer) composite(o *object) {
	var attributes []string
	for _, i := range o.relation.ShownColumns() {
		c := o.relation.Columns[i]
		name, typ := quote(c.Name), p.collatedType(c)
		attributes = append(attributes, name+" "+typ)
		o.parts = append(o.parts, part{
			class: classAttribute, name: c.Name, body: typ, inline: true,
			add:   o.alter() + "ADD ATTRIBUTE " + name + " " + typ,
			drop:  o.alter() + "DROP ATTRIBUTE " + name,
			alter: o.alter() + "ALTER ATTRIBUTE " + name + " TYPE " + typ,
		})
	}
	o.create = "CREATE TYPE " + o.name + " AS (" + strings.Join(attributes, ", ") + ")"
}

func (p *describer) domain(o *object) {
	c := o.relation.Columns[0]
	o.create = "CREATE DOMAIN " + o.name + " AS " + p.collatedType(c)
	o.parts = []part{{class: classDefinition, body: p.collatedType(c), inline: true}}
	clause := func(of class, name, body, text, add, drop string) {
		o.create += " " + text
		o.parts = append(o.parts, part{
			class: of, name: name, body: body, inline: true, add: o.alter() + add + " " + text,
			drop: o.alter() + "DROP " + drop,
		})
	}
	if text := pgcatalog.DefaultText(p.cat, o.relation, 0); text != "" {
		clause(classDefault, o.bare, text, "DEFAULT "+text, "SET", "DEFAULT")
	}
	if c.NotNull {
		clause(classNotNull, o.bare, "", "NOT NULL", "SET", "NOT NULL")
	}
	for _, k := range p.constraints[o.id] {
		name := "CONSTRAINT " + quote(k.Name)
		clause(classConstraint, k.Name, k.Text, name+" "+k.Text, "ADD", name)
	}
}
