package light

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// feedSource produces changefeeds by comparing verified states. Only the states of verified headers
// are compared, about one per second on a busy network, so a row that is inserted and deleted
// between two of them never appears.
type feedSource struct{ l *Light }

var _ subscribe.Source = feedSource{}

// pieceRows is the maximum number of rows in a subscribe.Chunk.
const pieceRows = 2048

// Open implements subscribe.Source.
func (c feedSource) Open(ctx context.Context, r subscribe.Request) (subscribe.Changefeed, error) {
	query, err := engine.NewLinear(r.Query)
	if why, ok := engine.IsUnsupported(err); ok {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "changes of this query cannot be followed: " + why,
			Hint: "Create a materialized view for the query, and subscribe to the view.",
		}
	}
	if err != nil {
		return nil, fmt.Errorf("compile the query of a feed: %w", err)
	}
	f := &diffFeed{l: c.l, r: r, query: query, def: r.Catalog.ByID(query.Relation())}
	if f.def == nil {
		return nil, &pgwire.Error{SQLState: "42P01", Message: "the relation does not exist"}
	}
	f.columns = subscribe.ColumnsOf(f.def, r.Query)
	visible, fields := plan.Visible(r.Query.Schema()), plan.Types(r.Query.Schema())
	for _, i := range visible {
		f.types = append(f.types, fields[i])
	}
	for _, k := range subscribe.KeyOf(r.Catalog, r.Query) {
		if at := slices.Index(visible, k); at >= 0 {
			f.key = append(f.key, at)
		}
	}
	return f, f.begin(ctx)
}

// diffFeed is the changefeed of one subscriber.
type diffFeed struct {
	l     *Light
	r     subscribe.Request
	query *engine.Linear
	def   *catalog.Relation
	types []value.Type
	key   []int // indexes of the key columns

	columns *subscribe.Columns // as of height at

	at   int64        // all changes up to this height have been computed
	rows *batch.Batch // the query's result at that height; nil for a stream
	root proof.Hash   // root of the relation's rows at that height, or zero if unknown
	meta *metadata
	last *state // of that height

	next  *batch.Batch // changes computed but not yet delivered
	ended error

	warner   subscribe.Warner
	warnings []*pgwire.Error // as of height at
}

// begin reads the query's result at the feed's starting height.
func (f *diffFeed) begin(ctx context.Context) error {
	s, err := f.l.At(ctx, f.r.After)
	if err != nil {
		return err
	}
	f.at, f.last = f.r.After, stateOf(s)
	if f.def.Log() && !f.r.Snapshot {
		return nil
	}
	rows, err := f.answer(ctx, stateOf(s))
	if err != nil {
		return err
	}
	if f.r.Snapshot {
		f.next = f.weighted(rows)
	}
	if !f.def.Log() {
		f.rows = rows
	}
	return nil
}

// Next implements subscribe.Changefeed.
func (f *diffFeed) Next(ctx context.Context) (*subscribe.Chunk, error) {
	if f.ended != nil {
		return nil, f.ended
	}
	if f.next == nil {
		if f.r.UpTo > 0 && f.at >= f.r.UpTo {
			return nil, io.EOF
		}
		if err := f.step(ctx); err != nil {
			if ctx.Err() == nil {
				f.ended = err
			}
			return nil, err
		}
	}
	n := min(pieceRows, f.next.Len)
	p := &subscribe.Chunk{Height: f.at, Rows: f.next.Slice(0, n), Complete: n == f.next.Len}
	if f.def.Kind == catalog.View {
		p.Columns = f.columns
	}
	p.Warnings = f.warner.Changed(f.warnings)
	if f.next = f.next.Slice(n, f.next.Len); p.Complete {
		f.next = nil
	}
	return p, nil
}

