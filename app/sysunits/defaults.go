package sysunits

import (
	"slices"

	"weir/app/auth"
	"weir/stream/catalog"
)

// Defaults returns the default privileges of a role, without those in dropped schemas.
func Defaults(r auth.Reader, cat *catalog.Catalog, role string) ([]auth.Default, error) {
	all, err := auth.LoadDefaults(r, role)
	return slices.DeleteFunc(all, func(d auth.Default) bool {
		return d.Schema != auth.AllSchemas && d.Schema != catalog.Public &&
			cat.SchemaByID(d.Schema) == nil
	}), err
}

// DefaultRights returns the SQL names of the privileges of a default.
func DefaultRights(d auth.Default) []string {
	return rightNames(d.Rights, map[byte][]right{
		'r': rights, 'S': sequenceRights, 'n': schemaRights, 'f': {{auth.Execute, "EXECUTE"}},
	}[d.Kind])
}
