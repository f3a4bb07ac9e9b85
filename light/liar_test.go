package light

import (
	"strconv"
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/testnet/liar"
)

func TestLightNodeRefusesFalseRows(t *testing.T) {
	node := liar.StartNewest(t)
	w := &world{url: node.Honest.URL(), root: node.Honest.Root(t)}
	node.Check(t, func(q liar.Question) (string, error) {
		n := w.light(t, w.root, node.URL)
		n.Nodes.Wait = requestTimeout
		n.reach(t, w)
		r, err := n.newHTTPBackend(n.sessions).Query(t.Context(), "SELECT sum(n) FROM "+q.Subject)
		if err != nil {
			return "", err
		}
		return *r.Rows[0][0], nil
	}, liar.Rows)
}

func TestLightNodeRefusesEveryLie(t *testing.T) {
	node := liar.Start(t)
	w, ctx := &world{url: node.Honest.URL(), root: node.Honest.Root(t)}, t.Context()
	backend := func() *httpBackend {
		n := w.light(t, w.root, node.URL)
		n.Nodes.Wait = requestTimeout
		n.reach(t, w)
		return n.newHTTPBackend(n.sessions)
	}
	node.Check(t, func(q liar.Question) (string, error) {
		switch d := backend(); q.Kind {
		case liar.Consistency:
			_, err := d.Consistency(ctx, q.Subject, q.From)
			return "", err
		case liar.Lineage:
			l, err := d.Why(ctx, api.Query{SQL: q.Subject}, api.WhyOptions{Complete: true})
			if err != nil {
				return "", err
			}
			return strconv.Itoa(len(l.Rows)), nil
		default:
			file, err := d.Prove(ctx, q.Subject)
			if err != nil {
				return "", err
			}
			v, err := verdict.VerifyWithRoot(file, w.root, verify.Options{})
			if err != nil {
				t.Fatalf("the light node has passed on an invalid file: %v", err)
			}
			return *v.Answer.Rows[0][0], nil
		}
	}, liar.Query, liar.Current, liar.Lineage, liar.Consistency)

	d := backend()
	node.CheckUnaffected(t, func(q liar.Question) (string, error) {
		r, err := d.Query(ctx, q.Subject)
		if err != nil {
			return "", err
		}
		return *r.Rows[0][0], nil
	}, liar.Query, liar.Current)

	node.Exec("INSERT INTO payments VALUES ('eve', 1)")
	l, err := backend().Why(ctx, api.Query{SQL: "SELECT * FROM totals WHERE payer = 'eve'"},
		api.WhyOptions{})
	if err != nil || !strings.Contains(strings.Join(l.Notices, " "), `no further row of "payments"`) {
		t.Errorf("a partial lineage has no notice: %+v, %v", l, err)
	}
}
