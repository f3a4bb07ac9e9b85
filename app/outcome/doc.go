// Package outcome encodes what a signed call has returned, or the SQLSTATE with which it failed.
//
// Validators put these bytes into the result of the transaction, whose Merkle root is in the next
// header. A node can therefore repeat the outcome after a lost response, and prove it. See
// docs/spec/calls.md.
//
// An outcome must never contain the text of a message, since releases may word those differently.
// The package must never import another package of Weir, so that verifiers stay small.
package outcome
