package sink

import (
	"cmp"
	"context"
	"fmt"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
)

// Put writes the result of a query as of f.UpTo to an empty target, in a single commit. It is for
// queries that a changefeed does not support, such as joins.
func Put(ctx context.Context, c *client.Client, f changes.Feed, to Target, o Options) error {
	o.applyDefaults()
	now, err := c.Status(ctx)
	if err != nil {
		return err
	}
	at, err := to.Position(ctx)
	if err != nil {
		return err
	}
	if at.Height > 0 {
		return Permanent("the target already has rows as of block %d: use a new target", at.Height)
	}
	query := cmp.Or(f.Query, "SELECT * FROM "+f.Relation)
	answer, err := c.Query(ctx, fmt.Sprintf("%s\nAS OF HEIGHT %d", query, f.UpTo))
	if err != nil {
		return err
	}
	if err := to.Begin(ctx, o.retype(&api.Relation{Columns: columns(answer.Columns)})); err != nil {
		return err
	}
	e := &api.Changes{Height: answer.Height, Snapshot: true, Whole: true}
	for _, row := range answer.Rows {
		e.Changes = append(e.Changes, api.RowChange{Diff: 1, Row: row})
	}
	at.Of = origin(now, f)
	if p := at.advance(e); len(e.Changes) > 0 {
		if err := to.Write(ctx, p); err != nil {
			return err
		}
		o.Written(p)
	}
	if err := to.Commit(ctx, at); err != nil {
		return err
	}
	o.Committed(at, int64(len(e.Changes)))
	return nil
}
