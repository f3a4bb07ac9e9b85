package protocol

import (
	"cmp"

	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// Rules selects the behaviour of a protocol version. The zero value is the newest version: it
// supports every feature and has no preserved bug.
type Rules struct {
	version uint32 // 0 for the newest, so that equal rules are equal values
	narrow  bool   // see OnNetwork

	database string // see In
}

// For returns the rules of a version that Known accepts.
func For(version uint32) Rules {
	if version == Newest {
		return Rules{}
	}
	return Rules{version: max(version, First)}
}

// In returns the rules within a private database, whose name can then qualify those of relations.
// The empty name is that of the shared database.
func (r Rules) In(database string) Rules {
	r.database = database
	return r
}

// Database returns the argument of In.
func (r Rules) Database() string { return r.database }

// Version returns the protocol version.
func (r Rules) Version() uint32 { return cmp.Or(r.version, Newest) }

// Supports reports whether the version has an addition.
func (r Rules) Supports(f feature.Since) bool { return r.version == 0 || r.version >= uint32(f) }

// Has reports whether the version preserves a bug.
func (r Rules) Has(b legacy.Bug) bool { return r.version != 0 && r.version < b.FixedIn() }

// Writable reports whether this release takes new transactions on the version. Otherwise it only
// executes blocks, serves reads, and admits the statements of an upgrade. Blocks must never depend
// on it, since it changes between releases.
func (r Rules) Writable() bool { return r.Version() >= OldestWritable }

// OnNetwork returns the rules for a query that reads a network with the given rules. If that lacks
// wide numerics, so does the query: it computes what the network's views and writes would, and
// earlier releases can verify its proof. No block is executed under the result.
func (r Rules) OnNetwork(network Rules) Rules {
	r.narrow = r.WideNumerics() && !network.WideNumerics()
	return r.In(network.database)
}

// WideNumerics reports whether statements are bound with feature.WideNumerics.
func (r Rules) WideNumerics() bool { return !r.narrow && r.Supports(feature.WideNumerics) }

// PlanCodec returns the version of the encoding of plans in views and proof files.
func (r Rules) PlanCodec() uint32 { return min(r.Version(), 2) }
