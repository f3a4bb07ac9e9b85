// Package spool implements a durable queue for input that cannot be replayed. It retains each
// record until the networks have committed it.
//
// A source appends records with Add, and calls Sync before it acknowledges them. They are stored in
// a write-ahead log of segment files, which one Reader per target relation passes to package
// ingest.
//
// The spool stores raw records rather than rows, so wrong decoder settings can be corrected before
// anything is signed. A reader's position is stored only in the network. A segment is deleted once
// all readers have passed it. Readers for networks that are not required retain it only while there
// is space.
//
// # Durability
//
// The spool uses group commit: it writes and syncs pending records every 100 ms, or as soon as a
// caller of Sync is waiting. After a power failure at any moment, every record that Sync has
// confirmed is intact, and a torn write at the end is truncated.
//
// Each entry stores how many of its predecessors were not yet durable when it was added. This
// distinguishes corruption from a torn write. If an invalid entry is followed by one that knew it
// to be durable, it was damaged afterwards, and recovery must never truncate it.
//
// A file whose sync has failed must never be synced again, because the kernel may have dropped the
// dirty pages and would then report success. The unsynced records are rewritten from memory to a
// new segment.
package spool
