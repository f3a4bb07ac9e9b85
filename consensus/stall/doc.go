// Package stall names in the log the transaction at which a block does not get executed, for the
// operators of a halted network.
//
// A block can fail in three ways, and each gets a line with height, transaction index and hash:
//
//   - It panics or returns an error. The line is written as the failure passes.
//   - It does not end. A timer writes the line, again and again.
//   - It kills the process: out of memory, stack overflow. Nothing can be written then, so the next
//     start announces each transaction of the interrupted block before executing it.
//
// The package only observes. It never changes the outcome of a block.
package stall
