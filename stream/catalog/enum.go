package catalog

import (
	"fmt"
	"slices"

	"weir/internal/invariant"
	"weir/stream/value"
)

// An enum is a relation without rows whose columns are its labels, in their order: so it has a
// name, a schema and an owner, and statements stage it like any other. Its name stands beside
// those of relations, not among them.
//
// Columns of its type hold the labels as text. A type names its enum by Number.

// typePrefix begins the names of types among those of relations.
const typePrefix = "\x00"

// MaxLabels is how many labels an enum can have; more are 54000.
const MaxLabels = MaxColumns

// MaxEnums is how many enums a network can have; more are 54000.
const MaxEnums = value.MaxEnum

// Labels are those of an enum, in their order.
func (r *Relation) Labels() []string {
	out := make([]string, len(r.Columns))
	for i, c := range r.Columns {
		out[i] = c.Name
	}
	return out
}

// Type is the type of an enum's columns.
func (r *Relation) Type() value.Type { return value.Enum(int(r.Number)) }

// TypeNamed returns the enum of a name along the search path, nil if there is none.
func (c *Catalog) TypeNamed(name string) *Relation {
	for _, schema := range c.along() {
		if r := c.byName[Name{schema, typePrefix + name}]; r != nil {
			return r
		}
	}
	return nil
}

// Types returns the enums in ascending order of ids.
func (c *Catalog) Types() (out []*Relation) {
	for _, r := range c.everything() {
		if r.Kind == Enum {
			out = append(out, r)
		}
	}
	return out
}

// TypeNumbered returns the enum that a type names.
func (c *Catalog) TypeNumbered(number int) *Relation {
	for _, r := range c.Types() {
		if int(r.Number) == number {
			return r
		}
	}
	return nil
}

// NumberType gives a new enum the first number that no other has.
func (c *Catalog) NumberType(r *Relation) error {
	taken := map[uint32]bool{}
	for _, t := range c.Types() {
		taken[t.Number] = true
	}
	for r.Number = 1; taken[r.Number]; r.Number++ {
	}
	if r.Number > MaxEnums {
		return &Error{
			SQLState: "54000", Message: fmt.Sprintf("a network can have at most %d types", MaxEnums),
		}
	}
	return nil
}

// TypedBy returns the relations that have columns of an enum, or of arrays of it.
func (c *Catalog) TypedBy(enum *Relation) (out []*Relation) {
	invariant.Check(enum.Kind == Enum, "relation %d is no type", enum.ID)
	for _, r := range c.All() {
		if slices.ContainsFunc(r.Columns, func(col Column) bool {
			t := col.Type
			if t.Kind == value.Array {
				t = t.ElemType()
			}
			return t.EnumNumber() == int(enum.Number) && !col.Dropped()
		}) {
			out = append(out, r)
		}
	}
	return out
}

// All returns every relation in ascending order of ids.
func (c *Catalog) All() []*Relation {
	return slices.DeleteFunc(c.everything(), func(r *Relation) bool { return r.Kind == Enum })
}

// everything returns the relations and the enums in ascending order of ids.
func (c *Catalog) everything() []*Relation {
	out := make([]*Relation, 0, len(c.byID))
	for _, id := range sortedIDs(c, c.byID) {
		out = append(out, c.byID[id])
	}
	return out
}
