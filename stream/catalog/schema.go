package catalog

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/internal/txt"
)

// LeafSchema is the kind of the single leaf that stores a schema. Schemas take their ids from the
// same counter as relations.
const LeafSchema LeafKind = 7

// Public is the id of the schema public, which exists in every network and has no leaf.
const Public = 0

// PublicName is the name of the schema public.
const PublicName = "public"

// MaxSchemas is the maximum number of schemas in a network, not counting public; exceeding it is
// SQLSTATE 54000.
const MaxSchemas = 1024

const schemaFormat = 1

// Schema is a namespace for relations, indexes and functions.
type Schema struct {
	ID    uint32
	Name  string // unique in the network
	Owner string // name of a role
}

// Name is the schema-qualified name of a relation or an index. An index is in the schema of its
// relation.
type Name struct {
	Schema uint32
	Name   string
}

// Compare orders names by schema id, then by name.
func (n Name) Compare(o Name) int {
	return cmp.Or(cmp.Compare(n.Schema, o.Schema), cmp.Compare(n.Name, o.Name))
}

// Named returns the qualified name of r.
func (r *Relation) Named() Name {
	if r.Kind == Enum {
		return Name{r.Schema, typePrefix + r.Name}
	}
	return Name{r.Schema, r.Name}
}

// Named returns the qualified name of f, which it shares with its overloads.
func (f *Function) Named() Name { return Name{f.Schema, f.Name} }

// Schemas returns all schemas other than public in ascending order of ids.
func (c *Catalog) Schemas() []*Schema {
	out := make([]*Schema, 0, len(c.schemas))
	for _, id := range sortedIDs(c, c.schemas) {
		out = append(out, c.schemas[id])
	}
	return out
}

// HasSchemas reports whether there are any schemas other than public.
func (c *Catalog) HasSchemas() bool { return len(c.schemas) > 0 }

// SchemaByID returns the schema with the given id, or nil if there is none. It returns nil for
// public, which has no definition.
func (c *Catalog) SchemaByID(id uint32) *Schema { return c.schemas[id] }

// SchemaNamed returns the id of the schema with the given name.
func (c *Catalog) SchemaNamed(name string) (id uint32, ok bool) {
	if name == PublicName {
		return Public, true
	}
	if name == TemporaryName && c.given > 0 {
		return Temporary, true
	}
	id, ok = c.schemaIDs[name]
	return id, ok
}

// SchemaName returns the name of the schema with the given id.
func (c *Catalog) SchemaName(id uint32) string {
	if s := c.schemas[id]; s != nil {
		return s.Name
	}
	if id == Temporary {
		return TemporaryName
	}
	return PublicName
}

// CheckNewSchema checks whether a schema could be created. It validates the name (42602, 42622,
// 42939, 42P06) and the limit on the number of schemas (54000).
func (c *Catalog) CheckNewSchema(name string) error {
	if err := c.CheckSchemaName(name); err != nil || len(c.schemas) < MaxSchemas {
		return err
	}
	return &Error{
		SQLState: "54000",
		Message:  fmt.Sprintf("the network has reached the protocol's limit of %d schemas", MaxSchemas),
		Hint:     "Drop one first.",
	}
}

// CheckSchemaName is CheckNewSchema without the limit.
func (c *Catalog) CheckSchemaName(name string) error {
	if err := checkName("schema", name); err != nil {
		return err
	}
	_, taken := c.SchemaNamed(name)
	switch {
	case taken || name == "information_schema":
		return &Error{SQLState: "42P06", Message: txt.Sprintf("schema %q already exists", name)}
	case strings.HasPrefix(name, "pg_"):
		return &Error{
			SQLState: "42939", Message: txt.Sprintf("unacceptable schema name %q", name),
			Hint: `The prefix "pg_" is reserved for system schemas.`,
		}
	}
	return nil
}

// CreateSchema assigns an id to s and adds it to the catalog. It fails with the errors of
// CheckNewSchema.
func (c *Catalog) CreateSchema(s *Schema) error {
	if err := c.CheckNewSchema(s.Name); err != nil {
		return err
	}
	c.AddSchema(s)
	return nil
}

// AddSchema is CreateSchema for a name that the caller has checked.
func (c *Catalog) AddSchema(s *Schema) {
	s.ID = c.next
	c.next++
	c.schemas[s.ID], c.schemaIDs[s.Name] = s, s.ID
}

// ReplaceSchema replaces the definition that has the id of s. The name must be unchanged.
func (c *Catalog) ReplaceSchema(s *Schema) {
	old := c.schemas[s.ID]
	invariant.Check(old != nil && old.Name == s.Name, "schema %d cannot be replaced", s.ID)
	c.schemas[s.ID] = s
}

// InSchema returns the relations and functions in a schema, in ascending order of ids. Derived
// relations are omitted.
func (c *Catalog) InSchema(id uint32) (relations []*Relation, functions []*Function) {
	for _, r := range c.everything() {
		if r.Schema == id && r.Of == 0 {
			relations = append(relations, r)
		}
	}
	for _, f := range c.Functions("") {
		if f.Schema == id {
			functions = append(functions, f)
		}
	}
	return relations, functions
}

// DropSchema removes a schema, which must be empty.
func (c *Catalog) DropSchema(id uint32) {
	relations, functions := c.InSchema(id)
	invariant.Check(c.schemas[id] != nil && len(relations)+len(functions) == 0,
		"schema %d cannot be dropped", id)
	delete(c.schemaIDs, c.schemas[id].Name)
	delete(c.schemas, id)
}

// AppendSchema appends the leaf of s to b: format, id (u32), name and owner.
func AppendSchema(b []byte, s *Schema) []byte {
	b = canon.AppendU32(append(b, schemaFormat), s.ID)
	return canon.AppendString(canon.AppendString(b, s.Name), s.Owner)
}

// DecodeSchema decodes the leaf of a schema. It accepts only the canonical encoding that
// AppendSchema produces.
func DecodeSchema(b []byte) (*Schema, error) {
	rd := canon.NewReader(b)
	if rd.Byte() != schemaFormat {
		rd.Fail(errFormat)
	}
	s := &Schema{ID: rd.U32(), Name: rd.String(), Owner: rd.String()}
	if err := rd.Close(); err != nil {
		return nil, err
	}
	if s.ID == Public || !bytes.Equal(AppendSchema(make([]byte, 0, len(b)), s), b) {
		return nil, errCanonical
	}
	return s, nil
}

// loadSchemas adds the schemas that were read from the ledger.
func (c *Catalog) loadSchemas(schemas []*Schema) error {
	for _, s := range schemas {
		if _, taken := c.SchemaNamed(s.Name); taken || c.schemas[s.ID] != nil || s.ID >= c.next {
			return txt.Errorf("catalog: schema %d (%q) contradicts the others", s.ID, s.Name)
		}
		c.schemas[s.ID], c.schemaIDs[s.Name] = s, s.ID
	}
	return nil
}

// hasSchema reports whether a schema with the given id exists.
func (c *Catalog) hasSchema(id uint32) bool { return id == Public || c.schemas[id] != nil }
