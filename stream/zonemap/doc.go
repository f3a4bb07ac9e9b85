// Package zonemap keeps of the pieces of a relation what a query can need, before any operator
// runs.
//
//	pieces -> bounds of integers and times, for whole pieces and for rows -> the filter -> Parts
//
// What it must never do: leave out a row that would be in the answer, or raise an error in it.
package zonemap
