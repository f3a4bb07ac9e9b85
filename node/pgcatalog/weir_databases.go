package pgcatalog

import (
	"weir/stream/catalog"
	"weir/stream/value"
)

const (
	databasesName = "weir_databases"
	databasesID   = 8
	// otherDatabases plus its id is the OID of a database other than the session's.
	otherDatabases = database + 1
)

// Hosting is a state whose node knows the private databases of its network.
type Hosting interface {
	// DatabaseMembers returns their organisations, sorted by database. What is not public is there
	// only for the databases that the role can use on this node.
	DatabaseMembers(role string) []DatabaseMember
}

// DatabaseMember is a row of weir_databases.
type DatabaseMember struct {
	ID            uint32
	Database, Org string
	Observer      bool
	Accepted      bool
	Own           bool // Org is that of the role, and the node acts for it
	Epoch         uint32
	Vote          string // the statement that it has voted for, or ""
	// Known is set if the remaining fields are.
	Known           bool
	UnsignedHeaders int64
	Faults          int64
	Fault           string
}

func databasesRelation() *catalog.Relation {
	text, flag, number := value.Of(value.Text), value.Of(value.Bool), value.Of(value.Int8)
	return &catalog.Relation{
		ID: databasesID, Name: databasesName, Kind: catalog.Table, Version: 1, Key: []int{0, 1},
		Columns: []catalog.Column{
			{Name: "database", Type: text, NotNull: true},
			{Name: "org", Type: text, NotNull: true},
			{Name: "observer", Type: flag, NotNull: true},
			{Name: "accepted", Type: flag, NotNull: true},
			{Name: "epoch", Type: number, NotNull: true},
			{Name: "vote", Type: text},
			{Name: "unsigned_headers", Type: number},
			{Name: "skipped_entries", Type: number},
			{Name: "last_skipped", Type: text},
			{Name: "own", Type: flag, NotNull: true},
		},
	}
}

func databaseRows(members []DatabaseMember) (out [][]value.Datum) {
	for _, m := range members {
		var unsigned, faults value.Datum
		if m.Known {
			unsigned, faults = value.NewInt8(m.UnsignedHeaders), value.NewInt8(m.Faults)
		}
		out = append(out, []value.Datum{
			value.NewText(m.Database), value.NewText(m.Org), value.NewBool(m.Observer),
			value.NewBool(m.Accepted), value.NewInt8(int64(m.Epoch)), textOrNull(m.Vote), unsigned, faults,
			textOrNull(m.Fault), value.NewBool(m.Own),
		})
	}
	return out
}

func textOrNull(s string) (d value.Datum) {
	if s != "" {
		d = value.NewText(s)
	}
	return d
}
