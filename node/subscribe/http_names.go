package subscribe

import (
	"context"
	"fmt"
	"slices"

	"weir/client/api"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// renames tells the client of a changefeed on a named relation under which names it can resume.
type renames struct {
	node    session.Node
	columns *Columns
	shown   []int     // the changefeed's columns in columns.Bound
	last    api.Names // as of the last complete height
}

// newRenames returns nil if def is nil, as for the changefeed of a query.
func newRenames(node session.Node, q *session.Query, def *catalog.Relation) *renames {
	if def == nil {
		return nil
	}
	r := &renames{node: node}
	for _, f := range q.Columns {
		r.shown = append(r.shown, shownColumn(def, f.Name))
	}
	if slices.Contains(r.shown, -1) {
		return nil
	}
	r.columns = NewColumns(def, r.shown)
	r.last.Relation, r.last.Columns = sql.Written(q.State.Catalog(), def), r.columns.Names(r.shown)
	return r
}

// after returns the names as of a complete chunk if they have changed, and otherwise nil.
func (r *renames) after(ctx context.Context, p *Chunk) (*api.Names, error) {
	if r == nil || !p.Complete {
		return nil, nil
	}
	at, err := r.node.Newest(ctx, 0)
	if err != nil {
		return nil, err
	}
	cat, id := at.Catalog(), r.columns.Bound.ID
	if def := cat.ByID(id); def != nil && def.Version == r.columns.Now.Version &&
		sql.Written(cat, def) == r.last.Relation {
		return nil, nil
	}
	if at.Height() != p.Height {
		if at, err = r.node.At(ctx, p.Height); err != nil {
			return nil, err
		}
	}
	def := at.Catalog().ByID(id)
	switch {
	case def == nil:
		return nil, nil
	case p.Columns != nil && p.Columns.Now.ID == id:
		r.columns = p.Columns
	default:
		if r.columns, err = r.columns.Next(def, fmt.Sprint("by height ", p.Height)); err != nil {
			return nil, err
		}
	}
	now := api.Names{Relation: sql.Written(at.Catalog(), def), Columns: r.columns.Names(r.shown)}
	if now.Relation == r.last.Relation && slices.Equal(now.Columns, r.last.Columns) {
		return nil, nil
	}
	r.last = now
	return &now, nil
}
