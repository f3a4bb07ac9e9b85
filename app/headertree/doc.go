// Package headertree implements a Merkle mountain range over the hashes of all block headers, with
// which a recent header can prove any older one.
//
// A [Tree] is append-only and stores only its peaks, the roots of at most 64 complete subtrees.
// Checkpoints put the peaks under the app hash. [Tree.Contains] verifies a header hash and its
// Merkle path against them. docs/spec/headertree.md specifies the format.
//
// The package must never store the header hashes themselves, or do any I/O.
package headertree
