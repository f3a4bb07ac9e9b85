// Package zonemap implements predicate pushdown for columnar scans. It discards rows that an ad hoc
// query cannot need before any operator runs.
//
// A relation is read as a sequence of chunks (Chunk). Each chunk may have a zone map: the minimum
// and maximum of each integer and time column. A Scanner processes a chunk in three stages:
//
//   - It skips the chunk if its zone map is disjoint from the range restrictions that the query's
//     filters imply.
//   - It drops the rows that are outside those ranges.
//   - It applies the filter itself, if that is selective enough to be worth a copy.
//
// Pushdown is only an optimisation, since the executor evaluates the filter again. It must never
// drop a row that would appear in the result, or one that would raise an error.
package zonemap
