// Package subscriber is the logic of weir subscribe, which prints the changes of a relation.
//
//	client/changes ─────────────> one line of text, CSV or JSON per row ─> standard output
//	light/changefeed (--prove) ─'       └─ after each height: the state file
//
// The output for a height is deterministic. If the command is killed between writing output and
// updating the state file, it can therefore tell from the size of the output file how many of the
// following bytes it has already written.
package subscriber
