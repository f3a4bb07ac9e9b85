package plan

import (
	"errors"
	"slices"
	"strings"

	"weir/internal/canon"
	"weir/stream/expr"
)

// Session is the SESSION window table function: it appends window_start and window_end to every
// row. Rows of a partition belong to one session while each follows the one before by less than
// the gap; a session goes from its first time to its last plus the gap. A NULL time drops a row,
// one whose session would end after the last timestamp is an error (22008).
//
// Late, if set, has the late rows of the append-only input, with the two extra columns described in
// Admit. They are taken in the order of their offsets. A row is admitted if the session that
// contains its time ends after the watermark that it missed. If no session contains it, its time
// plus the gap counts as that end. A new session can therefore start up to a gap below the
// watermark, and the marks of window_start and of the time column allow for that.
//
// With AtFrontier, the late changes come with the input instead, and sessions close at the Frontier
// above. A change is applied if its row is in an open session or forms one, and touches no closed
// session. Outside the open sessions, the row must be less than a gap before the start of the
// oldest one of any partition, and at most MaxSessionReach gaps below the frontier.
//
// With FullReach too, only the second limit applies, so the marks of window_start and of the time
// column lag by that much. A row beyond it that would extend an open session is an error (54000).
// Without it, rows may miss open sessions, as those may that are later than allowed_lateness.
//
// With Inclusive, rows that are exactly SQL's gap apart share a session. GapMicros is then a
// microsecond more than that gap, so that all of the above holds, and the column window_end and its
// watermark are a microsecond before the end.
type Session struct {
	Input, Late Node
	PartitionBy []int
	TimeCol     int
	GapMicros   int64
	AtFrontier  bool
	FullReach   bool
	Inclusive   bool
}

// EndOffset returns by how many microseconds window_end precedes the end of its session.
func (n *Session) EndOffset() int64 {
	if n.Inclusive {
		return 1
	}
	return 0
}

// EndOffset returns the greatest EndOffset of the sessions that close at the frontier.
func (n *Frontier) EndOffset() (offset int64) {
	Walk(n.Input, func(n Node) {
		if s, ok := n.(*Session); ok && s.AtFrontier {
			offset = max(offset, s.EndOffset())
		}
	})
	return offset
}

// Schema implements Node.
func (n *Session) Schema() []Field { return withWindow(n.Input.Schema(), n.TimeCol) }

// Children implements Node.
func (n *Session) Children() []Node {
	if n.Late != nil {
		return []Node{n.Input, n.Late}
	}
	return []Node{n.Input}
}

// With implements Node.
func (n *Session) With(in []Node) Node {
	c := *n
	if c.Input = in[0]; n.Late != nil {
		c.Late = in[1]
	}
	return &c
}

// Scalars implements Node.
func (n *Session) Scalars() []expr.Expr { return nil }

// WithScalars implements Node.
func (n *Session) WithScalars([]expr.Expr) Node { return n }

// props: rows grow and join sessions, so nothing is append-only. With watermark W of the time
// column, a session whose end is at or below W changes no more: any row to come is a gap or more
// after its last. So the mark of window_end is W plus a microsecond. The mark of window_start and
// of the time column is the least start of a session that is open, W when none is: rows before it
// are in closed sessions. A partition is frozen where its rows are.
func (n *Session) props(inputs []Props) Props {
	in := inputs[0]
	frozen := in.Frozen[n.TimeCol]
	p := Props{Key: in.Key, Frozen: make([]bool, len(in.Frozen), len(in.Frozen)+2)}
	p.Frozen[n.TimeCol] = frozen
	for _, c := range n.PartitionBy {
		p.Frozen[c] = in.Frozen[c] && (!n.AtFrontier || c == n.TimeCol)
	}
	p.Frozen = append(slices.Clone(p.Frozen), frozen, frozen)
	return p
}

func (n *Session) check() error {
	if n.GapMicros <= n.EndOffset() {
		return errors.New("gap of a session is not positive")
	}
	in := n.Input.Schema()
	if err := allInRange(n.PartitionBy, len(in)); err != nil {
		return err
	}
	if n.Late != nil {
		if err := checkLateRows(n.Input, n.Late); err != nil {
			return err
		}
	}
	return timeColumn(in, n.TimeCol)
}

func (n *Session) describe() string {
	in := n.Input.Schema()
	text := "Session(" + in[n.TimeCol].Name + ", gap " + seconds(n.GapMicros-n.EndOffset())
	if !n.Inclusive {
		text += " exclusive"
	}
	text += ")"
	if len(n.PartitionBy) > 0 {
		text += " by [" + strings.Join(pick(in, n.PartitionBy), ", ") + "]"
	}
	if n.Late != nil {
		text += ", with late rows"
	} else if n.AtFrontier {
		text += ", closing at the frontier"
	}
	if n.FullReach {
		text += ", with full reach"
	}
	return text
}

func (n *Session) encode(b []byte) []byte {
	tag := byte(tagSession)
	switch {
	case n.Late != nil:
		tag = tagLateSession
	case n.AtFrontier && n.FullReach:
		tag = tagFullReach
	case n.AtFrontier:
		tag = tagFrontierSession
	}
	if n.Inclusive {
		b = append(b, tagInclusive)
	}
	b = appendInts(append(b, tag), n.PartitionBy)
	b = canon.AppendUvarint(b, uint64(n.TimeCol))
	return canon.AppendUvarint(b, uint64(n.GapMicros))
}

func (r *reader) session(depth int) Node {
	n := &Session{PartitionBy: r.ints(), TimeCol: r.col(), GapMicros: r.int64()}
	n.Input = r.node(depth + 1)
	return n
}

func (r *reader) inclusiveSession(depth int) Node {
	read := r.session
	switch r.Byte() {
	case tagLateSession:
		read = r.lateSession
	case tagFrontierSession:
		read = r.frontierSession
	case tagFullReach:
		read = r.fullReachSession
	} // any other tag than tagSession is refused, since it is not what Encode writes
	n := read(depth).(*Session)
	n.Inclusive = true
	return n
}

func (r *reader) frontierSession(depth int) Node {
	n := r.session(depth).(*Session)
	n.AtFrontier = true
	return n
}

func (r *reader) fullReachSession(depth int) Node {
	n := r.frontierSession(depth).(*Session)
	n.FullReach = true
	return n
}

func (r *reader) lateSession(depth int) Node {
	n := r.session(depth).(*Session)
	n.Late = r.node(depth + 1)
	return n
}
