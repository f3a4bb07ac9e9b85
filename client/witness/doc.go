// Package witness verifies that outside parties have cosigned a header.
//
// The hashes of a network's headers form a transparency log (RFC 6962). Witnesses cosign its
// checkpoints only while it grows by appending, and a header's index follows from its height. So
// they cosign at most one header for each height, whoever holds the validators' keys. The formats
// are those of C2SP: tlog-checkpoint, tlog-cosignature and tlog-proof. See docs/spec/witnesses.md.
//
// The package must never take the log's origin or a header's index from a proof.
package witness
