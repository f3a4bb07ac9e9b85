// Package commands implements the PostgreSQL statements that affect only a session and its node,
// and that validators never parse: PREPARE, EXECUTE and DEALLOCATE, cursors over queries, LISTEN
// and NOTIFY, DISCARD ALL, LOCK TABLE, CREATE EXTENSION, EXPLAIN ROW, and COPY of the rows that a
// write returns.
//
// It is an extension of node/dispatch. The inner session, which consists of the later extensions
// and the session itself, runs the queries that these statements contain.
//
// Prepared statements and cursors share their namespaces with those of the wire protocol
// (pgwire.Connection), because drivers may prepare a statement through the protocol and deallocate
// it in SQL. Cursors over changefeeds are implemented in node/subscribe.
//
// A cursor materializes the entire result of its query at DECLARE, subject to the usual query
// limits, and can scroll in both directions. It must never read the state again, so it does not see
// later writes of its transaction.
package commands
