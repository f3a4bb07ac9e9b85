package bind

import "weir/stream/expr"

// exprSet assigns consecutive indexes to distinct expressions. It is keyed by their encodings, so
// its cost is linear in their total size.
type exprSet struct {
	list []expr.Expr
	at   map[string]int
}

// find returns the index of e, or -1 if e is not in the set.
func (s *exprSet) find(e expr.Expr) int {
	if len(s.at) == 0 {
		return -1
	}
	if i, ok := s.at[string(expr.AppendExpr(nil, e))]; ok {
		return i
	}
	return -1
}

// add adds e if necessary, and returns its index and whether it is new.
func (s *exprSet) add(e expr.Expr) (int, bool) {
	key := string(expr.AppendExpr(nil, e))
	if i, ok := s.at[key]; ok {
		return i, false
	}
	if s.at == nil {
		s.at = map[string]int{}
	}
	s.at[key] = len(s.list)
	s.list = append(s.list, e)
	return len(s.list) - 1, true
}
