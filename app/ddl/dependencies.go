package ddl

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/legacy"
	"weir/stream/catalog"
)

// minDependencies is the least share of an organisation. Below it, DDL need not read the roles.
const minDependencies = 1024

// maxDependencies limits the dependencies of all relations, which DDL pays to follow. Without a
// limit, one member could make that unaffordable.
func maxDependencies(views uint32) uint64 { return 32 * uint64(max(views, 4096)) }

// checkDependencies rejects a statement that raises an organisation's dependencies above its share.
func (d *Runner) checkDependencies(before *catalog.Catalog) *tx.Reject {
	after, together := d.s.Catalog(), func(string) string { return "" }
	if d.s.X.Rules.Has(legacy.UnlimitedDependencies) ||
		after.Dependencies(together)[""] <= minDependencies {
		return nil
	}
	d.s.ChargeCatalog(1)
	shares := auth.LoadShares(d.s.System(units.KindAuth))
	had, has := before.Dependencies(shares.Org), after.Dependencies(shares.Org)
	for _, org := range slices.Sorted(maps.Keys(has)) {
		limit := max(minDependencies, shares.Of(org, maxDependencies(d.s.X.Params.Views)))
		if has[org] > had[org] && uint64(has[org]) > limit {
			rej := tx.RejectSQL("53400", fmt.Sprintf("the organisation's views and tables would have %d "+
				"dependencies, more than its limit of %d", has[org], limit))
			rej.Hint = "Drop views that read many relations, or raise the parameter views by a vote."
			return rej
		}
	}
	return nil
}
