// Package units defines the key space of the replicated state: the names of the application's
// units, and the keys within its system units. A unit is one Merkle tree, log or operator state
// under the app hash.
//
// Nodes, which write the state, and verifiers, which look it up in proofs, both use these
// definitions.
//
// The package must never change a name or a key that an existing network may contain, or read or
// write state.
package units
