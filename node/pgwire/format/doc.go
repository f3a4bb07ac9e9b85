// Package format encodes and decodes values in the formats of PostgreSQL's wire protocol: text,
// binary, and the rows of COPY.
//
//	parameters of a Bind -> ParseParams -> values -> AppendColumn -> DataRow
//	COPY data -> ReadCopy -> texts; values -> AppendCSV, AppendCopyText -> COPY data
//
// It does not deal with protocol messages or connections. Invalid input results in an Error with
// PostgreSQL's SQLSTATE and message.
package format
