// Package format writes rows as CSV, NDJSON or Parquet, such that weir load reproduces the same
// rows. A Writer takes values in their SQL text form.
//
// The formats are lossless: numeric keeps all its digits, and NULL is distinct from an empty
// string. A value that a format cannot hold is refused, such as a jsonb null in NDJSON.
//
// The package must never open a file or embed a timestamp or file name, so equal rows always
// produce equal bytes.
package format
