// Package subscribe delivers changefeeds to clients: through SUBSCRIBE in SQL, through COPY for
// live output in psql, through cursors for any driver, and over HTTP.
//
//	psql, drivers ── SUBSCRIBE, DECLARE, FETCH ──┐
//	                                             ├─> Source.Open ─> Changefeed.Next
//	HTTP clients ─── GET /v1/changes ────────────┘
//
// A Source is either a node, which reads its ledger (node/changefeed), or a process that keeps
// verified replicas. Positions are heights. A client that resumes with the last complete height
// that it received gets every later change exactly once. The server keeps nothing for a subscriber
// except its position.
//
// # Parsing
//
// As an extension of node/dispatch, the package parses SUBSCRIBE, DECLARE, FETCH and CLOSE. The
// query inside a SUBSCRIBE is passed to the session with every character at its original position,
// so that error positions match the text that the client sent. The session binds that query, so
// names, privileges and parameters work as in any other statement.
//
// The package must never buffer changes for a slow subscriber, or delay blocks or pruning. Its
// statements must never be added to the grammar of transactions, because that grammar's rejections
// are part of consensus.
package subscribe
