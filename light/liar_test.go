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

// behind returns the API of a new light node whose only node is a dishonest one.
func behind(t *testing.T, node *liar.Node, demand verify.Demand) *httpBackend {
	w := &world{url: node.Honest.URL(), root: node.Honest.Root(t)}
	n := w.light(t, w.root, node.URL)
	n.Nodes.Wait, n.Demand = requestTimeout, demand
	n.reach(t, w)
	return n.newHTTPBackend(n.sessions)
}

// checkLies asks a new light node each question of some kinds.
func checkLies(t *testing.T, node *liar.Node, kinds ...liar.Kind) {
	ctx := t.Context()
	node.Check(t, func(q liar.Question) (string, error) {
		var demand verify.Demand
		switch q.Kind {
		case liar.ApprovedLineage, liar.ApprovedRows:
			demand.ApprovedBy = []string{q.ApprovedBy}
		case liar.Group:
			q.Subject += " WHERE customer = '" + q.Customer + "'"
		}
		switch d := behind(t, node, demand); q.Kind {
		case liar.Rows, liar.ApprovedRows, liar.Group:
			r, err := d.Query(ctx, "SELECT coalesce(sum(n), 0) FROM "+q.Subject)
			if err != nil {
				return "", err
			}
			return *r.Rows[0][0], nil
		case liar.Consistency:
			_, err := d.Consistency(ctx, q.Subject, q.From)
			return "", err
		case liar.Lineage, liar.ApprovedLineage:
			l, err := d.Why(ctx, api.Query{SQL: q.Subject}, api.WhyOptions{Complete: true})
			if err != nil {
				return "", err
			}
			return strconv.Itoa(len(l.Rows)), nil
		default:
			form := api.SelfContained
			if q.Attested && q.Kind != liar.SelfContained {
				form, d.Sessions.Subject = api.AutoForm, q.Customer
			}
			file, err := d.ProveAs(ctx, form, q.Subject)
			if err != nil {
				return "", err
			}
			v, err := verdict.VerifyWithRoot(file, node.Honest.Root(t), verify.Options{})
			if err != nil {
				t.Fatalf("the light node has passed on an invalid file: %v", err)
			}
			return *v.Answer.Rows[0][0], nil
		}
	}, kinds...)
}

func TestLightNodeRefusesTheLiesOfTheNewestVersion(t *testing.T) {
	checkLies(t, liar.StartNewest(t),
		liar.Query, liar.Rows, liar.Group, liar.ApprovedLineage, liar.ApprovedRows)
	checkLies(t, liar.StartSuccessor(t), liar.Query, liar.Current)
}

func TestLightNodeRefusesLiesAboutAttestedAnswers(t *testing.T) {
	checkLies(t, liar.StartAttesting(t), liar.Query, liar.Current, liar.Subject, liar.SelfContained)
}

func TestLightNodeRefusesEveryLie(t *testing.T) {
	node, ctx := liar.Start(t), t.Context()
	checkLies(t, node, liar.Query, liar.Current, liar.Lineage, liar.Consistency)

	d := behind(t, node, verify.Demand{})
	node.CheckUnaffected(t, func(q liar.Question) (string, error) {
		r, err := d.Query(ctx, q.Subject)
		if err != nil {
			return "", err
		}
		return *r.Rows[0][0], nil
	}, liar.Query, liar.Current)

	node.Exec("INSERT INTO payments VALUES ('eve', 1)")
	l, err := behind(t, node, verify.Demand{}).Why(ctx,
		api.Query{SQL: "SELECT * FROM totals WHERE payer = 'eve'"}, api.WhyOptions{})
	if err != nil || !strings.Contains(strings.Join(l.Notices, " "), `no further row of "payments"`) {
		t.Errorf("a partial lineage has no notice: %+v, %v", l, err)
	}
}
