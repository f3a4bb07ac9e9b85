package scope

import "weir/stream/expr"

// ExprSet assigns consecutive indexes to distinct expressions. It is keyed by their encodings, so
// its cost is linear in their total size.
type ExprSet struct {
	List []expr.Expr
	at   map[string]int
}

// Find returns the index of e, or -1 if e is not in the set.
func (s *ExprSet) Find(e expr.Expr) int {
	if len(s.at) == 0 {
		return -1
	}
	if i, ok := s.at[string(expr.AppendExpr(nil, e))]; ok {
		return i
	}
	return -1
}

// Add adds e if necessary, and returns its index and whether it is new.
func (s *ExprSet) Add(e expr.Expr) (int, bool) {
	key := string(expr.AppendExpr(nil, e))
	if i, ok := s.at[key]; ok {
		return i, false
	}
	if s.at == nil {
		s.at = map[string]int{}
	}
	s.at[key] = len(s.List)
	s.List = append(s.List, e)
	return len(s.List) - 1, true
}
