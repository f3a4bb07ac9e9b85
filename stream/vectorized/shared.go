package vectorized

import "weir/stream/plan"

// sharedSubplans finds the subplans that occur more than once, such as a WITH query with several
// references. They are evaluated once, into a spool.
type sharedSubplans struct {
	subtrees plan.Subtrees
	byNumber map[int]*sharedSubplan
}

type sharedSubplan struct {
	uses int    // remaining references
	rows *spool // nil until the first is evaluated
}

// findShared returns nil if no relation is scanned twice.
func findShared(p plan.Node) *sharedSubplans {
	scans := 0
	plan.Walk(p, func(n plan.Node) {
		if _, ok := n.(*plan.Scan); ok {
			scans++
		}
	})
	if scans == len(plan.Inputs(p)) {
		return nil
	}
	s := &sharedSubplans{byNumber: map[int]*sharedSubplan{}}
	s.count(p)
	return s
}

func (s *sharedSubplans) count(n plan.Node) {
	if number, closed := s.subtrees.Number(n); closed && worthSharing(n) {
		if seen := s.byNumber[number]; seen != nil {
			seen.uses++
			return
		}
		s.byNumber[number] = &sharedSubplan{uses: 1}
	}
	for _, child := range n.Children() {
		s.count(child)
	}
}

// worthSharing reports whether a node materializes its input anyway. The others are pipelined, and
// gain more from the restrictions of each reference.
func worthSharing(n plan.Node) bool {
	switch n.(type) {
	case *plan.Aggregate, *plan.Over, *plan.TopN, *plan.Match, *plan.SetOp, *plan.Recursive:
		return true
	}
	return false
}

// of returns the shared subplan that n is, or nil.
func (s *sharedSubplans) of(n plan.Node) *sharedSubplan {
	if s == nil || !worthSharing(n) {
		return nil
	}
	number, _ := s.subtrees.Number(n)
	if sub := s.byNumber[number]; sub != nil && (sub.uses > 1 || sub.rows != nil) {
		return sub
	}
	return nil
}

// replay pushes the rows of a shared subplan, and evaluates it first if necessary.
func (x *execution) replay(n plan.Node, s *sharedSubplan, out *stage) {
	if s.rows == nil {
		s.rows = x.collect(plan.Types(n.Schema()), func(out *stage) { x.evaluate(n, nil, out) })
	}
	x.pushAll(s.rows, out)
	if s.uses--; s.uses == 0 {
		s.rows.close()
		s.rows = nil
	}
}
