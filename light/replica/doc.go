// Package replica maintains local replicas of entire relations for a light node: in memory as of
// the newest verified header, and on disk for the next start.
//
// For each new header, a Keeper requests the changes of every replicated unit from any node with
// POST /v1/ranges, verifies them against the header, applies them to the rows in memory and appends
// the proof to the unit's file.
//
// A file is a log of proofs, not of rows. Loading it verifies every row again and yields the root
// under which they were proven. A difference proof against the next header then brings the replica
// up to date.
//
// The package must never return the rows of one height for another, nor accept a row without a
// proof.
package replica
