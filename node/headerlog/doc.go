// Package headerlog publishes the hashes of a network's headers as a transparency log, and collects
// cosignatures from witnesses (c2sp.org/tlog-witness). Package client/witness verifies them.
//
// It must never delay a block, or send a witness anything but hashes.
package headerlog
