// Package feedtest is an in-process fake network for changefeed tests. It runs the engine without a
// ledger, application or consensus, and keeps the state of every height.
//
//	Network.Block(SQL, rows) ─> a height ─> session.Node and subscribe.Source
//
// Its Source computes changes by comparing query results at consecutive heights. It is thus
// independent of the ledger, and a reference that a node's Source must agree with.
//
// It fakes what lies below a session, and accepts no transactions. Tests that write use a real
// node: see package nodetest.
package feedtest
