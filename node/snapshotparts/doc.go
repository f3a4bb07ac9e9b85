// Package snapshotparts keeps what a joining node has fetched of a snapshot, so that a join whose
// process ended goes on where it was.
//
//	chunk that arrives ── cut by the manifest ──> a file for each part, named by its content
//	chunk that is wanted <── put together of parts ── nil if one is missing: it is fetched
//
// Parts have the same names in all snapshots, so what a newer snapshot shares with the one before
// is there too.
//
// What it must never do: decide what is right. Whoever restores the snapshot verifies each part,
// whether it comes from a peer or from here.
//
// Invariants: a file whose checksum is wrong is never given out; a chunk that is asked for again
// is fetched again; the folder holds parts of one snapshot, and at most MaxBytes.
package snapshotparts
