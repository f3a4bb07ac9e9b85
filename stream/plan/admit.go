package plan

import (
	"errors"
	"slices"

	"weir/internal/canon"
	"weir/stream/expr"
	"weir/stream/value"
)

// Admit outputs the on-time rows of a stream, plus those late rows whose window was still open when
// they arrived. It counts the other late rows as excluded. The decision depends only on what the
// stream's log records, so a view that is backfilled later admits the same rows.
//
// Late has the columns of OnTime, followed by the watermark of TimeCol that the row missed (NULL if
// it missed only other watermarks) and the row's offset. Let W be that watermark minus Micros. A
// late row is admitted if its time is at least the start of W's bucket, which is the smallest t
// with Bucket(t) >= Bucket(W). The output watermark is lowered in the same way, so no output row is
// below it. Its bucket is unchanged, so windows close at the same time as they otherwise would.
//
// If Earliest is set, windows overlap and a row can be late for only some of them. It is admitted
// if Bucket(time) >= Earliest(W). The output then has two more columns: the effective time, which
// is at least W and carries the watermark, and Bucket(time) if the effective time differs from the
// row's time.
type Admit struct {
	OnTime, Late Node
	TimeCol      int   // if -1, no late row is admitted and all watermarks pass through
	Micros       int64 // allowed lateness
	// Bucket and Earliest are non-decreasing functions of a single time column. Earliest returns the
	// start of the first window that contains the time. If Bucket is nil, each time is its own bucket.
	Bucket, Earliest expr.Expr
}

// Schema implements Node.
func (n *Admit) Schema() []Field {
	in := n.OnTime.Schema()
	if n.Earliest == nil {
		return in
	}
	return append(slices.Clip(in), Field{Name: "effective_time", Type: in[n.TimeCol].Type},
		Field{Name: "late_time", Type: n.Bucket.Type()})
}

// Children implements Node.
func (n *Admit) Children() []Node { return []Node{n.OnTime, n.Late} }

// With implements Node.
func (n *Admit) With(in []Node) Node {
	c := *n
	c.OnTime, c.Late = in[0], in[1]
	return &c
}

// Scalars implements Node. It omits Bucket and Earliest, which do not refer to the input columns.
func (n *Admit) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Admit) WithScalars([]expr.Expr) Node { return n }

// props derives the node's properties. The inputs are disjoint rows of the same log, so a key of
// one is also a key of their union.
func (n *Admit) props(in []Props) Props {
	p := Props{Key: in[0].Key, AppendOnly: in[0].AppendOnly && in[1].AppendOnly, Frozen: in[0].Frozen}
	if n.TimeCol < 0 {
		return p
	}
	p.Frozen = make([]bool, len(in[0].Frozen))
	if n.Earliest != nil {
		p.Frozen = append(p.Frozen, in[0].Frozen[n.TimeCol], false)
	} else {
		p.Frozen[n.TimeCol] = in[0].Frozen[n.TimeCol]
	}
	return p
}

// checkLateRows checks that late has the columns of onTime, a watermark and an offset.
func checkLateRows(onTime, late Node) error {
	in, types := Types(onTime.Schema()), Types(late.Schema())
	if len(types) != len(in)+2 || !slices.Equal(types[:len(in)], in) ||
		!timeKind(types[len(in)]) || types[len(in)+1].Kind != value.Int8 || len(Inputs(late)) == 0 {
		return errors.New("late rows do not match the rows that were on time")
	}
	return nil
}

// AdmitsLateRows reports whether a node decides which late rows its view includes.
func AdmitsLateRows(n Node) bool {
	switch n := n.(type) {
	case *Admit:
		return true
	case *Session:
		return n.Late != nil
	case *LateInput:
		return n.Late != nil
	}
	return false
}

func (n *Admit) check() error {
	if err := checkLateRows(n.OnTime, n.Late); err != nil {
		return err
	}
	in := n.OnTime.Schema()
	if n.Micros < 0 || n.Bucket == nil && n.Earliest != nil ||
		n.TimeCol < 0 && (n.Bucket != nil || n.Micros > 0) {
		return errors.New("lateness and windows contradict each other")
	}
	if n.TimeCol < 0 {
		return nil
	}
	if err := timeColumn(in, n.TimeCol); err != nil {
		return err
	}
	for _, e := range [...]expr.Expr{n.Bucket, n.Earliest} {
		if e == nil {
			continue
		}
		if !timeKind(e.Type()) {
			return errors.New("bucket is not a time")
		}
		if err := checkExpr(e, []value.Type{in[n.TimeCol].Type}); err != nil {
			return err
		}
	}
	return nil
}

func (n *Admit) describe() string {
	if n.TimeCol < 0 {
		return "Admit no late rows"
	}
	name := []string{n.OnTime.Schema()[n.TimeCol].Name}
	text := "Admit late rows by " + name[0]
	if n.Bucket != nil {
		text = "Admit late rows by " + expr.Print(n.Bucket, name)
	}
	if n.Earliest != nil {
		text += ", windows from " + expr.Print(n.Earliest, name)
	}
	if n.Micros > 0 {
		text += ", lateness " + seconds(n.Micros)
	}
	return text
}

func (n *Admit) encode(b []byte) []byte {
	b = appendPlus1(append(b, tagAdmit), int64(n.TimeCol))
	b = canon.AppendUvarint(b, uint64(n.Micros))
	for _, e := range [...]expr.Expr{n.Bucket, n.Earliest} {
		if b = canon.AppendBool(b, e != nil); e != nil {
			b = appendExpr(b, e)
		}
	}
	return b
}

func (r *reader) admit(depth int) Node {
	n := &Admit{TimeCol: r.col() - 1, Micros: r.int64()}
	for _, e := range [...]*expr.Expr{&n.Bucket, &n.Earliest} {
		if r.Bool() {
			*e = r.expr()
		}
	}
	n.OnTime = r.node(depth + 1)
	n.Late = r.node(depth + 1)
	return n
}
