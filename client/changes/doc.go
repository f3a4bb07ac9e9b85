// Package changes is a changefeed client. It reads the changes of a relation from GET /v1/changes,
// and fails over between nodes.
//
//	Follow ─> one node ─> events ─> deliver
//	             └─ disconnect, timeout or error: resume at the next node
//
// Each change is delivered exactly once, whichever nodes fail. All nodes produce the same changes
// in the same order, so a height and a row count identify the same position on every node.
//
// The package verifies nothing: it trusts its nodes. Package weir/light/changefeed verifies every
// change.
package changes
