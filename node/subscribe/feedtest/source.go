package feedtest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/batch"
	"weir/stream/plan"
	"weir/stream/value"
)

var _ subscribe.Source = (*Network)(nil)

// Open implements subscribe.Source.
func (n *Network) Open(_ context.Context, r subscribe.Request) (subscribe.Changefeed, error) {
	err := error(nil)
	plan.Walk(r.Query, func(p plan.Node) {
		switch p.(type) {
		case *plan.Scan, *plan.Project, *plan.Filter:
		default:
			err = &pgwire.Error{
				SQLState: "0A000", Message: "the query needs state of its own",
				Hint: "Make it a materialized view.",
			}
		}
	})
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.After < n.low {
		return nil, &pgwire.Error{
			SQLState: "55000", Hint: "Start with a snapshot.",
			Message: fmt.Sprintf("the changes above height %d are no longer kept", r.After),
		}
	}
	n.open++
	n.opened++
	f := &changefeed{n: n, r: r, at: r.After, types: plan.Types(r.Query.Schema()), reported: -1}
	if r.Snapshot {
		f.at--
	}
	return f, nil
}

// changefeed keeps only a position: a height, and the number of rows returned from the next.
type changefeed struct {
	n        *Network
	r        subscribe.Request
	at       int64 // last complete height
	returned int
	reported int64 // last height for which a chunk was returned
	types    []value.Type
}

// Close implements subscribe.Changefeed.
func (f *changefeed) Close() {
	f.n.mu.Lock()
	defer f.n.mu.Unlock()
	f.n.open--
}

// Next implements subscribe.Changefeed.
func (f *changefeed) Next(ctx context.Context) (*subscribe.Chunk, error) {
	for {
		if f.r.UpTo > 0 && f.at >= f.r.UpTo {
			return nil, io.EOF
		}
		now, err := f.n.reach(ctx, 0)
		if err != nil {
			return nil, err
		}
		if f.at >= now.height {
			if f.reported < f.at && f.at > f.r.After { // report progress over blocks without changes
				f.reported = f.at
				return &subscribe.Chunk{Height: f.at, Complete: true}, nil
			}
			if _, err := f.n.reach(ctx, f.at+1); err != nil {
				return nil, err
			}
			continue
		}
		rows, weights, err := f.changes(f.at + 1)
		if err != nil {
			return nil, err
		}
		first := f.r.Snapshot && f.at+1 == f.r.After
		if len(rows) == 0 && !first {
			f.at++
			continue
		}
		most := cmp.Or(f.n.ChunkRows, 3)
		end := min(f.returned+most, len(rows))
		p := &subscribe.Chunk{
			Height: f.at + 1, Complete: end == len(rows),
			Rows: batch.FromRows(f.types, rows[f.returned:end], weights[f.returned:end]),
		}
		if f.returned = end; p.Complete {
			f.at, f.returned = f.at+1, 0
			f.reported = f.at
		}
		return p, nil
	}
}

// changes returns the rows that the block at height deleted and inserted.
func (f *changefeed) changes(height int64) (rows [][]value.Datum, weights []int64, err error) {
	now, err := f.rows(height)
	if err != nil {
		return nil, nil, err
	}
	var before [][]value.Datum
	if !f.r.Snapshot || height != f.r.After {
		if before, err = f.rows(height - 1); err != nil {
			return nil, nil, err
		}
	}
	compare := func(a, b [][]value.Datum) [][]value.Datum { // multiset difference a - b
		b = slices.Clone(b)
		return slices.DeleteFunc(slices.Clone(a), func(row []value.Datum) bool {
			i := slices.IndexFunc(b, func(o []value.Datum) bool {
				return slices.EqualFunc(row, o, value.Equal)
			})
			if i >= 0 {
				b = slices.Delete(b, i, i+1)
			}
			return i >= 0
		})
	}
	gone := compare(before, now)
	rows = append(gone, compare(now, before)...)
	weights = slices.Repeat([]int64{-1}, len(gone))
	weights = append(weights, slices.Repeat([]int64{1}, len(rows)-len(gone))...)
	order := make([]int, len(rows))
	for i := range order {
		order[i] = i
	}
	key := plan.Derive(f.r.Query).Key
	slices.SortStableFunc(order, func(a, b int) int {
		// stable, so the old row of a key precedes the new one
		for _, k := range key {
			if c := value.CompareNulls(rows[a][k], rows[b][k], false); c != 0 {
				return c
			}
		}
		return 0
	})
	sorted, of := make([][]value.Datum, len(rows)), make([]int64, len(rows))
	for i, at := range order {
		sorted[i], of[i] = rows[at], weights[at]
	}
	return sorted, of, nil
}

// rows returns the result of the query as of height.
func (f *changefeed) rows(height int64) ([][]value.Datum, error) {
	s, err := f.n.At(context.Background(), height)
	if err != nil {
		return nil, err
	}
	for _, id := range plan.Inputs(f.r.Query) {
		if s.Catalog().ByID(id) == nil {
			return nil, &pgwire.Error{
				SQLState: "42P01", Message: fmt.Sprintf("the relation was dropped at height %d", height),
			}
		}
	}
	a, err := s.Query(f.r.Query, nil)
	if err != nil {
		return nil, err
	}
	return a.Rows().Rows, nil
}
