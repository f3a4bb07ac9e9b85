// Package porttest simulates a serial port. It models the transmission time of characters, and the
// control lines, buffers and errors that Linux pseudo-terminals lack.
//
// In a testing/synctest bubble, an hour at 300 baud passes instantly.
package porttest
