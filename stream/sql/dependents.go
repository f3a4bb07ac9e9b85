package sql

import (
	"weir/stream/catalog"
	"weir/stream/sql/bind"
)

// TakesEnum reports whether a function has an argument or a result of an enum type.
func TakesEnum(f *catalog.Function, enum *catalog.Relation) bool { return bind.TakesEnum(f, enum) }

// MayCastTo returns those of the types that the stored expressions of a relation may name, and the
// number of bytes that it has searched.
func MayCastTo(r *catalog.Relation, types []*catalog.Relation) (ids []uint32, searched int) {
	return bind.MayCastTo(r, types)
}

// MayHoldEnum reports whether a column of a relation has an enum type, or one of its stored
// expressions may have. It decodes nothing.
func MayHoldEnum(r, enum *catalog.Relation) bool { return bind.MayHoldEnum(r, enum) }

// Callees returns the functions that the defaults, checks and indexes of a relation call.
func Callees(r *catalog.Relation) []uint32 { return bind.Callees(r) }

// DropDefault removes the default or the identity of column i from a new definition.
func DropDefault(r *catalog.Relation, i int) { bind.DropDefault(r, i) }
