package windowfunc

import (
	"weir/stream/fn/windows"
	"weir/stream/operator"
	"weir/stream/operator/group"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/value"
)

// OverFunc is a window function.
type OverFunc = windows.ID

// The functions.
const (
	OverAggregate = windows.Aggregate
	OverRowNumber = windows.RowNumber
	OverRank      = windows.Rank
	OverDenseRank = windows.DenseRank
	OverCumeDist  = windows.CumeDist
	OverNtile     = windows.Ntile
	OverLag       = windows.Lag
	OverLead      = windows.Lead
	OverFirst     = windows.First
	OverLast      = windows.Last
)

// OverCall is one window function.
type OverCall struct {
	Func  OverFunc
	Args  []int      // input columns
	Agg   group.Call // of OverAggregate
	Frame plan.Frame // of aggregates, first_value, last_value, nth_value
	Name  string
	Type  value.Type
	// Shift is the offset of lag or lead where it is the same for every row (Shifts).
	Shift  int64
	Shifts bool
	// IgnoreNulls: rows whose first argument is NULL are passed over.
	IgnoreNulls bool
}

// OverSpec is what an Over does.
type OverSpec struct {
	Order
	// Late is set if rows can arrive below the mark of Timed. Their own results, and those of other
	// rows below the mark, are then undefined. KeepsRows is set if they can need any other row.
	Late, KeepsRows bool

	Calls []OverCall
	Freed bool // the first partition column carries a mark
	// Timed is the first ORDER BY column if it carries a mark that passes, since no function looks
	// ahead of its row; else -1.
	Timed int
}

// Over computes window functions.
//
//	delta ─► sorted by partition, order ─► per touched partition:
//
//	   needed before │ may change │ changed .. changed │ may change │ needed behind
//	   ──────────────┴────────────┴────────────────────┴────────────┴──────────────► order
//
//	a region around the change is read, the functions are computed over it without the delta and
//	with it, for the rows that may change, and the difference goes out
//
// How far the parts reach follows from the functions (see overreach.go): for frames and lags with
// bounds it is the neighbourhood, so that a row at the end of a partition costs one frame. Numbers
// (row_number, rank, dense_rank) and aggregates from the start of the partition to the current row
// are running: what they have counted stands beside each row, so they start with the row before
// the change, but all rows behind it are recomputed and rewritten. Everything else reads its whole
// partition.
//
// State 0: partition ++ order ++ row -> weight, and the running state if there is any. State 1,
// if the order is by a time with a mark and the functions look back a bounded way: time ++
// partition -> weight, for times whose rows may still be needed; it leads to the partitions of
// which rows can be freed.
type Over struct {
	op      int
	spec    OverSpec
	types   []value.Type
	running []group.Keeper // per call: its accumulator if it is running
	carries bool           // some call is running or counts rows
	faults  []*value.Error
	reach   overReach
	keep    overKeep
	reads   []int // columns that calls read
	rows    state.Runs
	times   state.Runs
}

// NewOver returns the operator; nil if an aggregate has no accumulator.
func NewOver(op int, s OverSpec) *Over {
	o := &Over{op: op, spec: s, types: append([]value.Type{}, s.Types...)}
	for i := range s.Calls {
		c := &s.Calls[i]
		if c.Func == OverAggregate && group.NewAccumulator(c.Agg, s.Types) == nil {
			return nil
		}
		o.types = append(o.types, c.Type)
		o.running = append(o.running, c.keeper(s.Types))
		o.carries = o.carries || o.running[i] != nil || c.numbers()
		var fault *value.Error
		if c.framed() {
			fault = checkFrame(&c.Frame)
		}
		o.faults = append(o.faults, fault)
	}
	o.reach = newOverReach(o)
	o.keep = newOverKeep(o)
	return o
}

// numbers reports whether the call counts the rows before its own.
func (c *OverCall) numbers() bool {
	return c.Func == OverRowNumber || c.Func == OverRank || c.Func == OverDenseRank
}

// framed reports whether the call sees a frame.
func (c *OverCall) framed() bool { return c.Func == OverAggregate || c.Func >= OverFirst }

// keeper returns an accumulator if the call is running: its frame goes from the start of the
// partition to the current row, and its state can be kept.
func (c *OverCall) keeper(in []value.Type) group.Keeper {
	f := c.Frame
	toCurrent := f.End.Kind == plan.CurrentRow && f.Exclude == plan.ExcludeNone
	if !c.framed() || f.Start.Kind != plan.UnboundedPreceding || !toCurrent && !c.endsBeforeRow() {
		return nil
	}
	if c.IgnoreNulls && (c.Func == OverFirst || c.Func == OverLast) {
		return &group.KnownFold{Arg: c.Args[0], Type: in[c.Args[0]], Last: c.Func == OverLast}
	}
	switch c.Func {
	case OverFirst:
		return &group.FirstFold{Arg: c.Args[0], Type: in[c.Args[0]]}
	case OverLast:
		return &group.LastFold{Arg: c.Args[0]}
	case OverAggregate:
		k, _ := group.NewAccumulator(c.Agg, in).(group.Keeper)
		return k
	}
	return nil
}

// endsBeforeRow reports whether the call is of a forecasting function and its frame ends with the
// previous row, as when a forecast is compared with the value that came. Such a call can be running
// too. For other functions that would change the stored state of existing views.
func (c *OverCall) endsBeforeRow() bool {
	f := &c.Frame
	if c.Func != OverAggregate || !c.Agg.Func.Def().Forecast || f.Mode != plan.FrameRows {
		return false
	}
	return f.End.Kind == plan.CurrentRow && f.Exclude == plan.ExcludeRow ||
		f.End.Kind == plan.Preceding && f.End.Offset.I == 1 && f.Exclude == plan.ExcludeNone
}

// Spec returns what the operator was made from.
func (o *Over) Spec() OverSpec { return o.spec }

// Name implements Operator.
func (o *Over) Name() string { return "over" }

// Types implements Operator.
func (o *Over) Types() []value.Type { return o.types }

// States implements Operator.
func (o *Over) States() []state.Operator {
	if o.keep.frees {
		return []state.Operator{&o.rows, &o.times}
	}
	return []state.Operator{&o.rows}
}

// Step implements Operator.
func (o *Over) Step(ctx *operator.Context, in []operator.Delta) operator.Delta {
	out := operator.Delta{Marks: orderMarks(&o.spec.Order, o.spec.Timed, len(o.types), in[0].Marks)}
	if b := in[0].Rows; b != nil {
		l := o.spec.lay(ctx, b, nil)
		o.rows.Version().Prefetch(len(l.order), l.key)
		w := newOverWalk(ctx, o, l)
		for i := 0; i < len(l.order); {
			j := l.partitionEnd(i)
			w.partition(i, j)
			i = j
		}
		o.rows.Apply(w.writes)
		ctx.Wrote(w.writes)
		if o.keep.frees {
			o.noteTimes(ctx, l)
		}
		out.Rows = operator.RowsOrNil(w.batch())
	}
	if o.spec.Freed {
		freePartitions(ctx, &o.rows, &o.spec.Order, in[0])
	}
	if o.keep.frees {
		o.free(ctx, in[0].Mark(o.spec.Timed))
	}
	return out
}
