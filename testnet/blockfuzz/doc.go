// Package blockfuzz searches for blocks that take more time or memory than their work allows.
//
// A seeded generator writes a Program: definitions, rows and statements of all kinds over a few
// shared names, grouped into transactions and blocks. Run sends it through the real application as
// one member would, and measures each block. Search is a hill climb: it grows the sizes of a
// program for as long as its worst block gets closer to the bounds, and reports any block beyond
// them, and any contained panic.
//
//	go test ./testnet/blockfuzz -run TestSearch -search 1h -timeout 0
//
// What it must never do: depend on the speed of the machine. Times are scaled by a reference
// workload that is measured in the same run.
package blockfuzz
