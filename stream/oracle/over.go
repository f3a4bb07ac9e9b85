package oracle

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/fn/aggregates"
	"weir/stream/plan"
	"weir/stream/value"
)

// over computes every function for every row of the sorted partitions.
func (e *evaluator) over(op int, n *plan.Over) ([]Row, []int64) {
	rows, m := e.expandable(n.Input)
	marks := none(len(n.Schema()))
	for _, c := range n.PartitionBy {
		marks[c] = m[c]
	}
	if c := n.LooksBack(); c >= 0 {
		marks[c] = m[c]
	}
	var out []Row
	for _, part := range partitions(e.consolidate(rows), n.Input, n.PartitionBy, n.Keys) {
		p := newPartition(n, part, e.in.Env.Limits)
	next:
		for i, r := range part {
			vals, size := slices.Clone(r), int64(0)
			for k := range n.Calls {
				d, err := p.call(k, i)
				if err != nil {
					e.fail(op, n.Names[k], err.SQLState, Row{r, 1})
					continue next
				}
				vals, size = append(vals, d), size+int64(d.VarBytes())
				e.reserve(size)
			}
			out = append(out, e.row(vals, 1))
		}
	}
	return out, marks
}

// partition is one sorted partition; group numbers the peers.
type partition struct {
	n      *plan.Over
	in     []plan.Field
	rows   [][]value.Datum
	group  []int
	limits *fn.Limits
	// For each call: the positions of the rows that it does not ignore, and its latest aggregate.
	counted [][]int
	running []*runningAggregate
}

func newPartition(n *plan.Over, rows [][]value.Datum, limits *fn.Limits) *partition {
	p := &partition{
		n: n, in: n.Input.Schema(), rows: rows, group: make([]int, len(rows)), limits: limits,
		counted: make([][]int, len(n.Calls)), running: make([]*runningAggregate, len(n.Calls)),
	}
	for i := 1; i < len(rows); i++ {
		p.group[i] = p.group[i-1]
		if !peers(n.Keys, rows[i-1], rows[i]) {
			p.group[i]++
		}
	}
	return p
}

// positions returns the indexes of the rows that a call does not ignore.
func (p *partition) positions(call int) []int {
	if c := p.n.Calls[call]; p.counted[call] == nil {
		p.counted[call] = []int{}
		for i, r := range p.rows {
			if c.Func == plan.OverNtile && r[c.Args[0]].I <= 0 || c.IgnoreNulls && r[c.Args[0]].IsNull() {
				continue
			}
			p.counted[call] = append(p.counted[call], i)
		}
	}
	return p.counted[call]
}

func (p *partition) call(call, i int) (value.Datum, *value.Error) {
	c := p.n.Calls[call]
	// The rows before the peers of i, and with them.
	before, upTo := equalRange(len(p.rows), func(k int) int { return p.group[k] - p.group[i] })
	switch c.Func {
	case plan.OverRowNumber:
		return value.NewInt(c.Type.Kind, int64(i)+1), nil
	case plan.OverRank:
		return value.NewInt(c.Type.Kind, int64(before)+1), nil
	case plan.OverDenseRank:
		return value.NewInt(c.Type.Kind, int64(p.group[i])+1), nil
	case plan.OverPercentRank:
		if len(p.rows) == 1 {
			return value.NewFloat(value.Float8, 0), nil
		}
		share := float64(float64(before) / float64(len(p.rows)-1))
		return value.NewFloat(value.Float8, share), nil
	case plan.OverCumeDist:
		share := float64(float64(upTo) / float64(len(p.rows)))
		return value.NewFloat(value.Float8, share), nil
	case plan.OverNtile:
		return p.ntile(call, i)
	case plan.OverLag, plan.OverLead:
		return p.shifted(call, i), nil
	}
	return p.framed(call, i)
}

// ntile deals rows into buckets, one after another, each filled to its size.
func (p *partition) ntile(call, i int) (value.Datum, *value.Error) {
	c, valid := p.n.Calls[call], p.positions(call) // the first says how many buckets there are
	if len(valid) == 0 || i < valid[0] {
		if p.rows[i][c.Args[0]].IsNull() {
			return value.Datum{}, nil
		}
		return value.Datum{}, value.Errorf("22014", "argument of ntile must be greater than zero")
	}
	total, buckets := int64(len(p.rows)), p.rows[valid[0]][c.Args[0]].I
	at, size, larger := int64(i-valid[0]), total/buckets, total%buckets
	if at < larger*(size+1) {
		return value.NewInt(c.Type.Kind, at/(size+1)+1), nil
	}
	return value.NewInt(c.Type.Kind, (at-larger)/size+1), nil
}

// shifted computes lag or lead.
func (p *partition) shifted(call, i int) value.Datum {
	c, by := p.n.Calls[call], value.NewInt8(1)
	if len(c.Args) > 1 {
		by = p.rows[i][c.Args[1]]
	}
	if by.IsNull() {
		return value.Datum{}
	}
	if c.Func == plan.OverLag {
		by.I = -by.I
	}
	all := p.positions(call)
	before, after := all[:countBelow(all, i)], all[countBelow(all, i+1):]
	switch {
	case by.I == 0:
		return p.rows[i][c.Args[0]]
	case by.I > 0 && by.I <= int64(len(after)):
		return p.rows[after[by.I-1]][c.Args[0]]
	case by.I < 0 && by.I >= -int64(len(before)):
		return p.rows[before[len(before)+int(by.I)]][c.Args[0]]
	case len(c.Args) > 2:
		return p.rows[i][c.Args[2]]
	}
	return value.Datum{}
}

// away returns the distance from row i to row k, in the rows that a call does not ignore.
func (p *partition) away(call, i, k int) int {
	all := p.positions(call)
	if k < i {
		return countBelow(all, k) - countBelow(all, i)
	}
	return countBelow(all, k+1) - countBelow(all, i+1)
}

// framed computes a function over its frame.
func (p *partition) framed(call, i int) (value.Datum, *value.Error) {
	c := p.n.Calls[call]
	if negativeOffset(c.Frame.Start) || negativeOffset(c.Frame.End) {
		return value.Datum{}, value.Errorf("22013", "frame offset must not be negative")
	}
	if f := c.Call.Func.Def(); c.Func == plan.OverAggregate && f.Forecast &&
		f.Family == aggregates.Ordered {
		return p.series(c, i)
	}
	all := p.positions(call)
	lo, hi := p.bounds(c.Frame, i)
	frame := all[countBelow(all, lo):countBelow(all, hi)]
	if c.Frame.Exclude != plan.ExcludeNone {
		frame = slices.DeleteFunc(slices.Clone(frame), func(k int) bool {
			return !p.inFrame(c.Frame, i, k)
		})
	}
	at := int64(1)
	switch c.Func {
	case plan.OverAggregate:
		return p.aggregate(call, lo, frame)
	case plan.OverLast:
		at = int64(len(frame))
	case plan.OverNth:
		d := p.rows[i][c.Args[1]]
		if !d.IsNull() && d.I <= 0 {
			return d, value.Errorf("22016", "argument of nth_value must be greater than zero")
		}
		at = d.I
	}
	if at < 1 || at > int64(len(frame)) {
		return value.Datum{}, nil
	}
	return p.rows[frame[at-1]][c.Args[0]], nil
}
