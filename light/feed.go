package light

import (
	"context"
	"fmt"
	"io"
	"slices"

	"weir/app/entries"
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
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// changes gives the changes of relations as the difference of verified states. They are those
// between two headers that were followed: on a busy network one a second, so that a row which came
// and went in between is in neither.
type changes struct{ l *Light }

var _ subscribe.Source = changes{}

// pieceRows is how many rows a piece has at most.
const pieceRows = 2048

// Open implements subscribe.Source.
func (c changes) Open(ctx context.Context, r subscribe.Request) (subscribe.Feed, error) {
	query, err := engine.NewLinear(r.Query)
	if why, ok := engine.IsUnsupported(err); ok {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "changes of this query cannot be followed: " + why,
			Hint: "Make it a materialized view, and follow that.",
		}
	}
	if err != nil {
		return nil, fmt.Errorf("compile the query of a feed: %w", err)
	}
	f := &changesOf{l: c.l, r: r, query: query, def: r.Catalog.ByID(query.Relation())}
	if f.def == nil {
		return nil, &pgwire.Error{SQLState: "42P01", Message: "the relation does not exist"}
	}
	shown, fields := plan.Visible(r.Query.Schema()), plan.Types(r.Query.Schema())
	for _, i := range shown {
		f.types = append(f.types, fields[i])
	}
	for _, k := range plan.Derive(r.Query).Key {
		if at := slices.Index(shown, k); at >= 0 {
			f.key = append(f.key, at)
		}
	}
	return f, f.begin(ctx)
}

// changesOf is a reader's place.
type changesOf struct {
	l     *Light
	r     subscribe.Request
	query *engine.Linear
	def   *catalog.Relation
	types []value.Type
	key   []int // columns

	at   int64        // all up to this height has been found
	rows *batch.Batch // the answer as of it; a stream needs none
	root proof.Hash   // of the relation's rows then, zero if that is not known
	of   *known

	next  *batch.Batch // found, and not given yet
	ended error

	warner   subscribe.Warner
	warnings []*pgwire.Error // as of at
}

// begin reads the rows with which the feed begins.
func (f *changesOf) begin(ctx context.Context) error {
	s, err := f.l.At(ctx, f.r.After)
	if err != nil {
		return err
	}
	f.at = f.r.After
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

// Next implements subscribe.Feed.
func (f *changesOf) Next(ctx context.Context) (*subscribe.Piece, error) {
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
	some := min(pieceRows, f.next.Len)
	p := &subscribe.Piece{Height: f.at, Rows: f.next.Slice(0, some), Whole: some == f.next.Len}
	p.Warnings = f.warner.Changed(f.warnings)
	if f.next = f.next.Slice(some, f.next.Len); p.Whole {
		f.next = nil
	}
	return p, nil
}

// step waits for the next verified state, and finds what has changed.
func (f *changesOf) step(ctx context.Context) error {
	head, err := f.l.Next(ctx, f.at)
	if err != nil {
		return refused(err)
	}
	if f.r.UpTo > 0 && head.State() > f.r.UpTo {
		if head, err = f.l.Follower.At(ctx, f.r.UpTo); err != nil {
			return refused(nobody(err))
		}
	}
	s, err := f.l.open(ctx, head)
	if err != nil {
		return err
	}
	if err := f.goesOn(s); err != nil {
		return err
	}
	if f.def.Log() {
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
	f.at = s.Height()
	return nil
}

// retracted returns, with negative weights, what the query had made of rows up to the reader's
// place that have been retracted since.
func (f *changesOf) retracted(ctx context.Context, s *state) (*batch.Batch, error) {
	stream := s.catalog.ByID(f.def.ID)
	scan := scope.ScanOf(s.catalog.CorrectionsOf(stream))
	column := func(c int) expr.Expr { return scope.ColumnAt(c, scan.Fields[c].Type) }
	at := expr.Const{D: value.NewInt8(f.at), T: scope.Int8Type}
	p := &plan.Project{Input: scope.Filtered(scan, []expr.Expr{
		scope.Compare(">", column(catalog.CorrectedHeight), at),
		scope.Compare("<=", column(catalog.HiddenHeight), at),
		scope.Test("is_false", column(catalog.CorrectedErased)),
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
		return batch.Concat(f.types), session.Refusal(err)
	}
	rows, err := f.query.Step(stream, a.Batch(0, a.Len()), *env)
	if err != nil || rows.Len == 0 {
		return batch.Concat(f.types), session.Refusal(err)
	}
	return rows.Negate(), nil
}

// goesOn refuses to go on behind the end of a relation.
func (f *changesOf) goesOn(s *state) error {
	now := s.catalog.ByID(f.def.ID)
	if now == nil {
		return &pgwire.Error{SQLState: "42P01", Message: fmt.Sprintf(
			"relation %q was dropped by height %d", f.def.Name, s.Height())}
	}
	if now.Kind == catalog.View && now.SQL != f.def.SQL {
		return &pgwire.Error{
			SQLState: "55000", Message: fmt.Sprintf(
				"materialized view %q was replaced by height %d", f.def.Name, s.Height()),
			Hint: "Begin again with a snapshot: it may have other columns.",
		}
	}
	return nil
}

// answer is that of the query in a state: the same batch as before if its relation has not changed.
func (f *changesOf) answer(ctx context.Context, s *state) (*batch.Batch, error) {
	if rej := entries.NotLive(f.r.Query, s.catalog, s.Status); rej != nil {
		return nil, session.Refusal(rej)
	}
	f.warnings = s.failedRows(f.r.Query)
	env, err := s.env(ctx, f.r.Query)
	if err != nil {
		return nil, err
	}
	if !f.def.Log() {
		root, ok := f.l.roots.get(s.Height(), units.RowsOf(s.catalog.ByID(f.def.ID)))
		if ok && f.rows != nil && root == f.root && s.known == f.of {
			return f.rows, nil
		}
		f.root, f.of = root, s.known
	}
	a, err := s.answer(f.r.Query, env, func(int64) error { return context.Cause(ctx) })
	if err != nil {
		return nil, session.Refusal(err)
	}
	return a.Batch(0, a.Len()), nil
}

// weighted is the sum of some answers, each row as often as it counts, in the order of the key: the
// old row before the new one. Rows of streams stay as they are.
func (f *changesOf) weighted(of ...*batch.Batch) *batch.Batch {
	sum := batch.Concat(f.types, of...)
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

func (f *changesOf) compare(rows *batch.Batch, a, b int) int {
	for _, k := range f.key {
		col := rows.Cols[k]
		if c := value.CompareNulls(col.Datum(a), col.Datum(b), false); c != 0 {
			return c
		}
	}
	return int(rows.Weight(a) - rows.Weight(b))
}

// Close implements subscribe.Feed.
func (f *changesOf) Close() { f.rows, f.next, f.ended = nil, nil, io.EOF }
