package session

import (
	"weir/node/pgwire"
	"weir/protocol/legacy"
	"weir/stream/plan"
	"weir/stream/sql"
)

// warnOfLateRows warns if a materialized view under protocol version 3 can leave late rows or
// corrections out of results that are still open. It is right as long as there are none, so it is
// not refused.
func warnOfLateRows(b *bound, out pgwire.RowWriter) error {
	view, ok := b.stmt.(*sql.CreateView)
	if !ok || view.Plan == nil ||
		!b.state.TxLimits().Rules.Has(legacy.LateRowsMissOpenResults) {
		return nil
	}
	streams := map[uint32]bool{}
	var spreads, overlaps, perWindow, versions bool
	plan.Walk(view.Plan, func(n plan.Node) {
		switch n := n.(type) {
		case *plan.Admit:
			streams[plan.Inputs(n.Late)[0]] = true
			perWindow = perWindow || n.Earliest != nil
		case *plan.Window:
			overlaps = overlaps || n.SlideMicros != n.SizeMicros
		case *plan.Join:
			spreads = spreads || n.Band != nil
		case *plan.Asof:
			plan.Walk(n.Right, func(n plan.Node) { versions = versions || plan.AdmitsLateRows(n) })
		case *plan.Session:
			spreads = spreads || n.Late == nil
		case *plan.Over:
			spreads = spreads || n.LooksBack() >= 0
		}
	})
	misses := len(streams) > 1 || len(streams) == 1 && (spreads || overlaps && !perWindow)
	if !versions && (!misses || !view.Relation.EmitOnClose) {
		return nil
	}
	return out.Notice(&pgwire.Error{
		Severity: "WARNING", SQLState: "01000",
		Message: "on this protocol version the view can leave late rows and corrections out of " +
			"results that are still open",
		Hint: "weir_views.late counts them. Use a longer watermark delay, or upgrade to version 4 and " +
			"replace the view.",
	})
}
