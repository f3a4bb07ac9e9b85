package compile

import (
	"weir/stream/operator"
	"weir/stream/plan"
)

func (c *compiler) admit(n *plan.Admit) (built, error) {
	onTime, err := c.node(n.OnTime)
	if err != nil {
		return onTime, err
	}
	late, err := c.node(n.Late)
	if err != nil {
		return late, err
	}
	types, timed := plan.Types(n.Schema()), onTime.timed
	if n.TimeCol >= 0 {
		marked := n.TimeCol
		if n.Earliest != nil {
			marked = len(onTime.types)
		}
		timed = make([]bool, len(types))
		timed[marked] = onTime.timed[n.TimeCol]
	}
	spec := operator.AdmitSpec{
		Stream: plan.Inputs(n.Late)[0], TimeCol: n.TimeCol, Micros: n.Micros,
		Bucket: n.Bucket, Earliest: n.Earliest,
	}
	return c.add(operator.NewAdmit(spec, types), 0, timed, onTime.at, late.at), nil
}
