package logrows

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
)

// Reasons for rejecting a row. These strings are stable. A log leaf stores only one bit per row,
// and the reason is recomputed from the row.
const (
	NullTime  = "NULL_TIME"
	NotNull   = "NOT_NULL"
	RowSize   = "ROW_SIZE"
	Check     = "CHECK"
	TimeAhead = "TIME_AHEAD"
)

// Fault describes why a row was rejected.
type Fault struct {
	Reason string       // one of the constants above
	Column int          // for NULL_TIME and NOT_NULL: the first offending column
	Check  int          // for CHECK: index of the first failing constraint
	Err    *value.Error // for CHECK: set if its evaluation failed
}

// SignedBy returns the stream with current_user replaced by role in its CHECK constraints.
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

// Fault determines why row i of a batch was rejected. version is the batch's schema version, and
// now the block time at which it arrived.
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
	limits := s.Def.Limits()
	if row.Size(cols[:s.Shape.Width(version)], i) > limits.MaxValue() {
		return Fault{Reason: RowSize}
	}
	vals := Values(cols, i)
	for k, check := range s.Checks {
		d, fault := expr.EvalRow(check, vals, fn.Env{Now: now, Limits: limits, Meter: s.meter})
		if fault != nil || !d.IsNull() && !d.Bool() {
			return Fault{Reason: Check, Check: k, Err: fault}
		}
	}
	return f
}

// needs reports whether column c must not be NULL.
func (s *Stream) needs(c int) bool {
	for _, wm := range s.Def.Watermarks {
		if wm.Column == c {
			return true
		}
	}
	return s.Def.Columns[c].NotNull
}

// Values returns the values of row i.
func Values(cols []*value.Vec, i int) []value.Datum {
	vals := make([]value.Datum, len(cols))
	for c, v := range cols {
		vals[c] = v.Datum(i)
	}
	return vals
}
