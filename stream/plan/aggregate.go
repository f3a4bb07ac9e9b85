package plan

import (
	"errors"
	"math"
	"slices"
	"strings"

	"weir/internal/canon"
	"weir/stream/expr"
	"weir/stream/fn/aggregates"
	"weir/stream/value"
)

// AggCall is one aggregate over input columns.
type AggCall struct {
	Func     AggFunc
	Arg      int // input column; -1 for count(*)
	Extra    int // second argument, -1: none
	Distinct bool
	Filter   int // boolean input column of FILTER (WHERE ...); -1: none
	// OrderBy is ORDER BY inside the call (and WITHIN GROUP), over input columns. Ties, and calls
	// without it, go by the canonical encoding of the arguments, ascending.
	OrderBy []SortKey
	Type    value.Type
	// Wide is set if a numeric result is exact. Otherwise it is rounded to 38 digits, as in protocol
	// versions 1 to 3, unless an input is wide.
	Wide bool
}

// Call returns a call without modifiers over a column (-1 for count(*)).
func Call(f AggFunc, arg int, t value.Type) AggCall {
	return AggCall{Func: f, Arg: arg, Extra: -1, Filter: -1, Type: t}
}

// Columns calls visit for every input column that the call reads.
func (c AggCall) Columns(visit func(col int)) {
	for _, col := range [...]int{c.Arg, c.Extra, c.Filter} {
		if col >= 0 {
			visit(col)
		}
	}
	for _, k := range c.OrderBy {
		visit(k.Col)
	}
}

// Moved returns the call over columns that lie elsewhere.
func (c AggCall) Moved(to func(col int) int) AggCall {
	for _, p := range []*int{&c.Arg, &c.Extra, &c.Filter} {
		if *p >= 0 {
			*p = to(*p)
		}
	}
	c.OrderBy = movedKeys(c.OrderBy, to)
	return c
}

func movedKeys(keys []SortKey, to func(col int) int) []SortKey {
	if keys == nil {
		return nil
	}
	out := make([]SortKey, len(keys))
	for i, k := range keys {
		k.Col = to(k.Col)
		out[i] = k
	}
	return out
}

// Aggregate groups by input columns and computes aggregates. Output: the group columns in
// GroupBy order, then one column per call. Without group columns there is always one row.
type Aggregate struct {
	Input   Node
	GroupBy []int
	Calls   []AggCall
	Names   []string // of all outputs
	// Partial lets the changes below the watermark form groups of their own, instead of changing those
	// that may have been freed. The operators above must get the same open results from the parts of a
	// group as from the whole, and the changes must be insertions; see LateInput.Lasting.
	Partial bool
}

// Schema implements Node.
func (n *Aggregate) Schema() []Field {
	in := n.Input.Schema()
	out := make([]Field, 0, len(n.Names))
	for i, g := range n.GroupBy {
		out = append(out, Field{Name: n.Names[i], Type: in[g].Type})
	}
	for i, c := range n.Calls {
		out = append(out, Field{Name: n.Names[len(n.GroupBy)+i], Type: c.Type})
	}
	return out
}

// Children implements Node.
func (n *Aggregate) Children() []Node { return []Node{n.Input} }

// With implements Node.
func (n *Aggregate) With(in []Node) Node {
	c := *n
	c.Input = in[0]
	return &c
}

// Scalars implements Node.
func (n *Aggregate) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Aggregate) WithScalars([]expr.Expr) Node { return n }

// props: a group can change as long as its rows can, so a group column is frozen where the input
// column is. Without group columns there is one row, keyed by itself.
func (n *Aggregate) props(inputs []Props) Props {
	in := inputs[0]
	p := Props{Frozen: make([]bool, len(n.GroupBy)+len(n.Calls))}
	for i, g := range n.GroupBy {
		p.Frozen[i] = in.Frozen[g]
		p.Key = append(p.Key, i)
	}
	for i, c := range n.Calls { // queries read the representative in place of its column
		if c.Func == aggregates.Representative && c.Filter < 0 {
			if g := slices.Index(n.GroupBy, c.Arg); g >= 0 {
				p.Key[g] = len(n.GroupBy) + i
			}
		}
	}
	if len(n.Calls) == 0 { // DISTINCT over an append-only input only ever adds rows
		p.AppendOnly = in.AppendOnly
	}
	return p
}

func (n *Aggregate) check() error {
	in := n.Input.Schema()
	if len(n.Names) != len(n.GroupBy)+len(n.Calls) {
		return errors.New("names and outputs differ in number")
	}
	if err := allInRange(n.GroupBy, len(in)); err != nil {
		return err
	}
	for _, c := range n.Calls {
		if err := c.check(in); err != nil {
			return err
		}
	}
	return nil
}

func (c AggCall) check(in []Field) error {
	f := c.Func.Def()
	if f == nil || (c.Func == CountStar) != (c.Arg == -1) || f.Two() != (c.Extra != -1) {
		return errors.New("malformed aggregate call")
	}
	fault := error(nil)
	c.Columns(func(col int) {
		if err := inRange(col, len(in)); err != nil {
			fault = err
		}
	})
	if fault != nil {
		return fault
	}
	if c.Arg < -1 || c.Extra < -1 || c.Filter < -1 {
		return errors.New("negative column")
	}
	if c.Filter >= 0 && in[c.Filter].Type.Kind != value.Bool {
		return errors.New("filter of an aggregate is not boolean")
	}
	return c.checkOrder(in)
}

