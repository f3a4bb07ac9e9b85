package rewrite

import (
	"fmt"
	"slices"

	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
)

// sharing keeps equal parts of a plan equal while it is rewritten, where they can fail: they run
// once, so that a row that fails there fails once. Each such part is cut out with all below it, and
// the places where it stood scan it as if it were a relation. Outside and inside are rewritten
// apart, so that no condition moves into one of the places and not into the others. What is asked
// of any place is computed for all; a place that asks for less picks columns.
type sharing struct {
	*cost.Meter
	subtrees plan.Subtrees
	count    map[int]int // of each part that can fail: the places where it stands
	several  bool        // some part stands in more than one
	first    uint32      // relation id of the first part that was cut out
	ids      map[int]uint32
	parts    []*part
}

// part is a subtree that stands in several places.
type part struct {
	body    plan.Node
	columns []int // the columns that some place asks for, ascending
	settled bool
}

// InParts applies a transformation that keeps the schema to a plan, so that its equal parts that
// can fail stay equal.
func InParts(n plan.Node, meter *cost.Meter, transform func(plan.Node) plan.Node) plan.Node {
	meter.Times(4, func() { meter.PayPlan(n) })
	meter.PayDerive(n)
	return (&sharing{Meter: meter}).apply(n, transform)
}

// apply rewrites a plan by settle, part by part.
func (s *sharing) apply(n plan.Node, settle func(plan.Node) plan.Node) plan.Node {
	s.count, s.ids = map[int]int{}, map[int]uint32{}
	s.meet(n)
	if !s.several {
		return settle(n)
	}
	for _, id := range plan.Inputs(n) {
		s.first = max(s.first, id+1)
	}
	n = settle(s.cut(n))
	s.ask(n)
	for range s.parts {
		p := s.next()
		if p.columns != nil { // else nobody reads it any more
			p.body = settle(picked(p.body, p.columns))
			s.ask(p.body)
		}
		p.settled = true
	}
	return s.join(n)
}

// key is the same for equal parts that can fail, and 0 for other parts.
func (s *sharing) key(n plan.Node) int {
	if !canFail(n) {
		return 0
	}
	if key, closed := s.subtrees.Number(n); closed {
		return key
	}
	return 0
}

// meet counts the places of parts that can fail. What is below a part counts once.
func (s *sharing) meet(n plan.Node) {
	if key := s.key(n); key != 0 {
		if s.count[key]++; s.count[key] > 1 {
			s.several = true
			return
		}
	}
	for _, c := range n.Children() {
		s.meet(c)
	}
}

// cut replaces the parts that stand in several places by scans.
func (s *sharing) cut(n plan.Node) plan.Node {
	key := s.key(n)
	if s.count[key] < 2 {
		return s.inputs(n, s.cut)
	}
	id, ok := s.ids[key]
	if !ok {
		id = s.first + uint32(len(s.parts))
		p := &part{}
		s.ids[key], s.parts = id, append(s.parts, p)
		p.body = s.inputs(n, s.cut)
	}
	s.PayPlan(n)
	props := plan.Derive(n)
	scan := &plan.Scan{
		Relation: id, Name: fmt.Sprintf("part %d", id-s.first+1), Fields: n.Schema(),
		Key: props.Key, AppendOnly: props.AppendOnly, Stored: !plan.ReadsRetractable(n),
	}
	for i, frozen := range props.Frozen {
		scan.Columns = append(scan.Columns, i)
		if frozen {
			scan.Frozen = append(scan.Frozen, i)
		}
	}
	return scan
}

func (s *sharing) inputs(n plan.Node, each func(plan.Node) plan.Node) plan.Node {
	old := n.Children()
	if len(old) == 0 {
		return n
	}
	kids := make([]plan.Node, len(old))
	for i, c := range old {
		kids[i] = each(c)
	}
	return n.With(kids)
}

// of returns the part that a node scans, nil for none.
func (s *sharing) of(n plan.Node) *part {
	if scan, ok := n.(*plan.Scan); ok && scan.Relation >= s.first {
		return s.parts[scan.Relation-s.first]
	}
	return nil
}

// ask notes which columns of parts a settled plan reads.
func (s *sharing) ask(n plan.Node) {
	plan.Walk(n, func(n plan.Node) {
		if p := s.of(n); p != nil {
			p.columns = append(p.columns, n.(*plan.Scan).Columns...)
			slices.Sort(p.columns)
			p.columns = slices.Compact(p.columns)
		}
	})
}

// next returns a part that is not settled and that only settled ones read.
func (s *sharing) next() *part {
	s.PaySearch(len(s.parts))
	read := map[*part]bool{}
	for _, p := range s.parts {
		if !p.settled {
			s.PayPlan(p.body)
			plan.Walk(p.body, func(n plan.Node) { read[s.of(n)] = true })
		}
	}
	for _, p := range s.parts {
		if !p.settled && !read[p] {
			return p
		}
	}
	return nil
}

// join puts the parts back.
func (s *sharing) join(n plan.Node) plan.Node {
	p := s.of(n)
	if p == nil {
		return s.inputs(n, s.join)
	}
	at := make([]int, len(n.(*plan.Scan).Columns))
	for i, c := range n.(*plan.Scan).Columns {
		at[i], _ = slices.BinarySearch(p.columns, c)
	}
	s.PayPlan(p.body)
	return picked(s.join(p.body), at)
}

// picked gives some columns of a plan; the plan itself if these are all.
func picked(n plan.Node, columns []int) plan.Node {
	fields := n.Schema()
	p := &plan.Project{Input: n}
	for _, i := range columns {
		p.Exprs = append(p.Exprs, expr.Column{Index: i, T: fields[i].Type})
		p.Names = append(p.Names, fields[i].Name)
		p.Hide = append(p.Hide, fields[i].Hidden)
	}
	if picksAll(p) {
		return n
	}
	return p
}

// canFail reports whether a node can put rows into the error relation, its inputs aside; of a
// recursion with what reads it, which stands nowhere else.
func canFail(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Aggregate:
		return slices.ContainsFunc(n.Calls, func(c plan.AggCall) bool { return !c.Func.Def().Total })
	case *plan.Over:
		return slices.ContainsFunc(n.Calls, func(c plan.OverCall) bool {
			if c.Func == plan.OverAggregate {
				return !c.Call.Func.Def().Total
			}
			return c.Func.Def().Fails
		})
	case *plan.Session, *plan.Match, *plan.Flatten:
		return true
	case *plan.Recursive:
		return failsWithin(n.Step)
	}
	return slices.ContainsFunc(n.Scalars(), expr.CanFail)
}

// failsWithin reports whether any node of a plan can fail.
func failsWithin(n plan.Node) bool {
	_, recursive := n.(*plan.Recursive) // it fails by the nodes of its step, which are visited anyway
	return !recursive && canFail(n) || slices.ContainsFunc(n.Children(), failsWithin)
}
