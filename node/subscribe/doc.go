// Package subscribe delivers changefeeds to clients: through SUBSCRIBE in SQL, through COPY for
// live output in psql, through cursors for any driver, and over HTTP.
//
//	psql, drivers ── SUBSCRIBE, DECLARE, FETCH ──.
//	HTTP ─────────── GET /v1/changes ────────────┴─> Source.Open ─> Changefeed.Next
//
// A Source is either a node, which reads its ledger (node/changefeed), or a process that keeps
// verified replicas. Positions are heights. A client that resumes with the last complete height
// that it received gets every later change exactly once. The server keeps nothing for a subscriber
// except its position.
//
// # Parsing
//
// SUBSCRIBE, DECLARE, FETCH and CLOSE are extracted from the query text before the session parses
// it. The text is tokenised and split into statements; this package parses those four, and passes
// the rest to the session. The query inside a SUBSCRIBE is passed on with every character at its
// original position, so that error positions match the text that the client sent. The session binds
// that query, so names, privileges and parameters work as in any other statement. Reader and Share
// also serve other small node-local grammars, such as that of node/replication.
//
// The package must never buffer changes for a slow subscriber, or delay blocks or pruning. Its
// statements must never be added to the grammar of transactions, because that grammar's rejections
// are part of consensus.
package subscribe
