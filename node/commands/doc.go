// Package commands implements the PostgreSQL statements that affect only a session and its node,
// and that validators never parse: PREPARE, EXECUTE and DEALLOCATE, cursors over queries, LISTEN
// and NOTIFY, DISCARD ALL, LOCK TABLE, CREATE EXTENSION and EXPLAIN ROW.
//
// Backend wraps another pgwire.Backend. It splits a query string into statements, handles those
// listed above, and passes all others to the inner session. The inner session also runs the queries
// that its own statements contain.
//
// Prepared statements and cursors share their namespaces with those of the wire protocol
// (pgwire.Connection), because drivers may prepare a statement through the protocol and deallocate
// it in SQL. Cursors over changefeeds are implemented in node/subscribe.
//
// A cursor materializes the entire result of its query at DECLARE, subject to the usual query
// limits, and can scroll in both directions. It must never read the state again, so it does not see
// later writes of its transaction.
package commands
