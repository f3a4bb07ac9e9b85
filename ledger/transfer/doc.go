// Package transfer copies checkpoints between stores as snapshots, in the format defined by
// ledger/snapshot.
//
// An Exporter turns a checkpoint into a manifest and parts. A Restore verifies each part and writes
// the checkpoint alongside the ledger's existing data, reusing identical pages and log leaves. It
// writes the checkpoint record last, which atomically makes the checkpoint the newest. No stored
// page is shared between two units, so each unit can free its pages independently.
//
// The package must never trust bytes that the app hash does not cover, nor modify data that an
// older checkpoint needs.
package transfer
