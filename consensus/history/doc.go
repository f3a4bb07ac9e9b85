// Package history keeps the data that a node still needs from pruned blocks, and fetches it from
// peers where it is missing.
//
// Store permanently keeps the 32-byte hash of every header, and two signed headers for every change
// of the validator set. Proofs of old headers and of validator set changes are built from these. A
// node that has joined later fetches both through Reactor when a proof needs them.
//
// Window manages the headers, commits and validator sets that evidence of misbehaviour can refer
// to. They remain in CometBFT's own stores until such evidence has expired. A node that starts from
// a snapshot fetches them from its peers through Reactor.
//
// The package must never store a header that is not linked to what the node already trusts: by
// hashes, or by signatures that lead from the genesis validators to those of its own blocks.
package history
