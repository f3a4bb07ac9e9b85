package expr

import "weir/stream/fn"

// CASE x WHEN, BETWEEN and IN repeat x in their plans, and people repeat calls themselves. Such a
// call is computed once for a row. Work is agreed on as if it were made each time, so a result is
// used again only where that work is known without the call: where it is the number of calls.

// Bounds of what is shared. They change speed and memory only.
const (
	maxShared      = 8 // different calls of one expression
	maxSharedNodes = 8 // of a call with its arguments
)

// compiler turns an expression into nodes.
type compiler struct {
	times map[string]int // how often a call that can be shared occurs, by its encoding
	slots map[string]int // in run.known
	key   []byte
}

func newCompiler(e Expr) *compiler {
	c := &compiler{times: map[string]int{}, slots: map[string]int{}}
	Walk(e, func(part Expr) bool {
		if call, ok := part.(*Call); ok && call != e && c.shareable(call) > 0 {
			c.times[string(c.key)]++
		}
		return true
	})
	return c
}

// shareable is how many calls e makes for each row, with its encoding in c.key; 0 if it is large,
// has branches, or is not the same each time.
func (c *compiler) shareable(e *Call) (calls int64) {
	nodes := 0
	Walk(e, func(part Expr) bool {
		switch part.(type) {
		case *Call:
			calls++
		case Column, Const:
		default:
			nodes = maxSharedNodes
		}
		nodes++
		return nodes <= maxSharedNodes
	})
	if nodes > maxSharedNodes || Draws(e) {
		return 0
	}
	c.key = AppendExpr(c.key[:0], e)
	return calls
}

// share returns the node of a call, which remembers its results if the call is repeated.
func (c *compiler) share(e *Call, n *callNode) node {
	if len(c.times) == 0 {
		return n
	}
	calls := c.shareable(e)
	if calls == 0 || c.times[string(c.key)] < 2 {
		return n
	}
	slot, ok := c.slots[string(c.key)]
	if !ok {
		if slot = len(c.slots); slot == maxShared {
			return n
		}
		c.slots[string(c.key)] = slot
	}
	return &sharedNode{call: n, slot: slot, calls: calls}
}

// sharedNode is one occurrence of a repeated call.
type sharedNode struct {
	call  *callNode
	slot  int
	calls int64 // for each row
}

// known is the result of a call for some rows.
type known struct {
	fn.Operand
	sel []int32
}

func (s *sharedNode) eval(r *run, sel []int32, n int) fn.Operand {
	k := &r.known[s.slot]
	if k.Vec != nil && len(r.errs) == 0 && r.env.Meter.Affords(s.calls*int64(n)) {
		if o, ok := k.at(sel, n); ok {
			r.env.Meter.Calls(s.calls * int64(n))
			return o
		}
	}
	before := r.costly
	o := s.call.eval(r, sel, n)
	if o.Mask != 0 && len(r.errs) == 0 && r.costly == before && (k.Vec == nil || n >= k.Vec.Len()) {
		*k = known{o, sel}
	}
	return o
}

// at returns the results for some rows, if all are known.
func (k *known) at(sel []int32, n int) (_ fn.Operand, ok bool) {
	switch {
	case k.sel == nil && n == k.Vec.Len():
		return k.Operand, true
	case k.sel == nil:
		return fn.Column(k.Vec.Gather(sel)), true
	case n > len(k.sel):
		return fn.Operand{}, false
	}
	places, at := make([]int32, n), 0
	for i := range places {
		row := int32(rowAt(sel, i))
		for at < len(k.sel) && k.sel[at] < row {
			at++
		}
		if at == len(k.sel) || k.sel[at] != row {
			return fn.Operand{}, false
		}
		places[i] = int32(at)
	}
	if n == len(k.sel) {
		return k.Operand, true
	}
	return fn.Column(k.Vec.Gather(places)), true
}
