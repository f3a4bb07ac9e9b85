// Package substr searches for one string in another in worst-case linear time.
//
// The standard library falls back to Rabin-Karp with a fixed hash, so a chosen needle makes it
// compare the whole needle at every position. Code that searches for a user's value uses this
// package instead, and weirvet enforces that. Long needles are found with the two-way algorithm
// (Crochemore and Perrin, Two-Way String-Matching, 1991), which needs no memory.
//
// Each function must return exactly what its namesake in package strings does.
package substr
