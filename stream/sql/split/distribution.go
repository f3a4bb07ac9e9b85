package split

import (
	"errors"
	"fmt"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
)

// location says which networks have the rows of a relation or of a plan node.
type location uint8

const (
	unavailable location = iota // refused, or specific to one network
	replicated                  // the parent, which can give every part a copy
	central                     // only the parent
	partitioned                 // each row is in exactly one part
)

// keyness says how far a column determines the part that has a row.
type keyness uint8

const (
	notKey      keyness = iota
	nullableKey         // unless it is NULL, as after an outer join
	fullKey
)

// distribution is the partitioning property of a relation or a plan node.
type distribution struct {
	location
	keys []keyness // by column; columns beyond its end are notKey
}

func (d distribution) key(column int) keyness {
	if column < 0 || column >= len(d.keys) {
		return notKey
	}
	return d.keys[column]
}

func (d distribution) project(columns []int) distribution {
	out := distribution{location: d.location}
	for _, c := range columns {
		out.keys = append(out.keys, d.key(c))
	}
	return out
}

// distribute derives the distribution of a plan's output. It fails if an operator needs rows from
// more than one network.
func (s *splitter) distribute(n plan.Node) (distribution, error) {
	if scan, ok := n.(*plan.Scan); ok {
		return s.stored(scan.Relation).project(scan.Columns), nil
	}
	var in []distribution
	out := distribution{location: replicated}
	for _, child := range n.Children() {
		d, err := s.distribute(child)
		if err != nil {
			return d, err
		}
		in, out.location = append(in, d), max(out.location, d.location)
	}
	if out.location != partitioned {
		return out, nil
	}
	if slices.ContainsFunc(in, func(d distribution) bool { return d.location == central }) {
		return out, errors.New("it combines rows of the parts with a total or a stream of the " +
			"parent: put those rows in a view of their own, and collect that view in the parent")
	}
	if _, ok := n.(*plan.Recursive); ok {
		return out, errors.New("a recursive query can reach rows of other parts: run it on an export")
	}
	return s.operator(n, in)
}

// stored returns the distribution of a relation.
func (s *splitter) stored(id uint32) distribution {
	r := s.whole.cat.ByID(id)
	if r == nil || r.Of == 0 {
		return s.placed[id]
	}
	of := s.placed[r.Of]
	switch {
	case r.Kind == catalog.Errors && of.location != partitioned:
		return distribution{} // the errors of a total arise in both phases
	case of.location == replicated:
		return distribution{location: central} // a link does not carry a table's history
	case r.Kind == catalog.Errors || r.Kind == catalog.Rejected:
		return distribution{location: of.location}
	}
	return distribution{of.location, s.keyColumns(r)}
}

func (s *splitter) keyColumns(r *catalog.Relation) []keyness {
	keys := make([]keyness, len(r.Columns))
	for i, c := range r.Columns {
		if c.Name == s.By && !c.Hidden {
			keys[i] = fullKey
		}
	}
	return keys
}

// operator is distribute for a node with a partitioned input.
func (s *splitter) operator(n plan.Node, in []distribution) (distribution, error) {
	d := in[0]
	switch n := n.(type) {
	case *plan.Filter, *plan.Window, *plan.Flatten, *plan.EmitOnClose, *plan.TemporalFilter,
		*plan.Admit, *plan.Lateness, *plan.Retract, *plan.Frontier, *plan.LateInput, *plan.DropClosed:
		return d, nil
	case *plan.Project:
		columns := make([]int, len(n.Exprs))
		for i, e := range n.Exprs {
			columns[i] = -1
			if c, ok := e.(expr.Column); ok {
				columns[i] = c.Index
			}
		}
		return d.project(columns), nil
	case *plan.Aggregate:
		columns := slices.Clone(n.GroupBy)
		for _, call := range n.Calls {
			if columns = append(columns, -1); call.Func == aggregates.Representative {
				columns[len(columns)-1] = call.Arg
			}
		}
		return d.project(columns), s.colocated(d, n.GroupBy, "a grouping, DISTINCT or UNION")
	case *plan.Over:
		return d, s.colocated(d, n.PartitionBy, "a window function")
	case *plan.TopN:
		return d, s.colocated(d, n.PartitionBy, "a ranking or LIMIT")
	case *plan.Sort:
		if n.Limit < 0 && n.Offset == 0 {
			return d, nil
		}
		return d, s.colocated(d, nil, "LIMIT")
	case *plan.Session:
		return d, s.colocated(d, n.PartitionBy, "SESSION")
	case *plan.Match:
		return d.project(n.PartitionBy), s.colocated(d, n.PartitionBy, "MATCH_RECOGNIZE")
	case *plan.UnionAll:
		return union(in)
	case *plan.SetOp:
		d, err := union(in)
		if err == nil && !slices.Contains(d.keys, fullKey) {
			err = s.colocated(d, nil, "INTERSECT or EXCEPT")
		}
		return d, err
	case *plan.Join:
		return s.join(n, d, in[1])
	case *plan.Asof: // like a left join, it needs all candidates for a left row
		return s.join(&plan.Join{
			Left: n.Left, Right: n.Right, Kind: plan.LeftJoin, LeftKeys: n.LeftKeys, RightKeys: n.RightKeys,
		}, d, in[1])
	}
	return d, fmt.Errorf("the operator %T cannot run in parts", n)
}

// colocated checks that rows with equal values in the columns are in the same part.
func (s *splitter) colocated(d distribution, columns []int, what string) error {
	if slices.Contains(d.project(columns).keys, fullKey) {
		return nil
	}
	return fmt.Errorf("%s needs rows of several parts: partition it by %s, or apply it to a total",
		what, quote(s.By))
}

func union(in []distribution) (distribution, error) {
	out := distribution{partitioned, slices.Clone(in[0].keys)}
	for _, d := range in {
		if d.location != partitioned {
			return out, errors.New("every part would repeat the constant or reference rows of a set " +
				"operation: apply it to a total or a collected view")
		}
		for i := range out.keys {
			out.keys[i] = min(out.keys[i], d.key(i))
		}
	}
	return out, nil
}

// join accepts co-located joins, and broadcast joins that do not preserve the replicated side.
func (s *splitter) join(n *plan.Join, left, right distribution) (distribution, error) {
	width := plan.Width(n.Left)
	out := distribution{partitioned, make([]keyness, width+plan.Width(n.Right))}
	copy(out.keys, left.keys)
	copy(out.keys[width:], right.keys)
	onKey := false
	for i, l := range n.LeftKeys {
		r := n.RightKeys[i]
		onKey = onKey || min(left.key(l), right.key(r)) > notKey
		if n.Kind == plan.InnerJoin && max(left.key(l), right.key(r)) > notKey {
			out.keys[l], out.keys[width+r] = fullKey, fullKey
		}
	}
	switch {
	case left.location == right.location && !onKey:
		return out, fmt.Errorf("a join or subquery matches rows of different parts: add equality of "+
			"%s to its condition, or split by the column that it joins on", quote(s.By))
	case left.location == replicated && n.Kind != plan.InnerJoin,
		right.location == replicated && n.Kind == plan.FullJoin:
		return out, errors.New("no part alone can tell whether a row of a reference table has a " +
			"match: compute the totals in a view of their own, and join the table with that view")
	}
	for i := range out.keys {
		if n.Kind == plan.FullJoin || n.Kind == plan.LeftJoin && i >= width {
			out.keys[i] = min(out.keys[i], nullableKey)
		}
	}
	out.keys = out.keys[:plan.Width(n)]
	return out, nil
}