// nextState waits for the next verified state, and skips those in which a view is being refilled.
func (f *diffFeed) nextState(ctx context.Context) (*state, error) {
	for after := f.at; ; {
		head, err := f.l.Next(ctx, after)
		if err != nil {
			return nil, toSQLError(err)
		}
		if f.r.UpTo > 0 && head.State() > f.r.UpTo {
			if head, err = f.l.Follower.At(ctx, f.r.UpTo); err != nil {
				return nil, toSQLError(noNodeError(err))
			}
		}
		s, err := f.l.open(ctx, head)
		if err != nil {
			return nil, err
		}
		after = s.Height()
		if st, _ := s.Status(f.def.ID); !st.Filling() || after == f.r.UpTo {
			return s, nil
		}
	}
}

// step waits for the next verified state and computes the changes up to it.
func (f *diffFeed) step(ctx context.Context) error {
	s, err := f.nextState(ctx)
	if err != nil {
		return err
	}
	if err := f.checkRelation(s); err != nil {
		return err
	}
	if f.def.Log() {
		if err := f.checkRetained(ctx, s); err != nil {
			return err
		}
		s.above = f.at
	}
	rows, err := f.answer(ctx, s)
	if err != nil {
		return err
	}
	switch {
	case f.def.Corrected():
		gone, err := f.retracted(ctx, s)
		if err != nil {
			return err
		}
		f.next = f.weighted(rows, gone)
	case f.def.Log():
		f.next = f.weighted(rows)
	case rows == f.rows:
		f.next = &batch.Batch{}
	default:
		f.next, f.rows = f.weighted(f.rows.Negate(), rows), rows
	}
	f.at, f.last = s.Height(), s
	return nil
}

// checkRetained returns an error if rows were appended after f.at, and have expired by state s.
func (f *diffFeed) checkRetained(ctx context.Context, s *state) (err error) {
	stream := cmp.Or(f.def.Of, f.def.ID)
	existed := f.last.catalog.ByID(f.def.ID) != nil
	var was retention
	if existed {
		if was, err = s.l.retentionAt(ctx, f.last.at, stream); err != nil {
			return err
		}
	}
	is, err := s.l.retentionAt(ctx, s.at, stream)
	if err != nil {
		return err
	}
	_, before, _ := was.from()
	_, first, some := is.from()
	if !some {
		first, err = s.logEnd(ctx, f.def.ID)
	}
	if err != nil || first == before {
		return err
	}
	delivered := int64(0)
	if existed {
		delivered, err = f.last.logEnd(ctx, f.def.ID)
	}
	if err == nil && first > delivered {
		return &pgwire.Error{
			SQLState: "55000", Hint: "Start with a snapshot.",
			Message: fmt.Sprintf("rows above height %d have expired before they were delivered", f.at),
		}
	}
	return err
}

// retracted returns, with negative weights, the query's output for stream rows that were delivered
// up to height f.at and have since been retracted by a correction.
func (f *diffFeed) retracted(ctx context.Context, s *state) (*batch.Batch, error) {
	stream := s.catalog.ByID(f.def.ID)
	scan := bind.ScanOf(s.catalog.CorrectionsOf(stream))
	column := func(c int) expr.Expr { return bind.ColumnAt(c, scan.Fields[c].Type) }
	at := expr.Const{D: value.NewInt8(f.at), T: bind.Int8Type}
	p := &plan.Project{Input: bind.Filtered(scan, []expr.Expr{
		bind.Compare(">", column(catalog.CorrectedHeight), at),
		bind.Compare("<=", column(catalog.HiddenHeight), at),
		bind.Test("is_false", column(catalog.CorrectedErased)),
	})}
	for _, c := range stream.RetractedColumns(stream.Version)[:len(stream.RowSpace())] {
		p.Exprs, p.Names = append(p.Exprs, column(c)), append(p.Names, scan.Fields[c].Name)
	}
	env, err := s.env(ctx, p)
	if err != nil {
		return nil, err
	}
	a, err := s.answer(p, env, func(int64) error { return context.Cause(ctx) })
	if err != nil || a.Len() == 0 {
		return batch.Concat(f.types), session.ClientError(err)
	}
	rows, err := f.query.Step(stream, a.Batch(0, a.Len()), *env)
	if err != nil || rows.Len == 0 {
		return batch.Concat(f.types), session.ClientError(err)
	}
	return rows.Negate(), nil
}

