// Package store is the key-value storage of the ledger and of CometBFT.
//
// The interface to a storage engine is cosmos-db's DB. Open returns a Store over one of three
// backends: Pebble, hardened against full and damaged disks, which is the default; cosmos-db's
// goleveldb; or cosmos-db's MemDB. New accepts any other DB. A Store has one code path for all of
// them. Where an engine can do more than DB expresses (range deletions, table ingestion, hard-link
// copies), Store finds that through the optional interfaces in capabilities.go, and otherwise falls
// back on plain reads and batches or returns errors.ErrUnsupported.
//
// KV is the small part of Store that the ledger uses: point reads, ordered scans, and atomic
// batches that are synced or not. Two more types implement it. Memory simulates power loss in
// tests, and Overlay redirects writes away from a store that must not change.
//
// The package must never acknowledge a synced write before it is on disk, retry a failed sync,
// expose part of a batch, open a directory with a backend other than the one that wrote it, or end
// the process.
//
// After a crash, a store on disk contains a prefix of the batches that were written, including the
// last synced one. On Pebble a flipped bit causes an error; in the write-ahead log, where it looks
// like a torn tail, it may shorten that prefix instead. docs/operations/storage.md lists the
// guarantees of each backend.
package store
