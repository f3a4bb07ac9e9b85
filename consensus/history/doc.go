// Package history keeps the data that a node still needs from pruned blocks, and fetches it from
// peers where it is missing.
//
// Store permanently keeps the 32-byte hash of every header, and two signed headers for every change
// of the validator set. Proofs of old headers and of validator set changes are built from these.
//
// Window manages the headers, commits and validator sets that evidence of misbehaviour can refer
// to. They remain in CometBFT's own stores until such evidence has expired. A node that starts from
// a snapshot fetches them from its peers through Reactor.
//
// The package must never store a header that is not linked by hashes to a header that the node
// already trusts.
package history
