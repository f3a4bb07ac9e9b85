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

// Binder adds queries to from.Binder.
type Binder struct{ *from.Binder }

// New assembles the layers of the binder for one statement. The result implements the interfaces
// through which lower layers call higher ones. rewriter optimises finished plans and may be nil.
func New(
	raw *parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) *Binder {
	state := &scope.Binder{
		Meter: opts.Meter, Raw: raw, Catalog: cat, Options: opts, Rewriter: rewriter,
		NoLateRows: map[uint32]bool{},
		Params:     append([]value.Type(nil), opts.ParamTypes...),
	}
	e := &expression.Binder{Binder: &unnest.Binder{Binder: state}}
	b := &Binder{Binder: &from.Binder{Binder: &call.Binder{Binder: e}}}
	b.Functions, b.Queries, b.Sources = b, b, b
	return b
}
