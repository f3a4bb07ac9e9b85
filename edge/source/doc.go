// Package source defines the interface between the gateway and its sources. It also implements the
// simple kinds (file, stdin, tcp, udp and http) and the polling loop for devices. The other kinds
// are in the subpackages and in package kafka.
//
// An Open function returns an Instance, which works in one of three ways:
//
//   - A replayable source has Partitions or Find. Package ingest reads it directly.
//   - A source that cannot be replayed has Receive. Its records go to a spool, which package ingest
//     reads.
//   - A database source has Replicate, and writes to the network itself.
//
// Open is also called by weir edge check, and once for each target relation of a replayable source.
// It must never open a device, port or connection. A source that cannot be replayed is received
// once for all its relations. A source that reads a byte stream splits it according to its frame
// setting. Records are decoded only after the spool, so that input received while the decoder
// settings were wrong is not lost.
//
// # Adding a kind of source
//
//   - Create a package edge/source/KIND with a function Open of type source.Open.
//   - Add the package to internal/lint/layers.txt.
//   - Register the kind in cmd/weir/edge/sources.go. If it needs a large library, register it in
//     cmd/weir/connectors.go instead, which keeps it out of the small binary weir-edge.
package source
