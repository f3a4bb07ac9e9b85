package query

import (
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/call"
	"weir/stream/sql/expression"
	"weir/stream/sql/from"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/sql/unnest"
	"weir/stream/value"
)

// Binder binds queries.
type Binder struct{ *from.Binder }

// New puts the rooms together that bind one statement: what one of them asks of those above is
// answered by the Binder itself.
func New(
	raw *parse.Raw, cat *catalog.Catalog, opts statement.Options, tidy func(plan.Node) plan.Node,
) *Binder {
	state := &scope.Binder{
		Meter: opts.Meter, Raw: raw, Catalog: cat, Options: opts, Tidy: tidy,
		Punctual: map[uint32]bool{},
		Params:   append([]value.Type(nil), opts.ParamTypes...),
	}
	e := &expression.Binder{Binder: &unnest.Binder{Binder: state}}
	b := &Binder{Binder: &from.Binder{Binder: &call.Binder{Binder: e}}}
	b.Functions, b.Queries, b.Sources = b, b, b
	return b
}
