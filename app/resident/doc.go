// Package resident decides which part of the state of views is in memory, and brings the rest from
// the pages that checkpoints have written anyway.
//
//	start ── Open ──► small states are read, large ones stay where they are
//	block ── a step misses chunks ──► newest packed pages of that operator
//	      └─ Settle, after Commit ──► chunks leave until the budget holds
//
// All of it is one node's own affair. What it must never do: change an entry; let anything agreed
// depend on what is in memory; answer from a page that does not match its id.
package resident
