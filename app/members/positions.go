package members

import (
	"strconv"

	"weir/app/auth"
	"weir/app/lane"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/stream/row"
	"weir/stream/value"
)

// Positions records how far producers have read their sources, such as files, queues and serial
// ports. A position is written in the same transaction as the rows that it covers, so both are
// committed atomically.
//
//	seq      sequence number of the lane's last row after this transaction
//	storage  origin of the relation, which changes when it is truncated
//	next     position in the source at which reading resumes
//	rows     number of rows loaded from the source
//	mark     fingerprint that identifies the source
var Positions = Table{
	Name: sysunits.PositionsTable,
	Columns: "role text, writer text, relation bigint, source text, storage bigint, seq bigint, " +
		"next bigint, rows bigint, mark bytea, PRIMARY KEY (role, writer, relation, source)",
	authorise: checkPosition,
}

// The columns of Positions that are validated.
const (
	positionRole = iota
	positionWriter
	positionRelation
	positionSource
	positionStorage
	positionSeq
)

// checkPosition validates a change to Positions. The row must match the lane's role, writer and
// relation, the role must be allowed to insert into the relation, and the row must state the lane's
// sequence number after this transaction. A producer that resumed from a wrong position would lose
// or duplicate rows.
func checkPosition(s *State, t *tx.Tx, in *tx.Batch, op row.Op, vals []value.Datum) *tx.Reject {
	writer, relation, ok := tx.CutLane(in.Lane.Writer)
	if !ok || vals[positionRole].S != in.Lane.Role || vals[positionWriter].S != writer ||
		vals[positionRelation].I != int64(relation) {
		rej := tx.RejectSQL("42501", "permission denied for a row of weir_positions")
		rej.Detail = "The lane " + txt.Quote(in.Lane.Writer) + " of role " +
			txt.Quote(in.Lane.Role) + " can write only its own rows."
		return rej
	}
	if op == row.OpDelete {
		return nil
	}
	def := s.Catalog.ByID(relation)
	if def == nil {
		return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", relation)
	}
	if rej := tx.AsReject(auth.CheckInsert(s.Auth, in.Lane.Role, relation)); rej != nil {
		return rej
	}
	if storage := int64(def.Origin()); vals[positionStorage].I != storage {
		return tx.RejectSQL("55000", "the rows of "+txt.Quote(def.Name)+" are in storage "+
			strconv.FormatInt(storage, 10)+", but the position names another one")
	}
	data := tx.Lane{Role: in.Lane.Role, Writer: writer, Relation: relation}
	head, err := lane.Load(s.Lanes, data)
	invariant.Check(err == nil, "a lane cannot be read: %v", err)
	for i := range t.Batches {
		if t.Batches[i].Lane == data {
			head = head.After(&t.Batches[i])
		}
	}
	if uint64(vals[positionSeq].I) != head.LastSeq {
		return tx.RejectSQL("55000", "the last row of the lane is number "+
			strconv.FormatUint(head.LastSeq, 10)+", but the position names another one")
	}
	return nil
}
