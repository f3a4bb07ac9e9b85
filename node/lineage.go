package node

import (
	"context"
	"time"

	"weir/client/api"
	"weir/node/authn"
	"weir/node/evidence"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/memory"
	"weir/node/monitor"
	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/lineage"
	"weir/stream/plan"
	"weir/stream/value"
)

var _ httpapi.Tracer = (*backend)(nil)

// Why implements httpapi.Tracer.
func (b *backend) Why(ctx context.Context, ask api.Query, o api.WhyOptions) (
	_ *api.Lineage, err error,
) {
	defer b.count.recordQuery(monitor.HTTP, time.Now(), &err)
	text := ask.SQL
	params := ask.Params
	if o.Proof {
		if text, err = httpquery.Inline(ctx, b.sessions, text, params); err != nil {
			return nil, apiError(err)
		}
		params = nil
	}
	q, err := b.sessions.BindQuery(ctx, text, params...)
	if err != nil {
		return nil, apiError(err)
	}
	mayRead := func(p plan.Node) error { return authn.MayRead(ctx, q.State, p) }
	account := b.sessions.Queries.Start()
	defer account.CloseAfter(ctx)
	l, err := b.trace(ctx, q, text, o, mayRead, account)
	return l, apiError(err)
}

// explainRow is the commands.Trace of a node.
func (b *backend) explainRow(ctx context.Context, q *session.Query, text string) (
	*api.Lineage, error,
) {
	account := b.sessions.Queries.Start()
	defer account.Close()
	l, err := b.trace(ctx, q, text, api.WhyOptions{}, q.MayRead, account)
	return l, notKept(err)
}

// committed returns the snapshot below any writes of an open transaction, which views do not see.
func (s *state) committed() *state { return s }

func (b *backend) trace(
	ctx context.Context, q *session.Query, text string, o api.WhyOptions,
	mayRead func(plan.Node) error, account *memory.Account,
) (*api.Lineage, error) {
	if q.Draws {
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "lineage needs a query without volatile functions",
		}
	}
	at := q.State.(interface{ committed() *state }).committed()
	return b.prover.Why(ctx, &evidence.Why{
		WhyOptions: o, Snapshot: at.Snapshot, Select: q.Select, Text: text, Memory: account,
		MayRead: func(id uint32) error { return mayRead(&plan.Scan{Relation: id}) },
		Query: func(p plan.Node) ([][]value.Datum, error) {
			a, err := b.sessions.Queries.Answer(ctx, at, p)
			if err != nil {
				return nil, err
			}
			defer a.Free()
			if err := lineage.CheckCount(a.Len()); err != nil {
				return nil, err
			}
			all, err := a.AllRows()
			if err != nil {
				return nil, err
			}
			return all.Rows, nil
		},
	})
}
