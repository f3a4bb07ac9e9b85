package compile

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/operator/group"
	"weir/stream/operator/pattern"
	"weir/stream/plan"
)

func (c *compiler) session(op int, n *plan.Session) (built, error) {
	s, timed, inputs, err := c.sessions(op, n)
	if err != nil {
		return built{}, err
	}
	return c.add(s, 0, timed, inputs...), nil
}

// sessions builds the inputs of a session, and makes its operator.
func (c *compiler) sessions(op int, n *plan.Session) (
	s *pattern.Session, timed []bool, inputs []int, err error,
) {
	in, err := c.node(n.Input)
	if err != nil {
		return nil, nil, nil, err
	}
	width := len(in.types)
	timed = make([]bool, width+2)
	first := -1
	for i, col := range n.PartitionBy {
		timed[col] = in.timed[col] && !n.AtFrontier
		if timed[col] && first < 0 {
			first = i
		}
	}
	if in.timed[n.TimeCol] {
		timed[n.TimeCol], timed[width], timed[width+1] = true, true, true
	}
	s = pattern.NewSession(op, n.PartitionBy, first, n.TimeCol, n.GapMicros,
		in.timed[n.TimeCol], in.types)
	s.EndEarly(n.EndOffset())
	if n.AtFrontier {
		if c.frontier == nil {
			return nil, nil, nil, errNoFrontier
		}
		s.CloseAt(c.frontier.op, !plan.Derive(n.Input).AppendOnly, n.FullReach)
	}
	if n.Late == nil {
		return s, timed, []int{in.at}, nil
	}
	late, err := c.node(n.Late)
	s.AcceptLateRows(plan.Inputs(n.Late)[0])
	return s, timed, []int{in.at, late.at}, err
}

// sessionGroups builds one operator for an aggregate that groups rows that only come by their
// sessions; ok is false for any other aggregate.
func (c *compiler) sessionGroups(n *plan.Aggregate) (_ built, ok bool, err error) {
	below, skipped := n.Input, 1
	column := func(i int) int { return i }
	if p, isProject := below.(*plan.Project); isProject {
		below, skipped = p.Input, 2
		column = func(i int) int {
			if col, plain := p.Exprs[i].(expr.Column); plain {
				return col.Index
			}
			return -1
		}
		if slices.ContainsFunc(p.Exprs, expr.CanFail) {
			return built{}, false, nil
		}
	}
	s, isSession := below.(*plan.Session)
	if !c.fused || c.frame != nil || c.rows != nil || !isSession ||
		!c.plain(s.Input) && !plan.Derive(s.Input).AppendOnly {
		return built{}, false, nil
	}
	// No call with a second argument can be merged, and overSessions does not translate that column.
	// Version 2 tries all the same, and must keep the internal error in which that can end.
	if !c.former && slices.ContainsFunc(n.Calls, func(c plan.AggCall) bool { return c.Extra >= 0 }) {
		return built{}, false, nil
	}
	groupBy, calls, ok := overSessions(n, s, column)
	probe := pattern.NewSession(0, s.PartitionBy, -1, s.TimeCol, s.GapMicros, false,
		plan.Types(s.Input.Schema()))
	if !ok || pattern.NewSessionGroups(probe, groupBy, calls) == nil {
		return built{}, false, nil
	}
	c.op += skipped
	sessions, marked, inputs, err := c.sessions(c.op, s)
	if err != nil {
		return built{}, false, err
	}
	timed := make([]bool, len(groupBy)+len(calls))
	for i, col := range groupBy {
		timed[i] = marked[col]
	}
	return c.add(pattern.NewSessionGroups(sessions, groupBy, calls), 0, timed, inputs...), true, nil
}

// overSessions gives the groups and calls of an aggregate over the columns of a session; ok is
// false unless each group is one session, and calls read nothing but columns of its rows.
func overSessions(n *plan.Aggregate, s *plan.Session, column func(int) int) (
	groupBy []int, calls []group.Call, ok bool,
) {
	width, bounded := len(s.Input.Schema()), false
	for _, g := range n.GroupBy {
		col := column(g)
		if col < width && !slices.Contains(s.PartitionBy, col) {
			return nil, nil, false
		}
		groupBy, bounded = append(groupBy, col), bounded || col >= width
	}
	for _, call := range n.Calls {
		for _, arg := range []*int{&call.Arg, &call.Filter} {
			if *arg < 0 {
				continue
			}
			if *arg = column(*arg); *arg < 0 || *arg >= width {
				return nil, nil, false
			}
		}
		calls = append(calls, group.Call{Call: AggCall(call)})
	}
	ungrouped := func(col int) bool { return !slices.Contains(groupBy, col) }
	return groupBy, calls, bounded && !slices.ContainsFunc(s.PartitionBy, ungrouped)
}
