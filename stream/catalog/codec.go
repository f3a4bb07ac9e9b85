package catalog

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"strings"

	"weir/internal/canon"
)

// LeafKind is one of the leaves of a relation in the ledger. The numbers are frozen.
type LeafKind uint8

// The leaves.
const (
	LeafDefinition LeafKind = 1
	LeafStatus     LeafKind = 2
	LeafPlan       LeafKind = 3 // views only: the plan bytes as they are
)

// Formats of leaves. Version 1 of the agreed rules knows definitions of format 3 alone.
const (
	definitionFormat = 3
	definitionStored = 4 // with a storage id and what follows it
	statusFormat     = 2
)

var (
	errFormat    = errors.New("catalog: unknown format of a leaf")
	errCanonical = errors.New("catalog: leaf is not in its canonical form")
)

// AppendDefinition appends the definition leaf of r: all of it but the plan bytes, of which it
// has the hash.
//
//	format, id u32, kind, of u32, version, name, owner, SQL,
//	columns (name, domain, type, not null, hidden, default, since, fill),
//	key, inputs u32 each, plan hash 32 bytes,
//	nature (1 append only, 2 a table with history), emit on close, columns of a view or history
//	with watermarks,
//	watermark (0 | 1, column, delay zigzag, global),
//	checks (name, SQL, expression), plan codec version, function library version,
//	retention: microseconds, bytes
//
// A definition has format 4 if any of the following is not zero. So has one from version 1, which
// has no storage id, once it gets a schema or a constraint:
//
//	storage u64, schema u32, bits (1 late rows are shown), constraints, state entries,
//	oldest version that clients write by, number of an enum, uses u32 each, comments (kind,
//	number u32, name, text), identities and what a sequence says, see appendSequence
//
// appendConstraints has the constraints. Numbers are unsigned varints and lists and strings carry
// their length before them, where nothing else is said.
func AppendDefinition(b []byte, r *Relation) []byte {
	format := len(b)
	b = append(b, definitionFormat)
	b = canon.AppendU32(b, r.ID)
	b = append(b, byte(r.Kind))
	b = canon.AppendU32(b, r.Of)
	b = canon.AppendUvarint(b, uint64(r.Version))
	b = canon.AppendString(b, r.Name)
	b = canon.AppendString(b, r.Owner)
	b = canon.AppendString(b, r.SQL)
	b = canon.AppendUvarint(b, uint64(len(r.Columns)))
	for _, c := range r.Columns {
		b = canon.AppendString(b, c.Name)
		b = appendColumnType(appendDomain(b, c), c.Type)
		b = canon.AppendBool(b, c.NotNull)
		b = canon.AppendBool(b, c.Hidden)
		b = canon.AppendString(b, c.Default)
		b = canon.AppendUvarint(b, uint64(c.Since))
		b = canon.AppendString(b, c.Fill)
	}
	b = canon.AppendUvarint(b, uint64(len(r.Key)))
	for _, k := range r.Key {
		b = canon.AppendUvarint(b, uint64(k))
	}
	b = canon.AppendUvarint(b, uint64(len(r.Inputs)))
	for _, in := range r.Inputs {
		b = canon.AppendU32(b, in)
	}
	b = append(b, r.PlanHash[:]...)
	b = append(b, nature(r))
	b = canon.AppendBool(b, r.EmitOnClose)
	b = canon.AppendUvarint(b, uint64(len(r.Frozen)))
	for _, c := range r.Frozen {
		b = canon.AppendUvarint(b, uint64(c))
	}
	b = canon.AppendUvarint(b, uint64(len(r.Watermarks)))
	for _, w := range r.Watermarks {
		b = canon.AppendUvarint(b, uint64(w.Column))
		b = canon.AppendVarint(b, w.DelayMicros)
		b = canon.AppendBool(b, w.Global)
	}
	b = canon.AppendUvarint(b, uint64(len(r.Checks)))
	for _, c := range r.Checks {
		b = canon.AppendString(b, c.Name)
		b = canon.AppendString(b, c.SQL)
		b = canon.AppendString(b, c.Expr)
	}
	b = canon.AppendUvarint(b, uint64(r.PlanCodec))
	b = canon.AppendUvarint(b, uint64(r.Functions))
	b = canon.AppendUvarint(b, uint64(r.Retention.Micros))
	b = canon.AppendUvarint(b, r.Retention.Bytes)
	end := len(b)
	if b = appendFormat4(b, r); !slices.ContainsFunc(b[end:], func(x byte) bool { return x != 0 }) {
		return b[:end]
	}
	b[format] = definitionStored
	return b
}

// What rows of a relation do, in a definition leaf.
const (
	natureAppendOnly = 1
	natureVersioned  = 2
)

func nature(r *Relation) byte {
	switch {
	case r.Versioned:
		return natureVersioned
	case r.AppendOnly:
		return natureAppendOnly
	default:
		return 0
	}
}

