// Command flink writes Nexmark events for Peer.java, which runs the queries of queries.sql over
// them in Flink. scripts/compare-flink calls both.
//
//	go run ./testnet/nexmark/flink 1000000 > events
//
// The events are the same that weir bench nexmark feeds to the engine. Each starts with a byte for
// its kind (0 person, 1 auction, 2 bid), followed by its columns. Numbers and times (in
// microseconds) take 8 bytes, and texts have a 2-byte length prefix, all big-endian.
package main
