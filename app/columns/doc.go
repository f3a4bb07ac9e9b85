// Package columns keeps the chunks that queries scan in columnar form: decoded in a memory cache,
// and lightly encoded in files that survive a restart.
//
//	Chunk.Load ─► memory cache ─► column file ─► the ledger (Chunk.Read), which fills both
//
// A chunk is addressed by its content (see [Key]), so nothing needs invalidation: changed rows have
// another key. A file holds one chunk. Its header has each column's position, checksum and zone
// map, so a scan reads only the columns that it needs, and skips a chunk without reading any.
// Integers and decimals use frame-of-reference encoding at whole bytes, and repeated strings a
// dictionary.
//
// Files are not synced. One that is missing, torn or damaged fails its checksum, and is rebuilt
// from the ledger. [Cache.Retain] deletes the files of rows that no longer exist.
//
// None of this is replicated state. It must never change a result or be used by block execution,
// and a failure of a file must never fail a query.
package columns
