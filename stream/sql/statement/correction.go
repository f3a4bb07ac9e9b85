package statement

import "weir/stream/expr"

// Correction is UPDATE or DELETE with FOR PORTION OF SYSTEM_TIME. It changes what the history of a
// table says about a past period, and leaves the table's rows alone.
type Correction struct {
	Info
	Target   uint32
	From, To expr.Expr   // the period includes From and excludes To; they read no column
	Key      []expr.Expr // the value of each key column; nil: all keys
	Where    expr.Expr   // a further condition on each version, or nil
	Set      []expr.Expr // the corrected row, computed from the version; nil for DELETE
}

// Tag implements Statement.
func (c *Correction) Tag() string {
	if c.Set == nil {
		return "DELETE"
	}
	return "UPDATE"
}

func (*Correction) isStatement() {}
