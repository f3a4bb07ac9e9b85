// Package flinkdiff is a differential tester for streaming SQL. It generates a query in Flink's
// syntax and a script of rows, retractions and watermarks, runs both in Weir and in Apache Flink,
// and compares the final results.
//
//	seed ─► Program ─► Weir's application, one block for each step ─┐
//	           └─────► Flink's planner and operators (Replay.java) ─┴► Difference ─► Shrink
//
// Flink drops some late rows that Weir deliberately keeps, and has no retractions. For such a
// script Flink runs the batch instead: the rows that were not retracted, in the same order, with
// no watermark before the last. A view that keeps updating must equal that result. For a view with
// EMIT ON WINDOW CLOSE, an ad hoc query must equal it, and each result of the view must be what
// that query returned at the step that closed the result. So a row is left out only of results
// that had closed when it arrived.
//
// The program alone must decide which comparison applies, never a result. Every difference that is
// tolerated is a row of the table in known.go, and is counted.
package flinkdiff
