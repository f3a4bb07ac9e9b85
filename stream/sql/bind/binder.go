package bind

import (
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/alter"
	"weir/stream/sql/ddl"
	"weir/stream/sql/dml"
	"weir/stream/sql/govern"
	"weir/stream/sql/parse"
	"weir/stream/sql/query"
	"weir/stream/sql/statement"
)

// Binder binds statements of every kind.
type Binder struct{ *govern.Binder }

func newBinder(
	raw *parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) *Binder {
	q := query.New(raw, cat, opts, rewriter)
	changes := &dml.Binder{Binder: &ddl.Binder{Binder: q}}
	q.BindDMLInWith = changes.ModifyingCTE
	return &Binder{&govern.Binder{Binder: &alter.Binder{Binder: changes}}}
}
