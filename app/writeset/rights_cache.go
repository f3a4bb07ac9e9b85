package writeset

import (
	"weir/app/auth"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
)

// rightsCache remembers what the catalog and the grants allow, for as long as neither changes. Like
// the cache of plans it lasts for a block, is the same on all nodes, and makes later checks free.
// It must hold nothing that depends on the running code, and no refusal.
type rightsCache struct {
	catalog *catalog.Catalog
	changes uint64 // of the overlay with the grants
	permits map[permit]bool
	authors map[string]authorKind
}

// permit is a right of the role Reading.By to write a table. If that is 0, it may read the table or
// call the function.
type permit struct {
	plan.Reading
	right    auth.Rights
	customer bool
}

type authorKind struct {
	author
	collective bool
}

// rights returns the valid cache. Its maps are nil if nothing may be kept.
func (s *State) rights() *rightsCache {
	c := &s.cachedRights
	// A staged catalog can change in place.
	if !s.X.Rules.Supports(feature.CachedPrivileges) || s.catalog != nil {
		*c = rightsCache{}
	} else if n := s.System(units.KindAuth).Changes(); c.catalog != s.X.Catalog || c.changes != n {
		*c = rightsCache{s.X.Catalog, n, map[permit]bool{}, map[string]authorKind{}}
	}
	return c
}

// allows reports whether all readings have been allowed before. role is their default.
func (c *rightsCache) allows(role string, readings []plan.Reading, customer bool) bool {
	for _, read := range readings {
		if !c.permits[readPermit(role, read, customer)] {
			return false
		}
	}
	return c.permits != nil
}

// allow records readings that have passed Readers.Check. Those of views and system tables depend on
// more than this cache watches.
func (c *rightsCache) allow(role string, readings []plan.Reading, customer bool) {
	for _, read := range readings {
		if c.permits == nil {
			return
		}
		o := c.catalog.Object(read.Relation)
		if r := o.Relation; o.Function != nil || r != nil && r.Kind == catalog.Table && !r.System() {
			c.permits[readPermit(role, read, customer)] = true
		}
	}
}

func readPermit(role string, read plan.Reading, customer bool) permit {
	if read.By == "" {
		read.By = role
	}
	return permit{Reading: read, customer: customer}
}
