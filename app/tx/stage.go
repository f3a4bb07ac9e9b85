package tx

import (
	"crypto/sha256"

	weirv1 "weir/proto/weir/v1"
)

// Part describes a part of a load to be sent. Its rows are for an existing table, or for one
// described by a CREATE TABLE statement.
type Part struct {
	Load          uint64 // chosen by the signer
	Relation      uint32
	SchemaVersion uint32
	Table         string // CREATE TABLE text, instead of Relation and SchemaVersion
	Columns       []byte // bit i is set if the payload has column i; empty means all visible
	First         uint64 // number of the first row in the load, from 1
	Rows          uint32 // 0 drops the load
	Payload       []byte
	Raw           uint32 // uncompressed size; 0 if not compressed
}

// StageOp returns the operation that stages a part of a load, or drops the load.
func StageOp(p *Part) *weirv1.Operation {
	s := &weirv1.Stage{Load: p.Load, Rows: p.Rows}
	if p.Rows > 0 {
		hash := sha256.Sum256(p.Payload)
		s.Relation, s.SchemaVersion, s.Table = p.Relation, p.SchemaVersion, p.Table
		s.Columns, s.First = p.Columns, p.First
		s.PayloadHash, s.PayloadLength, s.RawLength = hash[:], uint32(len(p.Payload)), p.Raw
	}
	return &weirv1.Operation{Kind: &weirv1.Operation_Stage{Stage: s}}
}

// readStage performs the stateless checks of a load part. A part must be the only operation of its
// transaction, so that its cost follows from its rows and nothing else succeeds or fails with it.
func (t *Tx) readStage(s *weirv1.Stage, lim Limits) *Reject {
	t.Laneless, t.Stage = true, s
	known, made := s.GetRelation() != 0 && s.GetSchemaVersion() != 0, s.GetTable() != ""
	some := s.GetRelation() != 0 || s.GetSchemaVersion() != 0 || made || len(s.GetColumns()) > 0 ||
		s.GetFirst() != 0 || len(s.GetPayloadHash()) > 0 || s.GetPayloadLength() != 0 ||
		s.GetRawLength() != 0
	var hash [HashSize]byte
	switch {
	case len(t.Header.GetOperations()) > 1:
		return Rejectf(CodeMalformed, "a part of a load must be the only operation of its body")
	case s.GetLoad() == 0:
		return Rejectf(CodeMalformed, "the part names no load")
	case s.GetRows() == 0 && some:
		return Rejectf(CodeMalformed, "a part without rows drops its load and has nothing else")
	case s.GetRows() == 0:
		return nil
	case s.GetRows() > lim.BatchRows:
		return Rejectf(CodeBatchRows, "the part has %d rows, more than %d", s.GetRows(), lim.BatchRows)
	case known == made || made && (s.GetRelation() != 0 || s.GetSchemaVersion() != 0):
		return Rejectf(CodeMalformed,
			"a part names a table and its schema version, or has the text of one")
	case len(s.GetTable()) > lim.SQLBytes:
		return Rejectf(CodeStatementTooLong, "the SQL text has %d bytes, but must have 1 to %d",
			len(s.GetTable()), lim.SQLBytes)
	case s.GetFirst() == 0 || s.GetFirst() > MaxSequence-uint64(s.GetRows()):
		return Rejectf(CodeMalformed, "the first row number of the part is out of range")
	case !readHash(&hash, s.GetPayloadHash()) || s.GetPayloadLength() == 0:
		return Rejectf(CodeMalformed, "the part has no payload")
	case s.GetRawLength() > lim.RawPayload:
		return Rejectf(CodePayloadTooLarge, "the part unpacks to %d bytes, more than %d",
			s.GetRawLength(), lim.RawPayload)
	}
	t.sealed = append(t.sealed, sealed{0, s.GetPayloadLength(), hash})
	return nil
}
