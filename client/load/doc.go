// Package load loads CSV, JSON, Excel and Parquet files into a stream or table, each row exactly
// once. A file may be compressed, partly loaded already, contain bad rows, or still be growing.
//
//	file --> OpenFile --> loader --> client.Writer     Job.Run: load a file once
//	  ^         '-- bad rows --> FILE.bad.csv  |       Job.Follow: also load what is appended
//	  '-- reopened after a lane conflict ------'       Job.Statement: infer a CREATE statement
//
// A Job takes file names and returns a Result. It must never send a row that is already committed,
// and never drop one: a bad row is either written to a file of bad rows or causes the file to be
// refused. Columns to be sealed are encrypted after parsing, once their readers can obtain the
// keys.
//
// # Formats
//
// Every format is read as records of fields, which package rows converts to values. The fields of
// workbooks and Parquet files keep their types: only strings are interpreted as in CSV, and the
// schema of a Parquet file replaces the header. A JSON array is read as one element per line.
// Job.Statement reads the same records as the load does.
//
// A workbook or Parquet file also has a text, which is like CSV. Positions and fingerprints refer
// to it, and bad rows are written in it.
//
// Package detect infers the format from the data. Where the data is ambiguous, the load is refused
// with the flag that resolves it; nothing is guessed.
//
// An inferred column is numeric without a precision, so that it never rounds a later file. It is
// double precision for inf, exponents that need over 38 digits, and workbook numbers of over 15. No
// watermark is inferred, since one file does not show how far the next ones reach back. Repeated
// names are numbered (price_2), and one that is a number gets an underscore (_2019).
//
// # Resuming
//
// The position up to which a file has been read is stored in the network, in the same transaction
// as the rows, so that both are committed or neither is. A checkpoint file on the client could
// diverge from what is committed, and would not be available on another machine. A lane's row count
// is not enough either, since it does not identify an offset in a file. A file is recognised by
// hashes of its text, never by its name or modification time.
//
// To read the lines of a log without parsing rows, use package fileio.
package load
