package pgcatalog

import (
	"maps"
	"slices"
	"strconv"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

func (t *tables) enumDefinitions() []*catalog.Relation {
	return slices.DeleteFunc(t.Catalog().Types(),
		func(r *catalog.Relation) bool { return !r.IsEnum() })
}

// enumTypes returns the rows of pg_type for user-defined enum types.
func (t *tables) enumTypes() (out []row) {
	for _, r := range t.enumDefinitions() {
		id := int(pgwire.OID(r.Type()))
		enum := row{
			"oid": id, "typname": r.Name, "typnamespace": schemaID(r.Schema), "typowner": t.owner(r.Owner),
			"typlen": 4, "typbyval": true, "typtype": "e", "typcategory": "E", "typisdefined": true,
			"typdelim": ",", "typelem": 0, "typarray": 0, "typtypmod": -1, "typalign": "i",
			"typstorage": "p", "typinput": "enum_in", "typoutput": "enum_out",
			"typreceive": "enum_recv", "typsend": "enum_send",
		}
		if out = append(out, enum); t.showsEnumArrays() {
			array := maps.Clone(enum)
			enum["typarray"] = enumArrayOID(r.Type())
			maps.Copy(array, row{
				"oid": enum["typarray"], "typname": "_" + r.Name, "typtype": "b", "typcategory": "A",
				"typelem": id, "typarray": 0, "typlen": -1, "typbyval": false, "typstorage": "x",
				"typinput": "array_in", "typoutput": "array_out", "typreceive": "array_recv",
				"typsend": "array_send",
			})
			out = append(out, array)
		}
	}
	return out
}

// showsEnumArrays is false in a dump that could not be restored with arrays of enums. It shows them
// as varchar[].
func (t *tables) showsEnumArrays() bool { return t.EnumArrays || !Dumping(t.Settings) }

func enumArrayOID(enum value.Type) int { return int(pgwire.OID(value.ArrayOf(enum))) }

// enums returns the rows of pg_enum.
func (t *tables) enums() (out []row) {
	for _, r := range t.enumDefinitions() {
		id := int(pgwire.OID(r.Type()))
		for i, label := range r.Labels() {
			out = append(out, row{
				"oid": int(r.ID)<<8 + i, "enumtypid": id, "enumsortorder": i + 1, "enumlabel": label,
			})
		}
	}
	return out
}

// typeNames returns a map from the OIDs of all types, including enums, to their names.
func (t *tables) typeNames() map[string]string {
	names := typeNamesByOID()
	maps.Copy(names, t.whole().userTypeNames())
	return names
}

// userTypeNames is typeNames without the built-in types.
func (t *tables) userTypeNames() map[string]string {
	names, cat := map[string]string{}, t.alongPath()
	for _, r := range t.namedTypes() {
		name, _ := bind.EnumsOf(cat)(-int(r.ID))
		names[strconv.Itoa(typeOID(r))], names[strconv.Itoa(typeOID(r)+1)] = name, name+"[]"
	}
	for _, r := range t.enumDefinitions() {
		visible := cat.TypeNamed(r.Name) == r
		name := displayName(cat, r, r.Name, visible)
		names[strconv.Itoa(int(pgwire.OID(r.Type())))] = name
		names[strconv.Itoa(enumArrayOID(r.Type()))] = name + "[]"
	}
	return names
}

// enumNames extends format_type with the user-defined types.
func (t *tables) enumNames(f *catalog.Function) {
	if f.Name == "format_type" && t.mentions(f.Name) {
		oid := argument(0, number)
		f.Body = expr.AppendExpr(nil, formatType(t.entry((*tables).userTypeNames, oid, oid)))
	}
}

// enumOf returns the definition of an enum type, or nil for any other type.
func (t *tables) enumOf(typ value.Type) *catalog.Relation {
	if n := typ.EnumNumber(); n > 0 {
		return t.Catalog().TypeNumbered(n)
	}
	return nil
}
