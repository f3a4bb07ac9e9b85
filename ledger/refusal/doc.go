// Package refusal is the one kind of error that verification returns: the evidence does not
// show what it claims. Every refusal has a stable code, for programs, and one clear sentence,
// for people. It never stands for trouble of the machine that verifies.
//
// Programs, and the code above the state machine, import it as weir/client/verify/refusal.
package refusal