// DecodeDefinition reads a definition leaf. It accepts only what AppendDefinition writes.
func DecodeDefinition(b []byte) (*Relation, error) {
	rd := canon.NewReader(b)
	format := rd.Byte()
	if format != definitionFormat && format != definitionStored {
		rd.Fail(errFormat)
	}
	r := &Relation{ID: rd.U32(), Kind: Kind(rd.Byte()), Of: rd.U32()}
	r.Version = uint32(rd.Int(1<<32 - 1))
	r.Name, r.Owner, r.SQL = rd.String(), rd.String(), rd.String()
	if r.Kind < Stream || r.Kind > History && format == definitionFormat ||
		r.Kind > Corrections || r.Kind == Successor && r.ID != SuccessorOf(r.Of) {
		rd.Fail(canon.ErrValue)
	}
	readShape(rd, r)
	copy(r.PlanHash[:], rd.Take(len(r.PlanHash)))
	switch n := rd.Byte(); {
	case n > natureVersioned, n == natureVersioned && r.Kind != Table:
		rd.Fail(canon.ErrValue)
	default:
		r.AppendOnly, r.Versioned = n == natureAppendOnly, n == natureVersioned
	}
	r.EmitOnClose = rd.Bool()
	for range rd.Count() {
		c := rd.Int(max(len(r.Columns)-1, 0))
		if n := len(r.Frozen); n > 0 && r.Frozen[n-1] >= c {
			rd.Fail(canon.ErrValue)
		}
		r.Frozen = append(r.Frozen, c)
	}
	for range rd.Count() {
		r.Watermarks = append(r.Watermarks, Watermark{
			Column:      rd.Int(max(len(r.Columns)-1, 0)),
			DelayMicros: rd.Varint(),
			Global:      rd.Bool(),
		})
	}
	if len(r.Watermarks) > MaxWatermarks {
		rd.Fail(canon.ErrValue)
	}
	for range rd.Count() {
		r.Checks = append(r.Checks, Check{
			Name: rd.String(), SQL: rd.String(), Expr: bytes.Clone(rd.Bytes()),
		})
	}
	r.PlanCodec, r.Functions = uint32(rd.Int(1<<32-1)), uint32(rd.Int(1<<32-1))
	r.Retention = Retention{Micros: int64(rd.Int(math.MaxInt64)), Bytes: rd.Uvarint()}
	if format == definitionStored {
		readFormat4(rd, r)
	}
	if err := rd.Close(); err != nil {
		return nil, err
	}
	if !bytes.Equal(AppendDefinition(make([]byte, 0, len(b)), r), b) {
		return nil, errCanonical
	}
	return r, nil
}

// widest is the number of columns of <stream>_late at most, which no other relation exceeds.
const widest = MaxColumns + NumHidden + 2 + MaxWatermarks

// readShape reads columns, key and inputs.
func readShape(rd *canon.Reader, r *Relation) {
	n := rd.Count()
	if n > widest {
		rd.Fail(canon.ErrValue)
		return
	}
	for range n {
		c := Column{Name: rd.String()}
		c.Type = readColumnType(rd, readDomain(rd, &c))
		c.NotNull, c.Hidden = rd.Bool(), rd.Bool()
		c.Default = exprBytes(rd)
		c.Since = uint32(rd.Int(int(max(r.Version, 1))))
		c.Fill = exprBytes(rd)
		r.Columns = append(r.Columns, c)
	}
	for range rd.Count() {
		r.Key = append(r.Key, rd.Int(max(len(r.Columns)-1, 0)))
	}
	for range rd.Count() {
		r.Inputs = append(r.Inputs, rd.U32())
	}
}

// exprBytes reads an expression that may be missing.
func exprBytes(rd *canon.Reader) []byte {
	b := rd.Bytes()
	if len(b) == 0 {
		return nil
	}
	return bytes.Clone(b)
}

// The flags of a status leaf.
const statusBacklog, statusLate, statusLoading = 1, 2, 4

// AppendStatus appends the status leaf.
//
//	format, state, reason, complete from, error count, rows, watermark (0 | 1, zigzag), debt
func AppendStatus(b []byte, s *Status) []byte {
	reason := s.Reason
	if s.State == Live && s.Links != "" {
		reason = s.Links
	}
	b = append(b, statusFormat, byte(s.State))
	b = canon.AppendString(b, reason)
	b = canon.AppendUvarint(b, uint64(len(s.CompleteFrom)))
	for _, h := range s.CompleteFrom {
		b = canon.AppendUvarint(b, h)
	}
	b = canon.AppendUvarint(b, s.ErrorCount)
	b = canon.AppendUvarint(b, s.Rows)
	var flags byte
	if s.Late {
		flags = statusLate
	}
	if s.Loading {
		flags |= statusLoading
	}
	if s.Watermark != nil {
		b = canon.AppendVarint(append(b, flags|statusBacklog), *s.Watermark)
	} else {
		b = append(b, flags)
	}
	return canon.AppendUvarint(b, s.Debt)
}

// DecodeStatus reads a status leaf. It accepts only what AppendStatus writes.
func DecodeStatus(b []byte) (*Status, error) {
	rd := canon.NewReader(b)
	if rd.Byte() != statusFormat {
		rd.Fail(errFormat)
	}
	s := &Status{State: State(rd.Byte()), Reason: rd.String()}
	if s.State == Live && strings.HasPrefix(s.Reason, "level ") {
		s.Links, s.Reason = s.Reason, ""
	}
	if s.State < Live || s.State > Suspended {
		rd.Fail(canon.ErrValue)
	}
	for range rd.Count() {
		s.CompleteFrom = append(s.CompleteFrom, rd.Uvarint())
	}
	s.ErrorCount, s.Rows = rd.Uvarint(), rd.Uvarint()
	flags := rd.Byte()
	if flags > statusBacklog|statusLate|statusLoading {
		rd.Fail(canon.ErrValue)
	}
	s.Loading = flags&statusLoading != 0
	if s.Late = flags&statusLate != 0; flags&statusBacklog != 0 {
		w := rd.Varint()
		s.Watermark = &w
	}
	s.Debt = rd.Uvarint()
	if err := rd.Close(); err != nil {
		return nil, err
	}
	if !bytes.Equal(AppendStatus(make([]byte, 0, len(b)), s), b) {
		return nil, errCanonical
	}
	return s, nil
}
