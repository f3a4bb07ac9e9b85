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
// The program alone must decide which comparison applies, never a result. The table in known.go
// lists Flink's faults, Weir's refusals, and texts with another meaning in Weir. Each is counted.
//
//	go test ./testnet/flinkdiff -run TestSearch -v -timeout 0 -seed 21000 -programs 3000
//
// The script scripts/peers.d/flink.sh installs Flink. Its operators run with default settings on
// one thread of its test harness, which fixes the order across inputs. The flag -time limits a
// search, and -answers FILE keeps Flink's results for the next one. Plain go test uses recorded
// results, and needs no Java.
//
// A query has up to three stages, and ten consecutive seeds share one. Seeds from 10000 also make
// each stage a view of its own, and end inputs by idle_timeout. A view that is created after the
// script must have the same rows. A known difference counts only if the systems agree once its
// cause is removed. The search has one producer, and no allowed_lateness, self-joins, or windows of
// weeks or months.
package flinkdiff
