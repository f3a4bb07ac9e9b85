package expr

import "weir/stream/fn"

// This file implements common subexpression elimination. CASE x WHEN, BETWEEN and IN repeat x in
// their plans, and users repeat calls too. Such a call is computed once per row. Metering must
// still charge for every occurrence, so a result is reused only if its cost is known without making
// the call, that is, if the cost is just the number of calls.

// Limits on sharing. They are part of protocol version 3, whose meter adds no weights to the calls
// of a result that is reused.
const (
	maxShared      = 8 // distinct shared calls per expression
	maxSharedNodes = 8 // nodes in a shared call, including its arguments
)

// compiler turns an expression into a tree of evaluation nodes.
type compiler struct {
	times map[string]int // occurrences of each shareable call, by its encoding
	slots map[string]int // index into run.known, by encoding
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

// shareable returns the number of calls that e makes per row, and leaves the encoding of e in
// c.key. It returns 0 if e is too large, has branches or is volatile.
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

// share returns n, wrapped in a node that caches its results if the call is repeated.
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
	calls int64 // calls per row
}

// cachedResult is the result of a shared call for the rows in sel.
type cachedResult struct {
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
		*k = cachedResult{o, sel}
	}
	return o
}

// at returns the cached results for the given rows. ok is false unless all of them are cached.
func (k *cachedResult) at(sel []int32, n int) (_ fn.Operand, ok bool) {
	switch {
	case k.sel == nil && n == k.Vec.Len():
		return k.Operand, true
	case k.sel == nil:
		return fn.Column(k.Vec.Gather(sel)), true
	case n > len(k.sel):
		return fn.Operand{}, false
	}
	positions, at := make([]int32, n), 0
	for i := range positions {
		row := int32(rowAt(sel, i))
		for at < len(k.sel) && k.sel[at] < row {
			at++
		}
		if at == len(k.sel) || k.sel[at] != row {
			return fn.Operand{}, false
		}
		positions[i] = int32(at)
	}
	if n == len(k.sel) {
		return k.Operand, true
	}
	return fn.Column(k.Vec.Gather(positions)), true
}
