// Package replica has whole relations in memory, as of the newest verified header, and on disk for
// the next start.
//
//	headers ──► Keeper ── which rows changed? ──► POST /v1/ranges, any node
//	               │                                       │ verified under the header
//	               ├── Unit: rows in memory ◄──────────────┤
//	               └── file: the proofs themselves ◄───────┘
//
// A file is a list of proofs, not of rows: reading it verifies every row again, and ends with the
// root that all of them have. The next header says what has changed since.
//
// It must never give rows of one height for those of another, nor take a row that no proof has.
package replica
