// Package demo tells Weir's story on one machine: the validators of four organisations as
// processes, 20,000 real flight records signed by five producers, a crash in the middle, equal app
// hashes, and an answer that is proven and checked offline. Charging tells another one, of three
// organisations that bill each other by what the meters of charging points have signed. Fraud
// trains a model, scores a stream with it, and proves one score down to the signed events.
// Clearing has banks transfer money through a procedure that they own together. Roaming has
// competitors bill each other in private databases.
//
// Everything in it is the real thing: the same executable, the client API, the verifier. It
// cleans up whatever it started, also when it is interrupted, unless asked to keep it. A kept
// network goes on receiving events from Send, which ends with it.
package demo
