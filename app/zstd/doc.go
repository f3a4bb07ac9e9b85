// Package zstd unpacks the Zstandard frames that transactions carry, and so decides which of
// them are valid.
//
//	frame --Size--> what it declares, judged before any memory is taken
//	frame --Decoder.Unpack--> exactly so many bytes, or the one rule that it breaks
//
// Why this is no library: whether a frame is valid is agreed on. Decoders agree on what encoders
// write, but not on odd frames: bits that are left over, an offset of 0, a table with one symbol.
// They change their minds from release to release, and take other paths on other processors. A
// check of the frame's header would leave all that to them, and one odd frame would part the
// validators. So validity is what docs/spec/frames.md says, a strict part of RFC 8878, and this is
// its one decoder: plain Go, the same on each machine and in the browser. Packing decides nothing,
// and is left to a library (app/tx).
//
// Invariants: memory is the declared size and one block of literals; time is in proportion to the
// lengths of the frame and of its content, since the number of blocks, and so of tables to build,
// is bounded by the content. What a Decoder has read before changes no result.
//
// What it must never do: panic, or take or refuse another frame than it does today.
package zstd
