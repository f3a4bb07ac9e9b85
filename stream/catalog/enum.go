package catalog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"weir/internal/invariant"
	"weir/stream/value"
)

// An enum is represented as a relation without rows whose columns are its labels, in order. It
// therefore has a name, a schema and an owner, and enters a write set like any other relation. Enum
// names have a namespace separate from that of relations.
//
// Columns of an enum type store the labels as text. A value.Type refers to its enum by
// Relation.Number.

// typePrefix is prepended to the name of an enum to keep it apart from the names of relations.
const typePrefix = "\x00"

// MaxLabels is the maximum number of labels of an enum; exceeding it is SQLSTATE 54000.
const MaxLabels = MaxColumns

// MaxEnums is the maximum number of enums in a network; exceeding it is SQLSTATE 54000.
const MaxEnums = value.MaxEnum

// Labels returns the labels of an enum in order.
func (r *Relation) Labels() []string {
	out := make([]string, len(r.Columns))
	for i, c := range r.Columns {
		out[i] = c.Name
	}
	return out
}

// Type returns the type of the values of a type, or of the rows of a relation whose RowType is
// valid. For a domain, that is its base type.
func (r *Relation) Type() value.Type {
	switch {
	case r.IsEnum():
		return value.Enum(int(r.Number))
	case r.IsDomain():
		return r.Columns[0].Type
	}
	t, _ := r.RowType()
	return t
}

// TypeNamed looks up an enum by name in the search path. It returns nil if there is none.
func (c *Catalog) TypeNamed(name string) *Relation {
	for _, schema := range c.searchPath() {
		at := Name{schema, typePrefix + name}
		if r := c.byName[at]; r != nil && !c.hides(Object{Relation: r}) {
			return r
		}
		if c.missing != nil && schema != Temporary {
			c.missing(at)
		}
	}
	return nil
}

// Enum returns the name of the enum that n stands for. ok is false if n is that of a relation.
func (n Name) Enum() (name string, ok bool) { return strings.CutPrefix(n.Name, typePrefix) }

// Types returns the enums, composite types and domains in ascending order of ids.
func (c *Catalog) Types() (out []*Relation) {
	c.scan(len(c.byID)) // its price is part of the protocol
	for _, id := range slices.Sorted(maps.Keys(c.types)) {
		out = append(out, c.types[id])
	}
	return out
}

// TypeNumbered returns the enum with the given number, or nil if there is none.
func (c *Catalog) TypeNumbered(number int) *Relation {
	for _, r := range c.Types() {
		if int(r.Number) == number {
			return r
		}
	}
	return nil
}

// NumberType assigns the lowest unused enum number to the new enum r.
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

// TypedBy returns the relations and types with a column of the given type or of an array of it.
func (c *Catalog) TypedBy(enum *Relation) (out []*Relation) {
	invariant.Check(enum.Kind == Enum, "relation %d is no type", enum.ID)
	for _, r := range c.everything() {
		if slices.ContainsFunc(r.Columns, func(col Column) bool {
			t := col.Type
			if t.Kind == value.Array {
				t = t.ElemType()
			}
			return (t.EnumNumber() == int(enum.Number) || t.RowID() == enum.ID || col.Domain == enum.ID) &&
				!col.Dropped()
		}) {
			out = append(out, r)
		}
	}
	return out
}

// All returns all relations, excluding enums, in ascending order of ids.
func (c *Catalog) All() []*Relation {
	if len(c.types) == 0 {
		return c.everything()
	}
	return slices.DeleteFunc(c.everything(), func(r *Relation) bool { return r.Kind == Enum })
}

// everything returns the relations and the enums in ascending order of ids.
func (c *Catalog) everything() []*Relation {
	c.scan(len(c.byID))
	return slices.Clone(*c.ordered)
}

// OptionListsEnum returns the name of the option that marks a materialized view as dependent on the
// list of labels of the enum with the given number. Constant folding can remove that list from the
// view's plan, as in enum_last(NULL::mood).
func OptionListsEnum(number int) string { return fmt.Sprint("weir.lists_enum.", number) }
