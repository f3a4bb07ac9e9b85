package expr

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// undecided tracks the positions in a node's result whose value has not been determined yet.
type undecided struct {
	sel []int32 // the node's selection vector
	at  []int32
	all bool // no position has been decided yet
}

func newUndecided(sel []int32, n int) undecided {
	at := make([]int32, n)
	for i := range at {
		at[i] = int32(i)
	}
	return undecided{sel: sel, at: at, all: true}
}

// rows returns the selection vector of the undecided positions. As in eval, nil means all rows.
func (u *undecided) rows() []int32 {
	if u.all {
		return u.sel
	}
	return rowsAt(u.sel, u.at)
}

// keep truncates the list to its first n positions. The caller has already moved the positions that
// remain undecided to the front.
func (u *undecided) keep(n int) { u.all, u.at = u.all && n == len(u.at), u.at[:n] }

// rowsAt maps positions in the selection vector sel to rows of the batch.
func rowsAt(sel []int32, at []int32) []int32 {
	rows := make([]int32, len(at))
	for k, i := range at {
		rows[k] = int32(rowAt(sel, int(i)))
	}
	return rows
}

// logicNode evaluates AND or OR with short-circuiting. decides is the operand value that determines
// the result: 0 for AND and 1 for OR.
type logicNode struct {
	args    []node
	decides int64
}

func (l *logicNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(l.args))
	out, u := value.NewVecLen(value.Of(value.Bool), n), newUndecided(sel, n)
	for i := range out.Ints {
		out.Ints[i] = 1 - l.decides
	}
	var null []bool // allocated on first use
	for _, a := range l.args {
		if len(u.at) == 0 {
			break
		}
		rows := u.rows()
		o, kept := a.eval(r, rows, len(u.at)), 0
		if null == nil && len(r.errs) == 0 && !o.Vec.HasNulls() {
			for k, i := range u.at { // branch-free, since the outcome is unpredictable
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
	src  []int32 // for each position, an index into from, or -1 for NULL
	at   []int32 // for each position, the row within that operand
}

func newPicker(n int) *picker {
	p := &picker{src: make([]int32, n), at: make([]int32, n)}
	for i := range p.src {
		p.src[i] = -1
	}
	return p
}

// take assigns value k of the most recently added operand to position i.
func (p *picker) take(i int32, k int) {
	p.src[i] = int32(len(p.from) - 1)
	p.at[i] = int32(k & p.from[len(p.from)-1].Mask)
}

// bytes returns the total length of the chosen values, which must have variable length.
func (p *picker) bytes() (n int) {
	for i, s := range p.src {
		if s >= 0 && !p.from[s].Vec.IsNull(int(p.at[i])) {
			n += len(p.from[s].Vec.Text(int(p.at[i])))
		}
	}
	return n
}

func (p *picker) column(r *run, sel []int32, t value.Type) fn.Operand {
	out := value.NewVec(t, len(p.src))
	if (r.env.Meter.IsDetailed() || r.env.Limits.Reserves()) && t.Kind.Class() == value.ClassBytes {
		size := p.bytes()
		if r.hold(int64(size)); !r.env.Meter.AffordsResults(int64(size)) {
			return r.stop(sel, len(p.src), "", t)
		}
		out.Bytes = slices.Grow(out.Bytes, size)
	}
	for i, s := range p.src {
		if s < 0 {
			out.AppendNull()
		} else {
			out.AppendFrom(p.from[s].Vec, int(p.at[i]))
		}
	}
	return fn.Column(out)
}

// caseNode evaluates each branch of a CASE only for the rows that take it.
type caseNode struct {
	whens, thens []node
	otherwise    node
	t            value.Type
}

func (c *caseNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(c.whens))
	p, u, taken := newPicker(n), newUndecided(sel, n), make([]int32, n)
	defer r.release(r.held)
	branch := func(taken []int32, then node) {
		if len(taken) == 0 {
			return
		}
		p.from = append(p.from, r.operand(then, rowsAt(sel, taken), len(taken)))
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
	return p.column(r, sel, c.t)
}

// coalesceNode evaluates each argument of COALESCE only for the rows that are still NULL.
type coalesceNode struct {
	args []node
	t    value.Type
}

func (c *coalesceNode) eval(r *run, sel []int32, n int) fn.Operand {
	r.count(sel, n, len(c.args))
	p, u := newPicker(n), newUndecided(sel, n)
	defer r.release(r.held)
	for _, a := range c.args {
		if len(u.at) == 0 {
			break
		}
		rows := u.rows()
		p.from = append(p.from, r.operand(a, rows, len(u.at)))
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
	return p.column(r, sel, c.t)
}
