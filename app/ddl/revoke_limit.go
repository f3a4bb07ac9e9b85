package ddl

import (
	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
)

// The work that a change of privileges spends on the views of another organisation, for each
// dependency that the organisation may have: on checking their owners, and on finding plain views
// for its notices. Ordinary views need a fraction of that, but shared ones can multiply the work.
const recheckWork, noticeWork = 6, 1

// rechecker checks the owners of views after a change of privileges, with a separate limit on work
// for each organisation but the signer's. A view that is beyond the limit fails the check, so an
// organisation with expensive views suspends those instead of making the change fail.
type rechecker struct {
	s             *writeset.State
	cat           *catalog.Catalog
	budget        *batch.Budget // nil outside the dry run
	perDependency uint64
	byOrg         map[string]*limitedGrants
	shares        *auth.Shares // loaded lazily
}

// limitedGrants is the view of the grants that the Readers of one organisation have.
type limitedGrants struct {
	auth.Reader
	readers *sysunits.Readers // caches failures, so it cannot be shared with other organisations
	limited bool
	left    int64 // units of work, before subtracting readers.Visited
}

var errRecheckLimit = tx.RejectSQL("54000", "too many privileges to check")

func (g *limitedGrants) spent() bool {
	return g.limited && g.left < regrantLookupWork*g.readers.Visited
}

// Probe implements auth.Reader. Between two calls, Readers follows each dependency at most once.
func (g *limitedGrants) Probe(key []byte) ([]byte, bool, error) {
	if g.left--; g.spent() {
		return nil, false, errRecheckLimit
	}
	return g.Reader.Probe(key)
}

// Peek implements auth.Peeker.
func (g *limitedGrants) Peek(key []byte) bool { return g.Reader.(auth.Peeker).Peek(key) }

// run calls check with the Readers for a view, unless its organisation has reached the limit. It
// reports whether check was completed within the limit.
func (c *rechecker) run(view *catalog.Relation, check func(*sysunits.Readers)) (completed bool) {
	g := c.grantsOf(view.Owner)
	if g.spent() {
		return false
	}
	check(g.readers)
	work := regrantLookupWork * g.readers.Visited
	c.budget.Charge(work, 0)
	g.left, g.readers.Visited = g.left-work, 0
	return !g.spent()
}

func (c *rechecker) grantsOf(owner string) *limitedGrants {
	org, limited := "", false
	if who := c.s.Member; !c.s.X.Rules.Has(legacy.ForeignViewsPreventGrants) &&
		(owner != who.Role || who.Network) {
		if c.shares == nil {
			c.shares = new(auth.LoadShares(c.s.System(units.KindAuth)).WithJointRoles())
		}
		org = c.shares.Org(owner)
		limited = who.Network || org != who.Org
	}
	key := "" // the network, which inherits from removed members, has the organisation ""
	if limited {
		key = "/" + org
	}
	g := c.byOrg[key]
	if g == nil {
		g = &limitedGrants{readers: c.s.Readers(c.cat), limited: limited}
		if g.Reader, g.readers.Grants = g.readers.Grants, g; limited {
			share := c.shares.Of(org, maxDependencies(c.s.X.Params.Views))
			g.left = int64(c.perDependency * max(minDependencies, share))
		}
		c.byOrg[key] = g
	}
	return g
}

func newRechecker(
	s *writeset.State, cat *catalog.Catalog, budget *batch.Budget, perDependency uint64,
) *rechecker {
	return &rechecker{s, cat, budget, perDependency, map[string]*limitedGrants{}, nil}
}
