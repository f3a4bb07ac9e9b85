package operator

import "weir/stream/value"

// Retract subtracts its second input from its first, and passes on the watermarks of the first.
type Retract struct {
	stateless
	union Union
}

// NewRetract returns the operator for rows of the given types.
func NewRetract(types []value.Type) *Retract { return &Retract{union: Union{types: types}} }

// Name implements Operator.
func (r *Retract) Name() string { return "retract" }

// Types implements Operator.
func (r *Retract) Types() []value.Type { return r.union.types }

// Step implements Operator.
func (r *Retract) Step(ctx *Context, in []Delta) Delta {
	if in[1].Rows == nil {
		return in[0]
	}
	out := r.union.Step(ctx, []Delta{in[0], {Rows: in[1].Rows.Negate()}})
	out.Marks = in[0].Marks
	return out
}
