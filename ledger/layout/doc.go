// Package layout defines the ledger's on-disk format: the keys, checkpoint records, per-block
// changes, deletion lists and the journal of operator state.
//
// Opener.Open turns a checkpoint Record into a Content, a tree or log whose pages and leaves are
// loaded on demand. Everything read is verified against its hash, and a mismatch is reported as
// ErrCorrupt. The ledger uses this package to read and write its store, and ledger/check uses it to
// read a store without a ledger.
//
// The package must never commit a write on its own, decide what is retained, or change an encoding
// that existing stores use.
package layout
