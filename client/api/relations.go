package api

import "time"

// PathRelations is the endpoint that lists the relations. With ?brief=1 it omits their definitions.
const PathRelations = "/v1/relations"

// PathGenesis is the endpoint that serves the genesis file byte for byte, so that a client can
// compare its hash with one from an independent source.
const PathGenesis = "/v1/genesis"

// PathDatabases, followed by the name of a private database, precedes the paths of its API.
const PathDatabases = "/db/"

// Relations lists all queryable relations as of Height, sorted by name.
type Relations struct {
	Height    int64     `json:"height"`
	BlockTime time.Time `json:"block_time"`
	// SaidBy is set by a light node. It is the URL of the node that reported the row counts and
	// watermarks, which are the only unverified fields.
	SaidBy    string         `json:"said_by,omitempty"`
	Relations []RelationInfo `json:"relations"`
}

// RelationInfo is a relation with its current state and statistics.
type RelationInfo struct {
	Relation
	Schema string `json:"schema,omitempty"` // empty for public
	// Text is the name to use in SQL regardless of the search path, quoted where necessary.
	Text  string `json:"text"`
	Owner string `json:"owner,omitempty"`
	// System is set for system tables, such as those of members, votes and validators.
	System bool   `json:"system,omitempty"`
	SQL    string `json:"sql,omitempty"` // the statement that created it
	// Of is the ID of the parent of a companion relation, and Part is the kind of companion: "late",
	// "rejected", "errors", "history" or "on_time".
	Of   uint32 `json:"of,omitempty"`
	Part string `json:"part,omitempty"`
	// Inputs has the IDs of the relations that a view depends on.
	Inputs []uint32 `json:"inputs,omitempty"`
	// Work is the most work that a view has recently done in one block: in the current or the previous
	// minute. It is 0 on a light node, and unless the caller may read the view and its inputs.
	Work uint64 `json:"work,omitempty"`
	// Private is set if the caller may not know the relation's size. Its counts, offset and
	// watermarks are then omitted.
	Private bool `json:"private,omitempty"`
	// Rows is nil while the node is still counting.
	Rows *uint64 `json:"rows,omitempty"`
	// Approximate is set if Rows is a lower bound: a removed row may have been subtracted twice.
	Approximate bool `json:"approximate,omitempty"`
	// Next is the offset of the next row of a stream.
	Next uint64 `json:"next,omitempty"`
	// Late counts the late rows of a stream, or those that a view has dropped.
	Late     uint64 `json:"late,omitempty"`
	Rejected uint64 `json:"rejected,omitempty"` // rejected rows of a stream
	// Errors counts the rows for which a view raised an error.
	Errors uint64 `json:"errors,omitempty"`
	// State is "live", "backfilling" or "suspended". Reason explains it.
	State      string      `json:"state,omitempty"`
	Reason     string      `json:"reason,omitempty"`
	Watermarks []Watermark `json:"watermarks,omitempty"`
	// WaitingFor describes what must happen before a view closes its next window.
	WaitingFor string `json:"waiting_for,omitempty"`
}

// Watermark is the event time up to which a relation is complete in one of its columns.
type Watermark struct {
	Column string `json:"column"`
	// Upto is nil before the first row. The lag of the watermark is BlockTime minus Upto.
	Upto *time.Time `json:"upto,omitempty"`
	// Waits is the stream's allowed lateness, in seconds.
	Waits float64 `json:"waits,omitempty"`
}
