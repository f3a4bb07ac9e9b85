package pgcatalog

import (
	"maps"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// This file describes composite types, domains and the row types of relations.

const classType = 1247 // pg_type

// hasRowType reports whether the name of a relation is also that of a type.
func hasRowType(r *catalog.Relation) bool {
	return !autoCreated(r) && r.Kind != catalog.Numbers && !catalog.IsTemporary(r.ID)
}

// namedTypes returns the composite types, the domains, and the relations that have a row type.
func (t *tables) namedTypes() []*catalog.Relation {
	return slices.Concat(slices.DeleteFunc(t.Catalog().Types(), (*catalog.Relation).IsEnum),
		slices.DeleteFunc(slices.Clone(t.relations()),
			func(r *catalog.Relation) bool { return !hasRowType(r) }))
}

// composites returns the composite types, which have rows in pg_class and pg_attribute.
func (t *tables) composites() []*catalog.Relation {
	return slices.DeleteFunc(t.Catalog().Types(),
		func(r *catalog.Relation) bool { return !r.IsComposite() })
}

// typeOID returns the OID of a type, or of the row type of a relation. That of its array follows.
func typeOID(r *catalog.Relation) int {
	if r.IsEnum() {
		return int(pgwire.OID(r.Type()))
	}
	return int(pgwire.NamedOID(r.ID))
}

// columnOID returns the OID and the modifier of the type that a column is declared with.
func (t *tables) columnOID(c catalog.Column) (oid, modifier int) {
	switch d := t.Catalog().ByID(c.Domain); {
	case d != nil && d.Type().Kind != c.Type.Kind:
		return typeOID(d) + 1, -1
	case d != nil:
		return typeOID(d), -1
	case c.Type.Kind == value.Array && c.Type.ElemType().EnumNumber() > 0 && !t.showsEnumArrays():
		return OID(value.ArrayOf(value.UnboundedVarchar())), -1
	}
	return int(pgwire.OID(c.Type)), int(pgwire.TypeModifier(c.Type))
}

// namedTypeRows returns the rows of pg_type for namedTypes and their arrays.
func (t *tables) namedTypeRows() (out []row) {
	for _, r := range t.namedTypes() {
		id := typeOID(r)
		array := row{
			"oid": id + 1, "typname": "_" + r.Name, "typnamespace": schemaID(r.Schema),
			"typowner": t.owner(r.Owner), "typlen": -1, "typtype": "b", "typcategory": "A",
			"typisdefined": true, "typdelim": ",", "typelem": id, "typtypmod": -1, "typalign": "d",
			"typstorage": "x", "typinput": "array_in", "typoutput": "array_out",
			"typreceive": "array_recv", "typsend": "array_send",
		}
		own := maps.Clone(array)
		maps.Copy(own, row{
			"oid": id, "typname": r.Name, "typtype": "c", "typcategory": "C", "typelem": 0,
			"typarray": id + 1, "typrelid": int(r.ID), "typinput": "record_in", "typoutput": "record_out",
			"typreceive": "record_recv", "typsend": "record_send",
		})
		if r.IsDomain() {
			t.describeDomain(own, r)
		}
		out = append(out, own, array)
	}
	return out
}

func (t *tables) describeDomain(line row, r *catalog.Relation) {
	c := r.Columns[0]
	maps.Copy(line, row{
		"typtype": "d", "typcategory": typeCategory(c.Type.Kind), "typrelid": 0,
		"typnotnull": c.NotNull, "typinput": "domain_in", "typreceive": "domain_recv",
	})
	line["typbasetype"], line["typtypmod"] = t.columnOID(c)
	line["typlen"], line["typbyval"] = typeSize(c.Type)
	if c.Type.Kind != value.Record {
		line["typoutput"] = ioFunctionPrefix(c.Type.Kind.String(), 0) + "out"
		line["typsend"] = ioFunctionPrefix(c.Type.Kind.String(), 0) + "send"
	}
	switch c.Type.Kind {
	case value.Array:
		maps.Copy(line, row{
			"typcategory": "A", "typndims": 1, "typoutput": "array_out", "typsend": "array_send",
		})
	case value.Record:
		line["typcategory"] = "C"
	}
	if c.Type.Collation() > 0 {
		line["typcollation"] = collationC
	}
	if text := DefaultText(t.alongPath(), r, 0); text != "" {
		line["typdefault"], line["typdefaultbin"] = text, text
	}
}

// eachDomainConstraint visits the CHECK constraints of all domains.
func (t *tables) eachDomainConstraint(visit func(constraint)) {
	for _, r := range t.Catalog().Types() {
		names := bind.CheckNames(r)
		for i, k := range r.Checks {
			e, _ := checkCondition(t.Catalog(), r, k)
			e = expr.SpellUTC(bind.NameComputations(t.Catalog(), e))
			text := expr.PrintSQL(e, []string{"VALUE"}, bind.EnumsOf(t.alongPath()))
			comment, separate := t.checkSettings(r, k)
			visit(constraint{
				id: int(r.ID)*constraintIDsPerRelation + i + 1, of: r, name: names[k.Name], kind: "c",
				check: enclosed(text), comment: comment, separate: separate,
			})
		}
	}
}

// typeDependencies returns the rows of pg_depend by which pg_dump orders types and their users.
func (t *tables) typeDependencies() (out []row) {
	cat := t.Catalog()
	address := func(o catalog.Object) (class, id int) {
		switch {
		case o.Function != nil:
			return classFunction, int(o.ID())
		case o.Relation.Kind == catalog.Enum:
			return classType, typeOID(o.Relation)
		}
		return classTable, int(o.ID())
	}
	add := func(user catalog.Object, ids []uint32) {
		slices.Sort(ids)
		for _, id := range slices.Compact(ids) {
			if used := cat.Object(id); used.Exists() {
				line := row{"deptype": "n"}
				line["classid"], line["objid"] = address(user)
				line["refclassid"], line["refobjid"] = address(used)
				out = append(out, line)
			}
		}
	}
	for _, r := range t.namedTypes() {
		o := catalog.Object{Relation: r}
		ids := o.Types()
		if r.Kind == catalog.Enum {
			ids = append(ids, bind.TypesNamed(cat, r)...)
			ids = append(ids, bind.Callees(r)...)
		}
		add(o, ids)
	}
	for _, f := range userFunctions(cat) {
		add(catalog.Object{Function: f}, catalog.Object{Function: f}.Types())
	}
	return out
}

// typeComments returns the rows of pg_description for types, their attributes and constraints.
func (t *tables) typeComments() (out []row) {
	for _, r := range t.Catalog().Types() {
		for _, line := range t.comments(r) {
			if line["classoid"] == classTable && line["objsubid"] == 0 {
				line["classoid"], line["objoid"] = classType, typeOID(r)
			}
			out = append(out, line)
		}
	}
	return out
}

// infoType returns the columns of information_schema.columns that describe the type of c.
func (t *tables) infoType(c catalog.Column) row {
	line := infoSchemaType(c.Type)
	line["udt_catalog"], line["udt_schema"] = t.Database, "pg_catalog"
	if c.Type.Collation() > 0 {
		line["collation_name"] = "C"
	}
	r, d := t.enumOf(bind.ElementOf(c.Type)), t.Catalog().ByID(c.Domain)
	switch {
	case d != nil && d.Type().Kind != c.Type.Kind:
		r = d
	case c.Type.RowID() != 0:
		r = t.Catalog().ByID(c.Type.RowID())
	}
	if r != nil {
		line["data_type"], line["udt_name"] = "USER-DEFINED", r.Name
		if line["udt_schema"] = t.Catalog().SchemaName(r.Schema); c.Type.Kind == value.Array {
			line["data_type"], line["udt_name"] = "ARRAY", "_"+r.Name
		}
	}
	if d != nil && d != r {
		maps.Copy(line, t.domainName(d))
	}
	return line
}

func (t *tables) domainName(d *catalog.Relation) row {
	return row{
		"domain_catalog": t.Database, "domain_schema": t.Catalog().SchemaName(d.Schema),
		"domain_name": d.Name,
	}
}

// infoDomains returns the rows of information_schema.domains.
func (t *tables) infoDomains() (out []row) {
	for _, r := range t.Catalog().Types() {
		if !r.IsDomain() {
			continue
		}
		line := t.infoType(r.Columns[0])
		maps.Copy(line, t.domainName(r))
		if text := DefaultText(t.alongPath(), r, 0); text != "" {
			line["domain_default"] = text
		}
		out = append(out, line)
	}
	return out
}

// infoAttributes returns the rows of information_schema.attributes.
func (t *tables) infoAttributes() (out []row) {
	for _, r := range t.composites() {
		for n, i := range visible(r) {
			c := r.Columns[i]
			c.Domain = 0
			line := t.infoType(c)
			for _, part := range []string{"udt_catalog", "udt_schema", "udt_name"} {
				line["attribute_"+part] = line[part]
			}
			maps.Copy(line, row{
				"udt_schema": t.Catalog().SchemaName(r.Schema), "udt_name": r.Name,
				"attribute_name": c.Name, "ordinal_position": n + 1, "is_nullable": "YES",
			})
			out = append(out, line)
		}
	}
	return out
}
