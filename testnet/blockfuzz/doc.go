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
package blockfuzz
