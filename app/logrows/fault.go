package logrows

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/value"
)

// Why a row was rejected. The words are stable; the leaf keeps one bit per row, and the word is
// found again from the row.
const (
	NullTime  = "NULL_TIME"
	NotNull   = "NOT_NULL"
	RowSize   = "ROW_SIZE"
	Check     = "CHECK"
	TimeAhead = "TIME_AHEAD"
)

// Fault is what is wrong with a rejected row.
type Fault struct {
	Reason string       // one of the words above
	Column int          // of NULL_TIME and NOT_NULL: the first that must not be NULL and is
	Check  int          // of CHECK: the first that does not hold, by its place in the definition
	Err    *value.Error // of CHECK: set if it cannot be evaluated
}

// SignedBy returns the stream with a role in the place of current_user in its CHECKs.
func (s *Stream) SignedBy(role string) *Stream {
	if !slices.ContainsFunc(s.Checks, expr.ReadsRole) {
		return s
	}
	out := *s
	out.Checks = make([]expr.Expr, len(s.Checks))
	for i, check := range s.Checks {
		out.Checks[i] = expr.WithRole(check, role)
	}
	return &out
}

// Fault finds what is wrong with row i, which is rejected, of a batch of some schema version that
// came at a block time.
func (s *Stream) Fault(cols []*value.Vec, i int, version uint32, now int64) Fault {
	f := Fault{Reason: TimeAhead}
	for _, wm := range s.Def.Watermarks {
		if cols[wm.Column].IsNull(i) {
			f.Reason = NullTime
		}
	}
	if f.Reason != NullTime && s.Missing(cols, i) {
		f.Reason = NotNull
	}
	if f.Reason != TimeAhead {
		for !cols[f.Column].IsNull(i) || !s.needs(f.Column) {
			f.Column++
		}
		return f
	}
	if row.Size(cols[:s.Shape.Width(version)], i) > row.MaxRowBytes {
		return Fault{Reason: RowSize}
	}
	vals := Values(cols, i)
	for k, check := range s.Checks {
		d, fault := expr.EvalRow(check, vals, expr.Env{Now: now})
		if fault != nil || !d.IsNull() && !d.Bool() {
			return Fault{Reason: Check, Check: k, Err: fault}
		}
	}
	return f
}

// needs reports whether a row must have a value in a column.
func (s *Stream) needs(c int) bool {
	for _, wm := range s.Def.Watermarks {
		if wm.Column == c {
			return true
		}
	}
	return s.Def.Columns[c].NotNull
}

// Values are the values of row i.
func Values(cols []*value.Vec, i int) []value.Datum {
	vals := make([]value.Datum, len(cols))
	for c, v := range cols {
		vals[c] = v.Datum(i)
	}
	return vals
}
