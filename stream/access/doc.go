// Package access says which rows of its relations a plan needs: for every scan, a range of keys
// that holds every row that can pass the filters above it. The prover proves these ranges and the
// verifier, which computes them itself, takes nothing else for complete.
//
//	Filter k1 = 5 AND k2 >= 7        Lo = 10 | 5 | 7
//	  Scan, key (k1, k2)      ──►    Hi = the first key after all of 10 | 5
//
// A range is narrowed only by conjuncts that no failing expression precedes, so that a row
// outside it could not have raised an error either: evaluating a plan over the ranges gives the
// same rows and errors as over the whole relations.
//
// ORDER BY ... LIMIT needs the first rows of a range alone if its order begins as that of the
// keys. Where those end the rows tell themselves: a Reader counts them.
//
// There are two sets of rules. Of has the basic ones, with one range for each scan. Extended, of
// protocol version 3, adds lists, OR, prefixes, min, max and backward order. Nodes use it for their
// own queries on every version. Proofs of version 5 use Joined, in which constants cross joins.
//
// A join may need of a scan only the rows that match its other side: Probes finds these, for
// readers who know that side before.
//
// Rows of logs have no key. What a plan needs of them are spans: bounds of offset, height and time,
// by which a log ascends.
//
// It is pure and keeps nothing. Invariant: 10 <= Lo <= Hi <= 11 as byte strings.
package access
