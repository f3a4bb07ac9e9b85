package light

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/httpapi"
	"weir/node/httpquery"
	"weir/node/session"
	"weir/stream/plan"
	"weir/stream/sql"
)

var _ httpapi.Tracer = (*httpBackend)(nil)

// Why implements httpapi.Tracer.
func (d *httpBackend) Why(ctx context.Context, ask api.Query, o api.WhyOptions) (
	*api.Lineage, error,
) {
	q, err := d.Sessions.BindQuery(ctx, ask.SQL, ask.Params...)
	if err != nil {
		return nil, httpquery.Error(err)
	}
	l, err := d.trace(ctx, q, ask.SQL, o)
	return l, httpquery.Error(err)
}

// explainRow is the commands.Trace of a light node.
func (d *httpBackend) explainRow(ctx context.Context, q *session.Query, text string) (
	*api.Lineage, error,
) {
	return d.trace(ctx, q, sql.WithSettings(text, q.Settings), api.WhyOptions{})
}

// trace fetches the proof of a lineage from a node, and returns only what that proves.
func (d *httpBackend) trace(ctx context.Context, q *session.Query, text string, o api.WhyOptions) (
	*api.Lineage, error,
) {
	text, err := q.Inlined(text)
	if err != nil {
		return nil, err
	}
	asked := verdict.Question{SQL: text, Lineage: true, Complete: o.Complete}
	file, rep, err := d.proven(ctx, q, asked)
	if err != nil {
		return nil, err
	}
	if err := checkLineage(q, rep, file); err != nil {
		return nil, err
	}
	l := verdict.ProvenLineage(rep, q.Settings)
	l.Notices = append(l.Notices, verdict.UnprovenInputs(rep.Lineage)...)
	all := &plan.UnionAll{Inputs: []plan.Node{q.Plan}}
	for _, in := range rep.Lineage.Inputs {
		scan := &plan.Scan{Relation: in.Def.ID}
		if err := q.MayRead(scan); err != nil {
			return nil, err
		}
		all.Inputs = append(all.Inputs, scan)
	}
	missing, err := q.State.Notices(all)
	for _, n := range missing {
		l.Notices = append(l.Notices, strings.TrimSpace(n.Message+". "+n.Hint))
	}
	if o.Proof {
		l.Proof = file
	}
	return l, err
}

// checkLineage returns an error unless a valid proof answers the query as this node has bound it.
func checkLineage(q *session.Query, rep *verify.Report, file []byte) error {
	e, err := verify.Decode(file)
	if err != nil {
		return err
	}
	if !bytes.Equal(e.Plan, plan.EncodeAs(e.PlanCodec, q.Plan)) {
		return &api.Error{
			SQLState: "40001", Hint: "Try again.",
			Message: fmt.Sprintf("the node has proven the lineage at height %d, which does not fit the "+
				"state of this light node at height %d", rep.Height, q.State.Height()),
		}
	}
	return nil
}
