// Package subscribe is weir subscribe: the changes of a relation, printed as they come.
//
//	client/changes ─────────────> lines of text, CSV or JSON, a row each ─> standard output
//	light/changefeed (--prove) ─'       └─ after each height: the state file
//
// The lines of a height are the same whenever and wherever they are made. So whoever is killed
// between output and state file finds, in a file, how much of the next lines is there already.
package subscribe
