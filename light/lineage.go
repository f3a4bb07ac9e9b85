package light

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/answers"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/stream/expr"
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
		return nil, answers.Error(err)
	}
	l, err := d.trace(ctx, q, ask.SQL, o)
	return l, answers.Error(err)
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
	var path []string
	for _, schema := range orPublic(q.Path) {
		path = append(path, expr.QuoteIdent(schema))
	}
	ctx = api.WithSearchPath(ctx, api.SearchPath{List: strings.Join(path, ",")})
	var rep *verify.Report
	fetch := func(ctx context.Context, n *lightclient.Node) ([]byte, error) {
		l, err := n.Client.Why(ctx, text, api.WhyOptions{Proof: true, Complete: o.Complete})
		if err != nil {
			return nil, err
		}
		return l.Proof, nil
	}
	file, err := d.verified(ctx, "lineage", fetch, func(file []byte) (err error) {
		rep, err = d.verifyProof(file, text, true)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := checkLineage(q, rep, file); err != nil {
		return nil, err
	}
	l := verdict.ProvenLineage(rep, q.Settings)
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

// checkLineage returns an error unless a valid proof answers the query as this node has bound it,
// from a state that is no older than the query's.
func checkLineage(q *session.Query, rep *verify.Report, file []byte) error {
	e, err := verify.Decode(file)
	if err != nil {
		return err
	}
	if rep.Height < q.State.Height() || !bytes.Equal(e.Plan, plan.EncodeAs(e.PlanCodec, q.Plan)) {
		return &api.Error{
			SQLState: "40001", Hint: "Try again.",
			Message: fmt.Sprintf("the node has proven the lineage at height %d, which does not fit the "+
				"state of this light node at height %d", rep.Height, q.State.Height()),
		}
	}
	return nil
}
