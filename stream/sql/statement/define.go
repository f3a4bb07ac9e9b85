package statement

import "weir/stream/catalog"

// CreatePlainView defines a plain view.
type CreatePlainView struct {
	Info
	Relation *catalog.Relation // as in CreateStream; has an ID if it replaces that view
	// Rebuilt replaces the materialized views whose plans contain the old query, inputs first.
	Rebuilt []*CreateView
}

// CreateEnum defines an enum type.
type CreateEnum struct {
	Info
	Relation *catalog.Relation // as in CreateStream; its columns are the labels
}

// Tag implements Statement.
func (*CreateEnum) Tag() string { return "CREATE TYPE" }

func (*CreateEnum) isStatement() {}

// Tag implements Statement.
func (*CreatePlainView) Tag() string { return "CREATE VIEW" }

func (*CreatePlainView) isStatement() {}
