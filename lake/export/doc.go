// Package export writes a relation as an Apache Iceberg table that proves itself, and verifies such
// tables offline. docs/spec/export.md specifies the format.
//
//	trust root ─► header ─► app hash ─► root of the relation ─► hashes of segments ─► data files
//	              └──────────────── proof of the snapshot ──────────────────────┘  + witnesses
//
// A segment is a subtree of the relation's Merkle tree, or a run of leaves of its log. Its data
// file holds the rows, and its witness holds whatever else is needed to hash them. Segments are
// therefore verified independently. An export keeps those whose hashes have not changed, so it is
// incremental without any history on the node.
//
// The package must never accept a table from which an Iceberg reader gets rows other than the
// proven ones, or keep state outside the table.
package export
