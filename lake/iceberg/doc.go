// Package iceberg writes and reads a canonical subset of Apache Iceberg version 2 and of Parquet,
// which docs/spec/export.md specifies.
//
//	version-hint.text ─► vN.metadata.json ─► manifest list ─► manifest ─► data files
//
// A Catalog mirrors the snapshots of such a table in a REST catalog.
//
// # Why not a library
//
// A verifier has to know that every engine reads the rows that it has verified. Both formats offer
// many ways to show different rows to different readers: delete files, default values, name
// mappings, page indexes, Bloom filters and statistics at four levels. A general reader skips what
// it does not need. This package instead encodes what it has decoded again and compares the bytes,
// which requires an encoding that no upgrade of a library changes.
//
// The package must never accept a file that it would not have written, apart from the choices of
// the Zstandard compressor, or delete a file whose name it would not have chosen.
package iceberg
