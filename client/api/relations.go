package api

import "time"

// PathRelations lists what the network keeps. It takes ?brief=1 to leave out definitions.
const PathRelations = "/v1/relations"

// PathGenesis is the exact genesis file of the network, for readers who compare its hash with what
// others tell them.
const PathGenesis = "/v1/genesis"

// Relations are all relations that queries can read, by name, as of Height.
type Relations struct {
	Height    int64     `json:"height"`
	BlockTime time.Time `json:"block_time"`
	// SaidBy is the URL of the node whose word the numbers of rows and the watermarks are: a light
	// node has verified all else.
	SaidBy    string   `json:"said_by,omitempty"`
	Relations []Listed `json:"relations"`
}

// Listed is a relation with how it stands.
type Listed struct {
	Relation
	Schema string `json:"schema,omitempty"` // empty: public
	// Text is the name as SQL has it from anywhere: quoted where it must be.
	Text  string `json:"text"`
	Owner string `json:"owner,omitempty"`
	// System is set for the tables in which a network keeps its members, votes and validators.
	System bool   `json:"system,omitempty"`
	SQL    string `json:"sql,omitempty"` // the statement that made it
	// Of is the id of the relation that this one belongs to, and Part what it has of it: "late",
	// "rejected", "errors", "history" or "on_time".
	Of   uint32 `json:"of,omitempty"`
	Part string `json:"part,omitempty"`
	// Rows is missing while the node still counts.
	Rows *uint64 `json:"rows,omitempty"`
	// Next is the offset that the next row of a stream will take.
	Next uint64 `json:"next,omitempty"`
	// Late are the late rows of a stream; those that a view has left out.
	Late     uint64 `json:"late,omitempty"`
	Rejected uint64 `json:"rejected,omitempty"` // rows of a stream
	// Errors are the rows that a view could not work out.
	Errors uint64 `json:"errors,omitempty"`
	// State is "live", "backfilling" or "suspended", for Reason.
	State      string      `json:"state,omitempty"`
	Reason     string      `json:"reason,omitempty"`
	Watermarks []Watermark `json:"watermarks,omitempty"`
	// WaitingFor says in words what must come before a view closes its next window.
	WaitingFor string `json:"waiting_for,omitempty"`
}

// Watermark says up to when a relation is complete by one of its columns.
type Watermark struct {
	Column string `json:"column"`
	// Upto is missing before the first row. How far the watermark is behind is BlockTime less it.
	Upto *time.Time `json:"upto,omitempty"`
	// Waits is for how many seconds a stream waits for late senders.
	Waits float64 `json:"waits,omitempty"`
}
