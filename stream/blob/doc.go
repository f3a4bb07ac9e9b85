// Package blob holds content-addressed byte strings: the models and WebAssembly modules that
// expressions run.
//
// Plans and functions name a blob only by its SHA-256, so a hash pins the meaning of a call, and a
// large model is stored and compiled once however often it is called.
//
// Whether a blob has been compiled yet must never affect a result or a charge. The statement that
// first gives a blob a name pays for compiling it.
package blob
