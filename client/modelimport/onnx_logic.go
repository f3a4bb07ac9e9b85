package modelimport

import "weir/stream/model"

// Booleans are slots that hold 0 or 1. Networks use them to replace missing values, so each
// operator here must treat NaN as IEEE 754 does, although model.Equal finds NaN equal to itself.

func (n *node) boolean(i int) *tensor {
	t := n.numeric(i)
	if t.kind != typeBool {
		malformed("input %d of %s is not boolean", i, n.op)
	}
	return t
}

func (g *graph) same(a, b *tensor) *tensor { return g.binary(model.Equal, a, b).as(typeBool) }

func (g *graph) negated(t *tensor) *tensor { return g.same(t, scalar(0)) }

// known is true where t is not NaN.
func (g *graph) known(t *tensor) *tensor {
	return g.same(g.binary(model.Coalesce, t, scalar(0)), t)
}

func (n *node) isNaN() *tensor { return n.negated(n.known(n.floating(0))) }

func (n *node) isInf() *tensor {
	t := n.floating(0)
	infinity := func(attribute string, sign float64) *tensor {
		found := n.same(t, n.binary(model.Div, scalar(sign), scalar(0)))
		return n.binary(model.Min, found, scalar(float64(n.int(attribute, 1))))
	}
	return n.binary(model.Max, infinity("detect_positive", 1), infinity("detect_negative", -1))
}

func (n *node) not() *tensor { return n.negated(n.boolean(0)) }

func connective(op model.Op) func(*node) *tensor {
	return func(n *node) *tensor { return n.binary(op, n.boolean(0), n.boolean(1)) }
}

func (n *node) equal() *tensor {
	a := n.numeric(0)
	return n.binary(model.Min, n.same(a, n.numeric(1)), n.known(a))
}

// comparison compares by which operand is the extreme, which is NaN if either of them is.
func comparison(extreme model.Op, orEqual bool) func(*node) *tensor {
	return func(n *node) *tensor {
		a, b := n.numeric(0), n.numeric(1)
		best := n.binary(extreme, a, b)
		if orEqual {
			return n.binary(model.Min, n.same(best, a), n.known(best))
		}
		return n.binary(model.Min, n.negated(n.same(best, b)), n.known(best))
	}
}

func (n *node) where() *tensor {
	if n.operand(1).kind == typeString {
		return n.replaceText()
	}
	return n.choose(n.boolean(0), n.numeric(1), n.numeric(2))
}

// choose turns the value that is not chosen into NaN, by a factor of 0/0, and coalesces the two.
// Multiplying by the condition would let a NaN or an infinity through from that value.
func (g *graph) choose(c, yes, no *tensor) *tensor {
	only := func(t, when *tensor) *tensor {
		return g.binary(model.Mul, t, g.binary(model.Div, when, when))
	}
	return g.binary(model.Coalesce, only(yes, c), only(no, g.negated(c)))
}
