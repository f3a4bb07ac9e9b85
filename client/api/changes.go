package api

// PathChanges is the changefeed endpoint. It takes ?relation= or ?query=, and optionally ?after=,
// ?snapshot=1, ?upto= and ?select=.
const PathChanges = "/v1/changes"

// HintIncompatible is the hint of the error with which a changefeed ends when it has lost one of
// its columns, its key or a label.
const HintIncompatible = "Restart with a snapshot, and discard the rows that you have."

// Changes is one event of a changefeed, with some or all of the changes of one block. The changes
// of a height arrive in one or more events, the last of which has Whole set.
type Changes struct {
	Height int64 `json:"height"`
	// Columns is set only in the first event, which has no changes. The feed delivers every change
	// above that event's Height, preceded by all rows as of that height if a snapshot was requested.
	Columns []Column `json:"columns,omitempty"`
	// Snapshot is set if the rows are the contents of the relation at Height rather than the changes
	// of that block.
	Snapshot bool        `json:"snapshot,omitempty"`
	Changes  []RowChange `json:"changes,omitempty"`
	// Warnings name the views that omit failed rows as of Height. They are sent in a separate event
	// before the changes of that height, and again whenever a count changes.
	Warnings []string `json:"warnings,omitempty"`
	// Whole marks the end of a height: no more changes follow for this height or a lower one. An event
	// may consist of this marker alone.
	Whole bool   `json:"whole,omitempty"`
	Error *Error `json:"error,omitempty"` // ends the feed; only in application/x-ndjson
	// Renamed is set with Whole if the relation or one of the feed's columns has a new name. The rows
	// keep the columns of the first event. It is not sent for a query.
	Renamed *Names `json:"renamed,omitempty"`
}

// Names are what a client asks for to resume a changefeed with the columns that it began with.
type Names struct {
	Relation string   `json:"relation"`
	Columns  []string `json:"columns"`
}

// RowChange is an inserted (Diff 1) or retracted (Diff -1) row. An update retracts the old row
// first.
type RowChange struct {
	Diff int64     `json:"diff"`
	Row  []*string `json:"row"` // as in Result
}
