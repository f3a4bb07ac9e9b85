// Package refusal has the one kind of error that verification returns: the evidence does not show
// what it claims. A refusal has a stable code for programs, and one sentence for people.
//
// It is the public name of weir/ledger/refusal, and must never add behaviour of its own.
package refusal
