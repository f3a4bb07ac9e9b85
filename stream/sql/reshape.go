package sql

import (
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/bind"
	"weir/stream/sql/rewrite"
)

// CheckReaders returns an error if one of the given objects does not fit a view that was reshaped.
// cat must be a result of catalog.Catalog.Next.
func CheckReaders(
	cat *catalog.Catalog, view uint32, users []catalog.Object, opts Options,
) (err error) {
	defer guard(&err)
	opts = metered(opts)
	return bind.CheckReaders(cat, cat.ByID(view), users, opts,
		rewrite.Counting(opts.Calls, opts.Meter, opts.Rules))
}

// CurrentScan converts a stored scan to the present schema version of its relation.
func CurrentScan(s *plan.Scan, r *catalog.Relation) *plan.Scan { return bind.CurrentScan(s, r) }

// ReadsStreamColumn reports whether a plan uses a column of a stream, or of one of its relations.
func ReadsStreamColumn(cat *catalog.Catalog, p plan.Node, stream *catalog.Relation, col int) bool {
	return bind.ReadsStreamColumn(cat, p, stream, col)
}
