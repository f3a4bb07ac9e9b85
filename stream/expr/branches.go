package expr

import (
	"weir/stream/fn"
	"weir/stream/value"
)

// rest are the positions of a node's result that are still undecided.
type rest struct {
	sel []int32 // of the node
	at  []int32
	all bool // none is decided
}

func newRest(sel []int32, n int) rest {
	at := make([]int32, n)
	for i := range at {
		at[i] = int32(i)
	}
	return rest{sel: sel, at: at, all: true}
}

// rows are the rows of the batch at the positions; nil, as in eval, stands for all.
func (u *rest) rows() []int32 {
	if u.all {
		return u.sel
	}
	return rowsAt(u.sel, u.at)
}

// keep leaves the first n positions, to which the caller has moved those that stay.
func (u *rest) keep(n int) { u.all, u.at = u.all && n == len(u.at), u.at[:n] }

// rowsAt returns the rows of the batch at positions of sel.
func rowsAt(sel []int32, at []int32) []int32 {
	rows := make([]int32, len(at))
	for k, i := range at {
		rows[k] = int32(rowAt(sel, int(i)))
	}
	return rows
}

// logicNode is AND (decides 0) or OR (decides 1).
type logicNode struct {
	args    []node
	decides int64
}

func (l *logicNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(l.args))
	out, u := value.NewVecLen(value.Of(value.Bool), n), newRest(sel, n)
	for i := range out.Ints {
		out.Ints[i] = 1 - l.decides
	}
	var null []bool // nil: none so far
	for _, a := range l.args {
		if len(u.at) == 0 {
			break
		}
		rows := u.rows()
		o, kept := a.eval(r, rows, len(u.at)), 0
		if null == nil && len(r.errs) == 0 && !o.Vec.HasNulls() {
			for k, i := range u.at { // without a branch, which could not be predicted
				open := 0
				if o.Vec.Ints[k&o.Mask] != l.decides {
					open = 1
				}
				out.Ints[i], u.at[kept] = l.decides^int64(open), i
				kept += open
			}
			u.keep(kept)
			continue
		}
		if null == nil {
			null = make([]bool, n)
		}
		for k, i := range u.at {
			switch {
			case r.failed.Get(rowAt(rows, k)):
				null[i] = true
			case o.IsNull(k):
				null[i], u.at[kept] = true, i
				kept++
			case o.Vec.Ints[k&o.Mask] == l.decides:
				out.Ints[i], null[i] = l.decides, false
			default:
				u.at[kept] = i
				kept++
			}
		}
		u.keep(kept)
	}
	for i, isNull := range null {
		if isNull {
			out.SetNull(i)
		}
	}
	return fn.Column(out)
}

// picker assembles a column whose rows come from several operands.
type picker struct {
	from []fn.Operand
	src  []int32 // per position: index of from, -1: NULL
	at   []int32 // and the row of it
}

func newPicker(n int) *picker {
	p := &picker{src: make([]int32, n), at: make([]int32, n)}
	for i := range p.src {
		p.src[i] = -1
	}
	return p
}

// take says that position i takes value k of the operand added last.
func (p *picker) take(i int32, k int) {
	p.src[i] = int32(len(p.from) - 1)
	p.at[i] = int32(k & p.from[len(p.from)-1].Mask)
}

func (p *picker) column(t value.Type) fn.Operand {
	out := value.NewVec(t, len(p.src))
	for i, s := range p.src {
		if s < 0 {
			out.AppendNull()
		} else {
			out.AppendFrom(p.from[s].Vec, int(p.at[i]))
		}
	}
	return fn.Column(out)
}

// caseNode evaluates each branch for the rows that take it.
type caseNode struct {
	whens, thens []node
	otherwise    node
	t            value.Type
}

func (c *caseNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(c.whens))
	p, u, taken := newPicker(n), newRest(sel, n), make([]int32, n)
	branch := func(taken []int32, then node) {
		if len(taken) == 0 {
			return
		}
		p.from = append(p.from, then.eval(r, rowsAt(sel, taken), len(taken)))
		for k, i := range taken {
			p.take(i, k)
		}
	}
	for w, when := range c.whens {
		if len(u.at) == 0 {
			break
		}
		rows := u.rows()
		o, took, kept := when.eval(r, rows, len(u.at)), 0, 0
		for k, i := range u.at {
			if len(r.errs) > 0 && r.failed.Get(rowAt(rows, k)) {
				continue
			}
			is := 0
			if o.Vec.Ints[k&o.Mask] != 0 {
				is = 1
			}
			taken[took], u.at[kept] = i, i
			took, kept = took+is, kept+1-is
		}
		u.keep(kept)
		branch(taken[:took], c.thens[w])
	}
	branch(u.at, c.otherwise)
	return p.column(c.t)
}

// coalesceNode evaluates each argument for the rows that are NULL so far.
type coalesceNode struct {
	args []node
	t    value.Type
}

func (c *coalesceNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(c.args))
	p, u := newPicker(n), newRest(sel, n)
	for _, a := range c.args {
		if len(u.at) == 0 {
			break
		}
		rows := u.rows()
		p.from = append(p.from, a.eval(r, rows, len(u.at)))
		o, kept := p.from[len(p.from)-1], 0
		for k, i := range u.at {
			switch {
			case r.failed.Get(rowAt(rows, k)):
			case o.IsNull(k):
				u.at[kept] = i
				kept++
			default:
				p.take(i, k)
			}
		}
		u.keep(kept)
	}
	return p.column(c.t)
}