// checkRelation returns an error if the feed cannot continue in s, and otherwise updates its
// columns.
func (f *diffFeed) checkRelation(s *state) error {
	now := s.catalog.ByID(f.def.ID)
	if now == nil {
		return &pgwire.Error{SQLState: "42P01", Message: fmt.Sprintf(
			"relation %q was dropped by height %d", f.def.Name, s.Height())}
	}
	columns, err := f.columns.Next(now, fmt.Sprint("by height ", s.Height()))
	if err == nil {
		f.columns = columns
	}
	return err
}

// current returns the query with a scan of the view's current definition, whose columns may have
// moved.
func (f *diffFeed) current() plan.Node {
	if f.def.Kind != catalog.View {
		return f.r.Query
	}
	return plan.Transform(f.r.Query, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok {
			return n
		}
		moved := *s
		moved.Version, moved.Columns = f.columns.Now.Version, nil
		for _, i := range s.Columns {
			moved.Columns = append(moved.Columns, f.columns.At[i])
		}
		return &moved
	})
}

// answer evaluates the query in state s. If the relation has not changed, it returns the previous
// batch itself.
func (f *diffFeed) answer(ctx context.Context, s *state) (*batch.Batch, error) {
	if rej := s.checkLive(ctx, f.r.Query); rej != nil {
		return nil, cmp.Or(context.Cause(ctx), session.ClientError(rej))
	}
	named := []uint32{f.def.ID} // a view below it can be replaced while the feed goes on
	plan.Walk(f.r.Query, func(n plan.Node) {
		if scan, ok := n.(*plan.Scan); ok {
			for _, view := range scan.Through {
				named = append(named, view.ID)
			}
		}
	})
	if err := s.checkRules(ctx, named, "", f.r.Query); err != nil { // it has only one scan
		return nil, err
	}
	f.warnings = s.failedRows(f.r.Query)
	query := f.current()
	env, err := s.env(ctx, query)
	if err != nil {
		return nil, err
	}
	if !f.def.Log() {
		root, ok := f.l.roots.get(s.Height(), units.RowsOf(s.catalog.ByID(f.def.ID)))
		if ok && f.rows != nil && root == f.root && s.metadata == f.meta {
			return f.rows, nil
		}
		f.root, f.meta = root, s.metadata
	}
	a, err := s.answer(query, env, func(int64) error { return context.Cause(ctx) })
	if err != nil {
		return nil, session.ClientError(err)
	}
	return a.Batch(0, a.Len()), nil
}

// weighted sums batches into a delta in which every row has weight 1 or -1, repeating rows as
// necessary. The rows are sorted by key, with retractions before insertions. A stream's rows are
// neither consolidated nor sorted.
func (f *diffFeed) weighted(batches ...*batch.Batch) *batch.Batch {
	sum := batch.Concat(f.types, batches...)
	if !f.def.Log() {
		sum = sum.Consolidate()
	}
	var order []int32
	for i := range sum.Len {
		for range max(sum.Weight(i), -sum.Weight(i)) {
			order = append(order, int32(i))
		}
	}
	if !f.def.Log() {
		slices.SortStableFunc(order, func(a, b int32) int { return f.compare(sum, int(a), int(b)) })
	}
	weights := make([]int64, len(order))
	for i, at := range order {
		if weights[i] = 1; sum.Weight(int(at)) < 0 {
			weights[i] = -1
		}
	}
	out := sum.Select(order)
	out.Weights, out.Ord, out.AppendOnly = weights, nil, false
	return out
}

func (f *diffFeed) compare(rows *batch.Batch, a, b int) int {
	for _, k := range f.key {
		col := rows.Cols[k]
		if c := value.CompareNulls(col.Datum(a), col.Datum(b), false); c != 0 {
			return c
		}
	}
	return int(rows.Weight(a) - rows.Weight(b))
}

// Close implements subscribe.Changefeed.
func (f *diffFeed) Close() { f.rows, f.next, f.ended = nil, nil, io.EOF }
