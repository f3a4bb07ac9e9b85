// Package subscribe gives clients the changes of a relation as they come: SUBSCRIBE in SQL, live in
// psql through COPY, by cursors for every driver, and over HTTP.
//
//	psql, drivers ── SUBSCRIBE, DECLARE, FETCH ──.
//	HTTP ─────────── GET /v1/changes ────────────┴─> Source.Open ─> Feed.Next, piece by piece
//
// A Source is a node, which reads its ledger (node/changefeed), or a process that keeps verified
// copies. Positions are heights: whoever comes back with the last whole height gets what is above
// it, no row twice and none left out. Nothing is kept for a reader but its place.
//
// The statements of this package are found before the session reads a text (syntax). What they
// query is bound by the session, so names, rights and parameters are its own.
//
// What it must never do: buffer changes for a slow reader; hold back blocks or the past; take these
// statements to the grammar that transactions use, whose refusals are agreed.
package subscribe
