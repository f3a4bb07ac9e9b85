package statement

import "weir/stream/catalog"

// CreatePlainView defines a plain view.
type CreatePlainView struct {
	Info
	Relation *catalog.Relation // as in CreateStream; has an ID if it replaces that view
	// Rebuilt replaces the materialized views whose plans contain the old query, inputs first.
	Rebuilt []*CreateView
}

// CreateEnum defines an enum, a composite type or a domain.
type CreateEnum struct {
	Info
	Relation *catalog.Relation // as in CreateStream
}

// Tag implements Statement.
func (s *CreateEnum) Tag() string {
	if s.Relation != nil && s.Relation.IsDomain() {
		return "CREATE DOMAIN"
	}
	return "CREATE TYPE"
}

func (*CreateEnum) isStatement() {}

// Tag implements Statement.
func (*CreatePlainView) Tag() string { return "CREATE VIEW" }

func (*CreatePlainView) isStatement() {}
