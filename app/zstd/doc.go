// Package zstd decompresses the Zstandard frames in transactions, and thereby defines which frames
// are valid.
//
// [Size] returns the size that a frame declares, so that it can be checked before any memory is
// allocated. [Decoder.Unpack] returns exactly that many bytes, or an error that names the violated
// rule.
//
// # Why not a library
//
// The validity of a frame is part of consensus. Decoders agree on what encoders produce, but not on
// unusual frames, such as those with leftover bits, an offset of 0, or a table with a single
// symbol. Their behaviour also differs between releases and between processors. Checking only the
// frame header would leave those cases to the library, and a single unusual frame could then fork
// the network.
//
// Validity is therefore defined by docs/spec/frames.md, a strict subset of RFC 8878, and this
// package is its only decoder. It is plain Go and behaves identically on every machine and in the
// browser. Compression does not affect consensus, so package tx uses a library for it.
//
// # Invariants
//
// Memory use is the declared size plus one block of literals. Time is linear in the lengths of the
// frame and its content, because the content size bounds the number of blocks, and so of tables to
// build. The result does not depend on what a Decoder has decoded before.
//
// The package must never panic, or change the set of frames that it accepts.
package zstd
