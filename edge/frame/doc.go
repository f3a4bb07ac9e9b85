// Package frame splits a byte stream into records (frames), and parses the frame setting of a
// source.
//
// Parse turns a setting such as "fixed=24" or "csv separator=;" into a Rule, which specifies both
// the framing and the record format. A Splitter applies the framing. It consumes bytes and
// notifications of silence, and emits frames.
//
// The frames do not depend on how the input is divided into chunks. Every byte except the
// delimiters is emitted; bytes that do not form a complete frame are emitted as an incomplete
// frame, with the cause.
//
// The package must never open anything, read a clock or start a goroutine. The caller detects
// silence and reports it by calling Splitter.Idle.
package frame
