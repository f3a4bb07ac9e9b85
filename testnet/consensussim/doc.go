// Package consensussim compares families of consensus protocols by simulation: BFT voting with
// several ways of choosing validators, and proof of work.
//
// All families have the same machines, network latencies and clients. Only the arrival times of
// messages and the discovery times of blocks are simulated; no blocks are built and nothing is
// signed. The results are deterministic for a given seed.
package consensussim
