// Package simulator runs consensus nodes on virtual time, and lets a test carry their messages, so
// that it can delay, drop and forge them. The simulated cluster of testnet/abcisim uses it.
//
// The program weir must never link it.
package simulator
