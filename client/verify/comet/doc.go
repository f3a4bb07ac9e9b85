// Package comet verifies CometBFT headers from a trust root, offline and without linking CometBFT.
//
// It is the public name of weir/ledger/comet, which documents the rules. That package lies below
// the state machine, because validators verify the headers of linked networks with the same code.
// This one must never add behaviour of its own.
package comet
