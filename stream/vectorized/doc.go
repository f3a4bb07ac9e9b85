// Package vectorized executes ad hoc queries: in parallel, over columns, and with bounded memory.
//
// # Pipelines
//
// Execution is push-based and morsel-driven (Leis et al., Morsel-Driven Parallelism, 2014). Workers
// take the chunks of a scan in turn, and push them through filters, projections and the probe sides
// of hash joins. Selection vectors avoid copying rows. A pipeline ends where all rows are needed:
// in the build side of a join, an aggregation or a sort. Rows arrive there in no particular order;
// the final sort is total, so the result does not depend on the workers.
//
// Filters and the keys of a join's build side become restrictions, which move down to the scans.
// There they skip chunks by zone maps, drop rows, or replace the scan with lookups by key.
//
// # Spilling
//
// Rows that must be kept go to a spool, which holds blocks in memory while there is room and writes
// the rest to a temporary file. Joins then partition both sides recursively (Grace hash join),
// aggregations partition their partial states, and sorts merge runs. Ranks, lag, lead and running
// aggregates are computed in one pass over sorted rows. An aggregation by a column in which the
// chunks of its scan ascend emits most groups chunk by chunk, and so does not keep them.
//
// # Other operators
//
// Other window functions, row patterns, set operations and the like have one implementation, the
// incremental operator. The executor partitions their input by key, and runs a small circuit over
// each partition. A single partition must fit in memory.
//
// # Errors
//
// The first scalar error ends the query. As in PostgreSQL, a row that cannot reach the result may
// be dropped before an expression fails for it, so a query can succeed where a circuit reports an
// error. The reverse never happens.
//
// The executor must never return different rows from the circuit, and must never be used while
// executing a block. It starts no goroutine and opens no file by itself: see [Executor].
package vectorized
