package nodetest_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/authn"
	"weir/node/nodetest"
	"weir/protocol"
)

const (
	groupedInvoices = `CREATE TABLE invoice (id int PRIMARY KEY, customer text, amount text);
		INSERT INTO invoice VALUES (1, 'a', '10'), (2, 'b', '5')`
	groupedOwed = `CREATE MATERIALIZED VIEW owed AS
		SELECT customer, sum(amount::numeric) AS eur FROM invoice GROUP BY 1`
	owedByB = "SELECT eur FROM owed WHERE customer = 'b'"
)

func TestProofShowsThatFailedRowsAreOfOtherGroups(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run(groupedInvoices, groupedOwed, "CREATE MATERIALIZED VIEW top AS TABLE owed",
		"GRANT SELECT ON invoice, owed, top TO PUBLIC", "INSERT INTO invoice VALUES (3, 'a', 'x')")
	v, file := n.proven("SELECT eur FROM top WHERE customer = 'b'")
	if *v.Answer.Rows[0][0] != "5" || v.Errors != 0 || v.Warnings != nil {
		t.Errorf("%+v", v)
	}
	for name, forge := range map[string]func(e *verify.Evidence){
		"no failed rows": func(e *verify.Evidence) { e.Failed = nil },
		"no view above":  func(e *verify.Evidence) { e.Failed.Views = e.Failed.Views[:1] },
		"other rows":     func(e *verify.Evidence) { e.Failed.Rows[0] = e.Ranges[0] },
		"no error relation": func(e *verify.Evidence) {
			e.Failed.Errors[0], e.Failed.Rows[0] = e.Relations[0], e.Ranges[0]
		},
	} {
		e, err := verify.Decode(file)
		if err != nil {
			t.Fatal(err)
		}
		forge(e)
		forged, err := verify.Build(e)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := verify.Verify(forged, n.Root(t), verify.Options{}); err == nil {
			t.Errorf("%s: the proof was accepted", name)
		}
	}
}

// A lying node proves the failed group, with all failed rows, as it would prove another group.
func TestProofOfAFailedGroupIsRefused(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	const owedByA = "SELECT eur FROM owed WHERE customer = 'a'"
	n.run(groupedInvoices, groupedOwed, "GRANT SELECT ON invoice, owed TO PUBLIC")
	_, before := n.proven(owedByA)
	n.run("INSERT INTO invoice VALUES (3, 'a', 'x')")
	_, other := n.proven(owedByB)
	a, errA := verify.Decode(before)
	e, errB := verify.Decode(other)
	if err := errors.Join(errA, errB); err != nil {
		t.Fatal(err)
	}
	e.SQL, e.Plan, e.Ranges = a.SQL, a.Plan, a.Ranges // the rows of the view have not changed
	forged, err := verify.Build(e)
	if err == nil {
		_, err = verify.Verify(forged, n.Root(t), verify.Options{})
	}
	if want := "the answer may depend on that"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestProofDisclosesNoPrivateFailedRow(t *testing.T) {
	n := nodetest.StartWithTokens(t, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "reader", Gateways: []string{auth.AnyWriter}})
	})
	nodetest.ExpectAll(t, nodetest.Connect(t, n.DSN("weir")), groupedInvoices, "", groupedOwed, "",
		"CREATE MATERIALIZED VIEW healthy AS "+owedByB, "",
		"REVOKE SELECT ON invoice FROM PUBLIC", "", "GRANT SELECT ON owed, healthy TO PUBLIC", "",
		"INSERT INTO invoice VALUES (3, 'a', 'secret')", "")
	for _, c := range []struct {
		role  string
		form  api.ProofForm
		query string
		want  string
	}{
		{"weir", api.SelfContained, owedByB, "22000"},
		{"weir", api.WithFailedRows, owedByB, "5, attested false, secret true"},
		{"reader", api.WithFailedRows, owedByB, "22000"},
		{"reader", api.AutoForm, owedByB, "5, attested true, secret false"},
		{"reader", api.AutoForm, "TABLE owed", "22000"},
		{"reader", api.SelfContained, "TABLE healthy", "5, attested false, secret false"},
	} {
		web, err := client.New(n.URL())
		token, _, failed := authn.CreateToken(n.Home, authn.Token{Role: c.role})
		if err = errors.Join(err, failed); err != nil || web.Authorize(token) != nil {
			t.Fatal(err)
		}
		file, err := web.ProveAs(t.Context(), c.form, c.query)
		got := fmt.Sprint(err)
		if e, ok := errors.AsType[*api.Error](err); ok {
			got = e.SQLState
		} else if v, err := verdict.VerifyWithRoot(file, n.Root(t), verify.Options{}); err == nil {
			got = fmt.Sprintf("%s, attested %v, secret %v", *v.Answer.Rows[0][0], v.Attested != nil,
				bytes.Contains(file, []byte("secret")))
		}
		if web.Close(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestFeedResumesOverCorrectedRows(t *testing.T) {
	n := startViewNet(t, protocol.Newest)
	n.run(groupedInvoices, groupedOwed, "CREATE MATERIALIZED VIEW healthy AS "+owedByB)
	whole := n.height()
	n.run("INSERT INTO invoice VALUES (3, 'a', 'x')", "INSERT INTO invoice VALUES (4, 'b', '1')")
	broken := n.height()
	changes := func(view string, after int64) string {
		return fmt.Sprintf("SUBSCRIBE %s WITH (SNAPSHOT = false) AS OF HEIGHT %d UP TO HEIGHT %d", view,
			after, n.height())
	}
	n.refuses(changes("owed", whole), "22000", "")
	n.refuses(changes("owed", broken), "22000", "")
	n.warns(changes("healthy", whole))
	n.run("UPDATE invoice SET amount = '2' WHERE id = 3")
	for _, after := range []int64{whole, broken} { // the second as if interrupted within that step
		got := n.run(changes("owed", after))
		height, _, _ := strings.Cut(got, "|")
		want := fmt.Sprintf("%s|-1|a|10;%[1]s|1|a|12;%[1]s|-1|b|5;%[1]s|1|b|6", height)
		if got != want {
			t.Errorf("after %d: %s", after, got)
		}
	}
}
