package members

import (
	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// RefuseUnsafe rejects a call that proposes, or votes for, a parameter value outside its safe
// range. Nodes use it for mempool admission under protocol versions whose blocks accept such
// values. Other errors in the call are left to block execution.
func RefuseUnsafe(
	s *replicated.Snapshot, c *sql.Call, bind func(text string) (sql.Statement, *tx.Reject),
) *tx.Reject {
	if c.Name != "propose" && c.Name != "vote" {
		return nil
	}
	p := s.Params()
	env := expr.Env{
		Now: s.TimeMicros, Meter: expr.NewMeter(replicated.CallWork(s.Rules(), &p), int64(p.CallWork)),
	}
	args := make([]value.Datum, len(c.Args))
	for i, e := range c.Args {
		d, fault := expr.EvalRow(e, nil, env)
		if fault != nil { // the block has a larger budget, and must not run an unchecked call
			return tx.RejectSQL(fault.SQLState, fault.Msg)
		}
		if d.IsNull() {
			return nil
		}
		args[i] = d
	}
	text := args[0].S
	if c.Name == "vote" {
		rows := Read(s, &Proposals, args[0])
		if len(rows) == 0 || !args[1].Bool() {
			return nil
		}
		text = rows[0][proposalStatement].S
	}
	if len(text) > MaxProposal {
		return nil
	}
	stmt, _ := bind(text)
	if st, ok := stmt.(*sql.AlterSystem); ok {
		return auth.CheckSafeValue(s.Rules(), st.Name, st.Value)
	}
	return nil
}
