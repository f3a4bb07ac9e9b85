package logrows

import (
	"fmt"

	"weir/app/leaf"
	"weir/app/zstd"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
)

// Stream is the definition of a stream with what its batches need to be read.
type Stream struct {
	Def    *catalog.Relation
	Shape  *row.Shape // how its columns have grown
	Checks []expr.Expr

	meter *fn.Meter // see Metered
}

// Metered returns the stream with a meter for the CHECK constraints that Fault evaluates. The
// reasons that it finds after the meter has run out are wrong.
func (s *Stream) Metered(m *fn.Meter) *Stream {
	out := *s
	out.meter = m
	return &out
}

// New reads a definition. An error means that no stream has it.
func New(def *catalog.Relation) (*Stream, error) {
	shape, err := row.NewShape(def.Growth())
	if err != nil {
		return nil, fmt.Errorf("columns of relation %d: %w", def.ID, err)
	}
	checks, err := Checks(def)
	return &Stream{Def: def, Shape: shape, Checks: checks}, err
}

// Checks decodes the CHECK constraints of a relation.
func Checks(def *catalog.Relation) ([]expr.Expr, error) {
	out := make([]expr.Expr, len(def.Checks))
	for i, c := range def.Checks {
		e, rest, err := expr.DecodeExpr(c.Expr)
		if err != nil || len(rest) > 0 {
			return nil, fmt.Errorf("CHECK of relation %d does not decode: %v", def.ID, err)
		}
		out[i] = e
	}
	return out, nil
}

// Decode decodes a payload as a log keeps it, packed or not, of some schema version and of at most
// rows rows, and fills the columns that came later. A batch without rows, which only closes its
// producer, has no payload; its columns are empty.
//
// Errors: zstd.Error, and those of row.DecodePayload.
func (s *Stream) Decode(version uint32, payload []byte, rows int) ([]*value.Vec, int, error) {
	return s.DecodeSome(version, payload, rows, nil)
}

// DecodeSome is Decode for who needs only some columns, as row.DecodeColumns.
func (s *Stream) DecodeSome(version uint32, payload []byte, rows int, need []bool) (
	cols []*value.Vec, n int, err error,
) {
	if zstd.Is(payload) {
		if payload, err = new(zstd.Decoder).Unpack(payload, zstd.MaxSize); err != nil {
			return nil, 0, err
		}
	}
	return s.DecodeUnpacked(version, payload, rows, need)
}

// DecodeUnpacked is DecodeSome for bytes that must not be a frame.
func (s *Stream) DecodeUnpacked(version uint32, raw []byte, rows int, need []bool) (
	[]*value.Vec, int, error,
) {
	if rows == 0 && len(raw) == 0 {
		return s.Shape.Pad(nil, 0), 0, nil
	}
	cols, n, err := s.decodeColumns(version, raw, rows, need)
	if err != nil {
		return nil, 0, err
	}
	return s.Shape.PadSome(cols, n, need), n, nil
}

// Needs says which columns of the stream Rows must have to give some of the row space of a kind of
// relation; nil for all.
func (s *Stream) Needs(kind catalog.Kind, shown []int) []bool {
	if kind == catalog.Rejected || kind == catalog.Late { // what they add is found from the row
		return nil
	}
	need := make([]bool, len(s.Shape.Types))
	for _, c := range shown {
		if c < len(need) {
			need[c] = true
		}
	}
	return need
}

// Missing reports whether row i has a NULL in a NOT NULL column.
func (s *Stream) Missing(cols []*value.Vec, i int) bool {
	for c, def := range s.Def.Columns {
		if def.NotNull && cols[c].IsNull(i) {
			return true
		}
	}
	return false
}

// AnyMissing reports whether some row is Missing.
func (s *Stream) AnyMissing(cols []*value.Vec) bool {
	for c := range s.Def.Columns {
		if s.Def.Columns[c].NotNull && cols[c].HasNulls() {
			return true
		}
	}
	return false
}

// reasons makes the column that says why each row was rejected.
func (s *Stream) reasons(cols []*value.Vec, lf *leaf.Leaf, sel []int32) *value.Vec {
	out := value.NewVec(value.Of(value.Text), len(sel))
	s, cols = s.received(lf, cols)
	s = s.SignedBy(lf.Role)
	for _, i := range sel {
		out.AppendBytes([]byte(s.Fault(cols, int(i), lf.Schema, lf.TimeMicros).Reason))
	}
	return out
}
