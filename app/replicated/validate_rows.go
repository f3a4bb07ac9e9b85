package replicated

import (
	"weir/app/logrows"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/value"
	"weir/stream/window"
)

// Reject sets the bit in out for each of n stream rows that violates NOT NULL, a CHECK or the row
// size limit. version is the schema version of the rows.
func (r *Relation) Reject(out *value.Bitmap, cols []*value.Vec, n int, version uint32,
	env fn.Env,
) {
	if n == 0 {
		return
	}
	env.Limits = r.Def.Limits()
	sent, limit := cols[:r.Shape.Width(version)], env.Limits.MaxValue()
	if r.Log.AnyMissing(cols) || row.Longest(sent) > limit {
		for i := range n {
			if !out.Get(i) && (r.Log.Missing(cols, i) || row.Size(sent, i) > limit) {
				out.Set(i)
			}
		}
	}
	for k, p := range r.Checks {
		if env.Role == "" && expr.ReadsRole(r.Exprs[k]) { // the role is known only during block execution
			continue
		}
		res, errs := p.Eval(&batch.Batch{Cols: cols, Len: n}, env)
		for _, f := range errs {
			out.Set(int(f.Row))
		}
		for i := range n {
			if !res.IsNull(i) && res.Ints[i] == 0 {
				out.Set(i)
			}
		}
	}
}

// SignedBy returns a copy of the stream whose Refusal uses role for current_user.
func (r *Relation) SignedBy(role string) *Relation {
	out := *r
	out.Log = r.Log.SignedBy(role)
	return &out
}

// Refusal returns the error for an atomic Append whose row i is rejected. now is the block time,
// and ahead is the limit on event times after it.
func (r *Relation) Refusal(cols []*value.Vec, i int, version uint32, now, ahead int64) *tx.Reject {
	f, vals := r.Log.Fault(cols, i, version, now), logrows.Values(cols, i)
	switch f.Reason {
	case logrows.NullTime, logrows.NotNull:
		rej := NotNullViolation(r.Def, f.Column, vals)
		if c := r.Def.Columns[f.Column]; !c.NotNull {
			rej.Hint = txt.Sprintf("The watermark of the stream is computed from %q, so it cannot be null.",
				c.Name)
		}
		return rej
	case logrows.RowSize:
		return RowTooLarge(r.Def.Limits().MaxValue())
	case logrows.Check:
		if f.Err != nil {
			return tx.RejectSQL(f.Err.SQLState, f.Err.Msg)
		}
		return CheckViolation(r.Def, f.Check, vals)
	}
	at := r.Def.Watermarks[0].Column
	for _, wm := range r.Def.Watermarks {
		if vals[wm.Column].Infinite() != 0 {
			return tx.RejectSQL("22008", txt.Sprintf("event time in column %q cannot be infinite",
				r.Def.Columns[wm.Column].Name))
		}
		if vals[wm.Column].I > vals[at].I {
			at = wm.Column
		}
	}
	return tx.RejectSQL("22008", txt.Sprintf(
		"time %s in column %q is too far ahead: the limit is %s after block time, which is %s",
		ValueText(vals[at]), r.Def.Columns[at].Name,
		ValueText(value.NewInterval(value.IntervalValue{Micros: ahead})),
		ValueText(value.NewTimestampTZ(now))))
}

// ValidateRows returns the first row that an Append to a stream would have had rejected in the
// snapshot's block, and the reason. It is a check before sending; the block that includes the rows
// has the final say.
func (s *Snapshot) ValidateRows(stream, version uint32, cols []*value.Vec, n int) (
	row int, rej *tx.Reject,
) {
	r := s.rels[stream]
	if r == nil || r.Def.Kind != catalog.Stream || r.Def.Version != version {
		return 0, nil // dropped or altered; block execution reports it
	}
	return r.ValidateRows(cols, n, s.TimeMicros, int64(s.params.MaxAheadMS)*1000)
}

// ValidateRows returns the first invalid row, and the reason, for rows of the stream's newest
// schema version. now is the block time, and ahead is the limit on event times after it.
func (r *Relation) ValidateRows(
	cols []*value.Vec, n int, now, ahead int64,
) (row int, rej *tx.Reject) {
	if i := r.FirstInvalid(cols, n, fn.Env{Now: now}, now, ahead); i >= 0 {
		return i, r.Refusal(cols, i, r.Def.Version, now, ahead)
	}
	return 0, nil
}

// FirstInvalid is ValidateRows with an environment for the checks, and without the reason. It
// returns -1 if all rows are valid.
func (r *Relation) FirstInvalid(cols []*value.Vec, n int, env fn.Env, now, ahead int64) int {
	var out value.Bitmap
	for _, wm := range r.Def.Watermarks {
		times := cols[wm.Column : wm.Column+1]
		out = out.Or(window.NewWatermarks(window.Config{}).Classify(times, now, ahead).Rejected)
	}
	r.Reject(&out, cols, n, r.Def.Version, env)
	for i := range n {
		if out.Get(i) {
			return i
		}
	}
	return -1
}
