package compile

import (
	"weir/stream/operator"
	"weir/stream/plan"
)

// frontier is the operator of a plan.Frontier while the nodes below it are built.
type frontier struct {
	op     *operator.Frontier
	at     int
	inputs map[int]*operator.LateInput // by the number of their subtree
}

var errNoFrontier = &Unsupported{"late rows must be below exactly one frontier"}

// closing builds a Frontier. Its operator comes after the children of all LateInput nodes and
// before those nodes, because it needs all watermarks to decide what each of them outputs.
func (c *compiler) closing(n *plan.Frontier) (built, error) {
	if c.frontier != nil || c.once {
		return built{}, errNoFrontier
	}
	f := &frontier{op: &operator.Frontier{}, inputs: map[int]*operator.LateInput{}}
	var at []int
	var err error
	start, number := c.op, c.op
	plan.Walk(n.Input, func(n plan.Node) {
		number++
		in, ok := n.(*plan.LateInput)
		key, _ := c.subtrees.Number(n)
		if !ok || err != nil || f.inputs[key] != nil {
			return
		}
		c.op, f.inputs[key] = number, f.op.AddInput(in)
		for i, child := range in.Children() {
			var b built
			if b, err = c.node(child); err != nil {
				return
			}
			if i == 0 { // the frontier needs only its watermark
				b = c.add(operator.NewClock(nil), 0, nil, b.at)
			}
			at = append(at, b.at)
		}
	})
	if err != nil {
		return built{}, err
	}
	f.at = c.add(f.op, 0, nil, at...).at
	c.op, c.frontier = start, f
	out, err := c.node(n.Input)
	if c.frontier = nil; n.Prompt {
		out.prompt = f.op
	}
	return out, err
}

func (c *compiler) lateInput(n *plan.LateInput) (built, error) {
	if c.frontier == nil {
		return built{}, errNoFrontier
	}
	key, _ := c.subtrees.Number(n)
	op, end := c.frontier.inputs[key], c.op+plan.Size(n)-1
	onTime, err := c.node(n.OnTime)
	if err != nil || op == nil {
		return onTime, errNoFrontier
	}
	c.op = end
	timed := make([]bool, len(onTime.types))
	timed[n.TimeCol] = onTime.timed[n.TimeCol]
	return c.add(op, 0, timed, onTime.at, c.frontier.at), nil
}

func (c *compiler) dropClosed(n *plan.DropClosed) (built, error) {
	in, err := c.node(n.Input)
	if err != nil {
		return in, err
	}
	if c.frontier == nil {
		return in, errNoFrontier
	}
	return c.add(c.frontier.op.NewDropClosed(n), 0, in.timed, in.at), nil
}
