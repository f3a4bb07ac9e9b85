// Package parquetfile opens Parquet files that other programs have written, for parquet-go.
//
// The library allocates the sizes that a file states, so a few damaged bytes can exhaust memory,
// which ends the process. [Open] validates the sizes in the footer and in the page headers first.
// [File.ValidatePages] also validates those inside of the pages, for a file that may be malicious.
// The library can still panic on a damaged file, so callers must recover.
//
// The library also refuses two kinds of valid file: those with a metadata key that has no value,
// and those with a version 2 data page that has no values to decompress. It is given a corrected
// view of them.
package parquetfile