// checkOrder judges ORDER BY: functions of WITHIN GROUP order by their argument alone, DISTINCT
// ones by arguments, since nothing says which of several equal ones would stand for all. An
// argument that may hold enums can be ordered by its rank instead, which depends on it alone.
func (c AggCall) checkOrder(in []Field) error {
	within := c.Func.Def().WithinGroup
	if within && len(c.OrderBy) > 1 {
		return errors.New("WITHIN GROUP with several keys")
	}
	for _, k := range c.OrderBy {
		if within && k.Col != c.Arg {
			return errors.New("WITHIN GROUP orders by another column than the argument")
		}
		if c.Distinct && k.Col != c.Arg && k.Col != c.Extra && !c.takesRanked(in) {
			return errors.New("DISTINCT aggregate orders by a non-argument")
		}
	}
	return nil
}

func (c AggCall) takesRanked(in []Field) bool {
	ranked := func(col int) bool {
		return col >= 0 && (HasRank(in[col].Type) || HasArray(in[col].Type))
	}
	return ranked(c.Arg) || ranked(c.Extra)
}

func (n *Aggregate) describe() string {
	in := n.Input.Schema()
	calls := make([]string, len(n.Calls))
	for i, c := range n.Calls {
		calls[i] = c.describe(in)
		if name := n.Names[len(n.GroupBy)+i]; name != calls[i] {
			calls[i] += " AS " + name
		}
	}
	text := "Aggregate"
	if len(n.GroupBy) > 0 {
		text += " by [" + strings.Join(pick(in, n.GroupBy), ", ") + "]"
	}
	if len(calls) > 0 {
		text += " [" + strings.Join(calls, ", ") + "]"
	}
	if n.Partial {
		text += ", late rows in partial groups"
	}
	return text
}

func (c AggCall) describe(in []Field) string {
	arg := "*"
	if c.Arg >= 0 {
		arg = in[c.Arg].Name
	}
	if c.Distinct {
		arg = "DISTINCT " + arg
	}
	if c.Extra >= 0 {
		arg += ", " + in[c.Extra].Name
	}
	if len(c.OrderBy) > 0 {
		arg += " ORDER BY " + sortKeys(in, c.OrderBy)
	}
	text := c.Func.String() + "(" + arg + ")"
	if c.Filter >= 0 {
		text += " FILTER (" + in[c.Filter].Name + ")"
	}
	return text
}

func (n *Aggregate) encode(b []byte) []byte {
	tag := byte(tagAggregate)
	if n.Partial {
		tag = tagPartial
	}
	b = appendInts(append(b, tag), n.GroupBy)
	b = canon.AppendUvarint(b, uint64(len(n.Calls)))
	for _, c := range n.Calls {
		b = appendCall(b, c)
	}
	return appendStrings(b, n.Names)
}

// wideFlag marks AggCall.Wide in the byte of Distinct, and Bound.Wide in that of its kind.
const wideFlag = 0x80

// appendCall appends a call to a plan, whose first byte says by which codec.
func appendCall(b []byte, c AggCall) []byte {
	if b[0] == CodecVersion {
		b = append(b, byte(c.Func))
		b = appendPlus1(b, int64(c.Arg))
		b = appendPlus1(b, int64(c.Extra))
	} else {
		b = canon.AppendUvarint(b, uint64(c.Func))
		b = appendInts(b, c.args())
	}
	if b = canon.AppendBool(b, c.Distinct); c.Wide {
		b[len(b)-1] |= wideFlag
	}
	b = appendPlus1(b, int64(c.Filter))
	b = appendSortKeys(b, c.OrderBy)
	return appendType(b, c.Type)
}

// args are the columns of the arguments.
func (c AggCall) args() []int {
	switch {
	case c.Arg < 0:
		return nil
	case c.Extra < 0:
		return []int{c.Arg}
	}
	return []int{c.Arg, c.Extra}
}

func (r *reader) call() AggCall {
	c := AggCall{Arg: -1, Extra: -1}
	if r.codec == CodecVersion {
		c.Func, c.Arg, c.Extra = AggFunc(r.Byte()), r.col()-1, r.col()-1
	} else {
		c.Func = AggFunc(r.Int(math.MaxUint8))
		switch args := r.ints(); len(args) {
		case 2:
			c.Extra = args[1]
			fallthrough
		case 1:
			c.Arg = args[0]
		case 0:
		default:
			r.Fail(canon.ErrValue)
		}
	}
	flags := r.Byte()
	if c.Distinct, c.Wide = flags&1 != 0, flags&wideFlag != 0; flags&^wideFlag > 1 {
		r.Fail(canon.ErrValue)
	}
	c.Filter = r.col() - 1
	c.OrderBy = r.sortKeys()
	c.Type = r.typ()
	return c
}

func (r *reader) partialAggregate(depth int) Node {
	n := r.aggregate(depth).(*Aggregate)
	n.Partial = true
	return n
}

func (r *reader) aggregate(depth int) Node {
	n := &Aggregate{GroupBy: r.ints()}
	for range r.Count() {
		n.Calls = append(n.Calls, r.call())
	}
	n.Names = r.strings()
	n.Input = r.node(depth + 1)
	return n
}
