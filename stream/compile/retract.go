package compile

import (
	"weir/stream/operator"
	"weir/stream/plan"
)

func (c *compiler) retract(n *plan.Retract) (built, error) {
	in, err := c.node(n.Input)
	if err != nil {
		return in, err
	}
	retracted, err := c.node(n.Retracted)
	if err != nil {
		return retracted, err
	}
	return c.add(operator.NewRetract(in.types), 0, in.timed, in.at, retracted.at), nil
}
