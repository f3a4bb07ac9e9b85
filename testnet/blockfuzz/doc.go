// Package blockfuzz searches for blocks that take more time or memory than their metered work
// allows.
//
// A seeded generator produces a Program: DDL, rows and statements of all kinds over a few shared
// names, grouped into transactions and blocks. Run executes it on the real application, as one
// member would submit it, and measures each block. Search is a hill climb: it increases the sizes
// in a program as long as its worst block gets closer to the bounds, and reports any block that
// exceeds them and any contained panic. Sweep complements it by trying every kind at fixed sizes.
// Both run on an empty network in memory, or on a copy of a large one on disk (Stored).
//
//	go test ./testnet/blockfuzz -run TestSearch -search 1h -timeout 0
//	go test ./testnet/blockfuzz -run TestSweep -sweep -v
//	go test ./testnet/blockfuzz -run TestSweep -sweep -rows 2000000 -kinds scattered -v
//	go test ./testnet/blockfuzz -run LargeCatalog -tenants 500 -v
//	go test ./testnet/blockfuzz -run LargeBlocks -large scattered -v
//
// Results must never depend on the speed of the machine, so times are scaled by a reference
// workload that is measured in the same run.
//
// The bounds are in docs/reference/performance.md. Sweep has a tenth of the default budgets unless
// given -scale 1, with which scattered keys can exceed the bounds. The flag -rows builds a store of
// which the caches hold about 1%; that takes 4 GB, and -dir keeps it for later runs. The scripts of
// -large, in testdata, measure blocks that need a large state or several budgets at once.
//
// The search does not generate several organisations, votes, joint roles, subjects, backlogs that
// catch up over a large state, or large states of sessions, patterns, recursions and histories. It
// does not measure checkpoints, waiting for a disk, or what a node does with a block afterwards,
// such as its audit log and column files.
package blockfuzz
