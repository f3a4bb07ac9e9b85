// Package rows parses CSV and NDJSON text into the columns of a relation.
//
//	text --> CSV or JSON --> Next: appends a row to the columns
//	              '--------> *InputError: which line is invalid, and why
//
// Values in common formats take a fast path directly into their column. All others go through the
// general parser of package detect, which produces the same results. A row is appended to all
// columns or to none.
//
// The package must never send data or open files.
package rows
