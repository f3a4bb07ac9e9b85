package rows

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/client/detect"
	"weir/stream/value"
)

// Schema is a relation with its column types understood.
type Schema struct {
	Relation *api.Relation
	Types    []value.Type

	generated []generated
}

// NewSchema reads the types of a relation's columns.
func NewSchema(rel *api.Relation) (*Schema, error) {
	s := &Schema{Relation: rel, Types: make([]value.Type, len(rel.Columns))}
	if len(rel.Columns) == 0 {
		return nil, fmt.Errorf("relation %s has no columns", rel.Name)
	}
	for i, c := range rel.Columns {
		if strings.TrimSuffix(c.Type, "[]") == "record" {
			return nil, &api.Error{
				SQLState: "0A000",
				Message: fmt.Sprintf("column %s of %s has a composite type, which only SQL supports",
					c.Name, rel.Name),
				Hint: "Use COPY or INSERT, or select its fields in a materialized view.",
			}
		}
		var err error
		if s.Types[i], err = ParseType(c.Type); err != nil {
			return nil, fmt.Errorf("column %s of %s: %w", c.Name, rel.Name, err)
		}
	}
	if err := s.readGenerated(); err != nil {
		return nil, err
	}
	return s, nil
}

// IsTable reports whether rows are found by a key and can be replaced.
func (s *Schema) IsTable() bool { return s.Relation.Kind == "table" }

// Column returns the index of the named column, -1 if there is none.
func (s *Schema) Column(name string) int {
	return slices.IndexFunc(s.Relation.Columns,
		func(c api.RelationColumn) bool { return c.Name == name })
}

// HasNotNull reports whether a column must have a value.
func (s *Schema) HasNotNull() bool {
	return slices.ContainsFunc(s.Relation.Columns,
		func(c api.RelationColumn) bool { return c.NotNull })
}

// Columns are the schema as package detect wants it.
func (s *Schema) Columns() []detect.Column {
	out := make([]detect.Column, len(s.Types))
	for i, c := range s.Relation.Columns {
		out[i] = detect.Column{Name: c.Name, Type: s.Types[i], NotNull: c.NotNull}
	}
	return out
}

// NewColumns returns empty vectors of the schema's types with room for n rows.
func (s *Schema) NewColumns(n int) []*value.Vec {
	cols := make([]*value.Vec, len(s.Types))
	for i, t := range s.Types {
		cols[i] = value.NewVec(t, n)
	}
	return cols
}

// ParseType reads a type as PostgreSQL prints it: "bigint", "numeric(10,2)", "text[]".
func ParseType(text string) (value.Type, error) {
	if elem, ok := strings.CutSuffix(text, "[]"); ok {
		t, err := ParseType(elem)
		if err != nil || t.Kind == value.Array {
			return value.Type{}, fmt.Errorf("type %q is not known", text)
		}
		return value.ArrayOf(t), nil
	}
	if t, ok := value.DeclaredNamed(text); ok {
		return t, nil
	}
	name, mods, modified := strings.Cut(text, "(")
	kind := kindOf(strings.TrimSpace(name))
	if kind == value.Null {
		return value.Type{}, fmt.Errorf("type %q is not known", text)
	}
	t := value.Of(kind)
	if !modified {
		return t, nil
	}
	p, s, _ := strings.Cut(strings.TrimSuffix(mods, ")"), ",")
	s = cmp.Or(s, "0")
	precision, err1 := strconv.ParseInt(strings.TrimSpace(p), 10, 16)
	scale, err2 := strconv.ParseInt(strings.TrimSpace(s), 10, 16)
	t = value.NumericType(int(precision), int(scale))
	if err1 != nil || err2 != nil || kind != value.Numeric || t.Validate() != nil {
		return value.Type{}, fmt.Errorf("type %q is not known", text)
	}
	return t, nil
}

// kindOf returns the kind that prints as name, Null if none does.
func kindOf(name string) value.Kind {
	for _, k := range value.ScalarKinds() {
		if value.Of(k).String() == name {
			return k
		}
	}
	return value.Null
}
