// Package window is event time: the watermarks of a stream's producers, which rows are late,
// and which windows a row falls into.
//
//	rows of one transaction ─► Classify ─► late, rejected bitmaps
//	                              │
//	                          Accept ──► producer's watermark ──► min over open producers
//	                                                                      │
//	                                          Used(block time) = min(that, block time)
//
// Each producer has a watermark of its own, the maximum of (event time - delay) over its rows.
// The stream's watermark is the minimum over the open producers. A row is late when it lies
// below the stream's watermark as it stood before the row's transaction. That watermark can also be
// raised by hand, and follow block time while the stream is idle.
//
// Invariants: the watermark that readers use never moves back; no row that is judged on time
// lies below it; an open producer's watermark is never below their minimum; time that passes
// changes no state until a timer fires (Tick).
//
// A stream may have any number of producers. An append, and each timer that fires, costs the
// logarithm of those that are open; a block in which none fires looks at one.
//
// The package must never read a clock: block time is an argument everywhere. All times are
// microseconds since 1970-01-01 UTC.
package window
