// Package consensussim compares families of consensus by a simulation: validators who vote, chosen
// in several ways, and proof of work.
//
// All have the same machines, distances and users. What is simulated is when messages arrive and
// blocks are found; no blocks are made, and nothing is signed. The same seed gives the same
// figures.
package consensussim
