package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/value"
)

// Clauses prints parts of definitions as a dump has them. All names are qualified.
type Clauses struct{ t *tables }

// catalogOnly is the State of Clauses, which reads nothing else.
type catalogOnly struct {
	State
	cat *catalog.Catalog
}

func (s catalogOnly) Catalog() *catalog.Catalog { return s.cat }

// ClausesOf returns the Clauses of a catalog.
func ClausesOf(cat *catalog.Catalog) Clauses {
	path := []string{}
	return Clauses{&tables{Source: Source{State: catalogOnly{cat: cat.Along(path)}, Path: path}}}
}

// Constraint is a constraint in the syntax of ALTER TABLE ... ADD.
type Constraint struct {
	Name, Text string
	Foreign    bool
}

// Constraints returns the declared constraints of all relations, by the ID of the relation.
func (c Clauses) Constraints() map[uint32][]Constraint {
	out := map[uint32][]Constraint{}
	c.t.eachConstraint(func(k constraint) {
		if k.kind == "t" || k.implicit {
			return
		}
		out[k.of.ID] = append(out[k.of.ID], Constraint{k.name, k.text(c.t.Catalog()), k.kind == "f"})
	})
	return out
}

// Policy returns the CREATE POLICY statement of a policy, with its semicolon.
func (c Clauses) Policy(r *catalog.Relation, p catalog.Policy) string {
	return c.t.createPolicy(r, c.t.qualified(r), p)
}

// Watermarks returns the WATERMARK FOR clauses of a stream.
func (Clauses) Watermarks(r *catalog.Relation) []string { return watermarkClauses(r) }

// ViewOptions returns the options that only the statement of a view records, as name=value.
func (Clauses) ViewOptions(r *catalog.Relation) []string { return viewOptions(r) }

// TableSettings returns the settings under which the expressions of a table or stream are read.
func (Clauses) TableSettings(r *catalog.Relation) value.Settings {
	return tableSettings(r).Settings
}
