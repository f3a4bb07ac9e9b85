package app

import (
	"strings"

	"weir/app/members"
	"weir/app/statement"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/sql"
)

// callParts limits the binding of a CALL during admission, both in expression nodes and in function
// call units. The arguments of real proposals and votes are literals.
const callParts = 10_000

// admitVote refuses to propose, or to vote for, a parameter value that could prevent the network
// from voting to undo it.
func admitVote(s *Snapshot, t *tx.Tx, st *weirv1.Statement) error {
	r, text := s.Rules(), st.GetSql()
	if !r.Has(legacy.UnsafeParameters) || !r.Supports(feature.Members) ||
		!strings.Contains(strings.ToLower(text), "call") {
		return nil
	}
	o := sql.Options{Role: t.Header.GetRole(), Rules: r}
	raws, err := sql.ParseAs(text, o)
	if err != nil || len(raws) != 1 ||
		!strings.HasPrefix(strings.ToLower(raws[0].Canonical), "call") {
		return nil
	}
	if o.Path = st.GetPath(); len(o.Path) == 0 {
		if o.Path, err = PathOf(s, o.Role); err != nil {
			return nil // block execution reports the error
		}
	}
	parts := callParts
	o.Parts, o.Calls = &parts, expr.NewMeter(callParts, callParts)
	o.Meter = cost.New(cost.MaxWork)
	bind := func(text string) (sql.Statement, *tx.Reject) {
		return statement.Bind(text, s.Catalog, o)
	}
	stmt, _ := bind(text)
	var rej *tx.Reject
	if call, ok := stmt.(*sql.Call); ok {
		rej = members.RefuseUnsafe(s, call, bind)
	}
	if parts < 0 || o.Calls.Out() || o.Meter.Gone() {
		rej = tx.RejectSQL("54001", "the arguments of CALL are too complex")
		rej.Hint = "Pass literals."
	}
	if rej != nil {
		return rej
	}
	return nil
}
