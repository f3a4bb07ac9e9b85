// Package pgwire speaks PostgreSQL's wire protocol, version 3, over a Backend.
//
// It turns messages into calls and rows into messages; it knows no SQL, holds no agreed state
// and decides nothing about meaning. The backend splits, binds and executes.
//
//	client -> clientReader            -> conn: one message at a time -> Session, Prepared
//	client <- output (64 KiB writes)  <- resultWriter: rows to DataRow  <------'
//
// One goroutine reads and serves a connection. During a long statement another reads ahead, so that
// the end of the connection cancels what runs. A portal with a row limit runs a read as a coroutine
// (iter.Pull), which stands still inside its RowWriter when the limit is reached. Any other
// statement runs to completion, and the portal holds its rows; see Strategy.
//
// Beyond Backend, Session and Prepared there are optional interfaces: a Session may be a Joiner,
// a Prepared a CopyOut, and the RowWriter that it is given is a Flusher. Over TLS and by SCRAM a
// client proves who it is, if the Keeper asks for that; GSSAPI is refused.
//
// Invariants: a transaction fails if and only if its client is sent an error (failure.go); a
// Session sees one call at a time; after an error of the extended protocol nothing reaches the
// backend until Sync; every simple query and every Sync is answered by exactly one ReadyForQuery;
// memory per connection is bounded by Limits, whatever the client sends. testnet/wirediff compares
// the replies with PostgreSQL's.
package pgwire
