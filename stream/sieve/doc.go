// Package sieve keeps of the pieces of a relation what a query can need, before any operator runs.
//
//	pieces, with the columns of the scans -> bounds of integers and times -> the filter -> Parts
//
// What it must never do: leave out a row that would be in the answer, or raise an error in it.
package sieve
