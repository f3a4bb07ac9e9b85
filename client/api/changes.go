package api

// PathChanges follows a relation. It takes ?relation= or ?query=, and ?after=, ?snapshot=1, ?upto=.
const PathChanges = "/v1/changes"

// Changes is one event of a change feed: a part of what a block changed, or all of it. Changes of a
// height come in one or several events, the last of which is Whole.
type Changes struct {
	Height int64 `json:"height"`
	// Columns are in the first event alone, which has no changes. The feed has everything above its
	// Height, or begins with all rows as of it.
	Columns []Column `json:"columns,omitempty"`
	// Snapshot: the rows are those that were there at Height, not what its block has changed.
	Snapshot bool        `json:"snapshot,omitempty"`
	Changes  []RowChange `json:"changes,omitempty"`
	// Warnings say which views have left out failed rows as of Height. They are an event of their
	// own, before the changes of that height, and come again when a count changes.
	Warnings []string `json:"warnings,omitempty"`
	// Whole says that nothing more of this height will come, nor of any below. It may stand alone.
	Whole bool   `json:"whole,omitempty"`
	Error *Error `json:"error,omitempty"` // ends the feed; of application/x-ndjson alone
}

// RowChange is a row that has come (Diff 1) or gone (-1). An update takes the old row away first.
type RowChange struct {
	Diff int64     `json:"diff"`
	Row  []*string `json:"row"` // as in Result
}
