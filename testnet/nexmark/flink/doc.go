// Command flink writes the events of Nexmark for Peer.java, which runs the queries of queries.sql
// over them in Flink. scripts/compare-flink calls both.
//
//	go run ./testnet/nexmark/flink 1000000 > events
//
// They are the events that weir bench nexmark gives the engine. Each has a byte for its kind (0
// person, 1 auction, 2 bid), then its columns: numbers and times (microseconds) in 8 bytes, texts
// with a length of 2, all big-endian.
package main
