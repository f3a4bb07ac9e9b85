package tx

import "weir/stream/value"

// RejectError converts the error of an expression or a routine to a rejection.
func RejectError(e *value.Error) *Reject {
	rej, f := RejectSQL(e.SQLState, e.Msg), e.GetFields()
	rej.Detail, rej.Hint, rej.Context, rej.Raised = f.Detail, f.Hint, f.Context, f.Raised
	rej.Object = Object{f.Schema, f.Table, f.Column, f.DataType, f.Constraint}
	return rej
}

// ScalarError is the inverse of RejectError.
func (r *Reject) ScalarError() *value.Error {
	return &value.Error{SQLState: r.SQLState, Msg: r.Message, Fields: &value.ErrorFields{
		Detail: r.Detail, Hint: r.Hint, Context: r.Context, Raised: r.Raised, Schema: r.Schema,
		Table: r.Table, Column: r.Column, DataType: r.DataType, Constraint: r.Constraint,
	}}
}

// After returns the rejection with those of some notices that routines have raised.
func (r *Reject) After(notices []Notice) *Reject {
	out := *r
	for _, n := range notices {
		if n.Level != "" {
			out.Notices = append(out.Notices, n)
		}
	}
	return &out
}
