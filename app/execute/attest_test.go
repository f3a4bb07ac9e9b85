package execute_test

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"

	"weir/app/attestation"
	"weir/app/tx"
	"weir/client/verify"
	weirv1 "weir/proto/weir/v1"
	"weir/testnet/abcisim"
)

// asker signs requests for attested answers.
type asker struct {
	*abcisim.Script
	key           ed25519.PrivateKey
	role, subject string
	work          uint64
}

// newAsker starts a network of alpha and beta, in which alpha signs all statements.
func newAsker(t *testing.T, statements string, args ...string) asker {
	x := abcisim.NewScript(t, append(args, "orgs=(alpha, beta)")...)
	x.SkipChecks = true
	x.Block(nil)
	x.SignAs("alpha")
	x.MustExec(statements)
	return asker{x, abcisim.GatewayKey("alpha"), "alpha", "", 1_900_000}
}

func (a asker) request(query string) []byte {
	raw, err := tx.Sign(a.key, a.Domain(), &weirv1.Header{
		Role: a.role, Subject: a.subject, ValidUntil: uint64(a.Height() + 10), Nonce: a.NextNonce(),
		Quota: a.work, Operations: []*weirv1.Operation{tx.StatementOp(tx.AttestationMarker + query)},
	}, nil)
	if err != nil {
		a.T().Fatal(err)
	}
	return raw
}

// document returns what the last transaction of a block has attested.
func (a asker) document(txs ...[]byte) *attestation.Document {
	a.T().Helper()
	a.Block(txs)
	r := a.LastBlock.Txs[len(txs)-1]
	if r.Rejected != nil {
		a.T().Fatal(r.Rejected)
	}
	d, err := attestation.Decode(r.Attested.Document)
	if err != nil || r.Attested.Digest != attestation.Digest(r.Attested.Salt, r.Attested.Document) {
		a.T().Fatal("the digest is not that of a document: ", err)
	}
	return d
}

func rowsOf(d *attestation.Document) string {
	var values []string
	for _, row := range d.Rows {
		for _, v := range row {
			values = append(values, *v)
		}
	}
	return strings.Join(values, " ")
}

func (a asker) answers(query, want string) *attestation.Document {
	a.T().Helper()
	d := a.document(a.request(query))
	if got := rowsOf(d); got != want {
		a.T().Errorf("%s: %q, want %q", query, got, want)
	}
	return d
}

func (a asker) refuses(query, sqlState string) {
	a.T().Helper()
	a.Block([][]byte{a.request(query)})
	if r := a.LastBlock.Txs[0]; r.Rejected == nil || r.Rejected.SQLState != sqlState ||
		r.Attested != nil {
		a.T().Errorf("%.80s: %v, want %s", query, r.Rejected, sqlState)
	}
}

func TestAttestedAnswerIsOfThePreviousHeight(t *testing.T) {
	a := newAsker(t, `CREATE TABLE t (n int); INSERT INTO t VALUES (1);
		CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM t`)
	a.DeclaredWork, a.work = 50_000, 50_000
	const query = "SELECT (SELECT sum(n) FROM t), sum FROM v"
	if got := rowsOf(a.document(a.SignSQL("INSERT INTO t VALUES (10)"), a.request(query))); got !=
		"1 1" {
		t.Errorf("after a write in the same block: %s", got)
	}
	a.answers(query, "11 11")
	first := a.LastBlock.Txs[0].Attested.Digest
	if a.answers(query, "11 11"); a.LastBlock.Txs[0].Attested.Digest == first {
		t.Error("equal answers have equal digests")
	}
}

func TestAttestedAnswersFollowRightsAndPolicies(t *testing.T) {
	a := newAsker(t, `CREATE ROLE customers; CREATE ROLE tenants;
		CREATE TABLE bills (customer text, n int); CREATE TABLE proxies (of text, who text);
		INSERT INTO bills VALUES ('alpha/ann', 1), ('alpha/bob', 2), ('alpha/cy', 4);
		INSERT INTO proxies VALUES ('alpha/cy', 'alpha/ann');
		GRANT SELECT ON bills, proxies TO customers, tenants;
		ALTER TABLE bills ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own ON bills TO customers USING (customer = current_subject() OR
			customer IN (SELECT of FROM proxies WHERE who = current_subject()));
		CREATE POLICY chosen ON bills TO tenants USING (customer = current_setting('app.who', true))`)
	const sum = "SELECT sum(n) FROM bills"
	if d := a.answers(sum, "7"); d.Policies != nil {
		t.Errorf("the owner is restricted by %v", d.Policies)
	}
	a.role, a.subject = "customers", "alpha/ann"
	d := a.answers("SELECT sum(n), current_user, current_subject() FROM bills",
		"5 customers alpha/ann")
	expectText(t, fmt.Sprint(d.Policies, d.Path), "[{alpha bills customers [own]}] [alpha public]")
	a.subject = "beta/ann"
	a.refuses(sum, "28000")
	a.role, a.subject = "tenants", ""
	a.refuses(sum, "0A000")
	a.refuses("SET STATEMENT app.who = 'alpha/bob' FOR "+sum, "0A000")

	a.key, a.role = abcisim.GatewayKey("beta"), "beta"
	a.refuses("SELECT sum(n) FROM alpha.bills", "42501")
	a.refuses("SET STATEMENT role = 'alpha' FOR SELECT 1", "42704")
	for _, a.role = range []string{"alpha", "customers", "network"} {
		if a.Block([][]byte{a.request("SELECT 1")}); a.LastBlock.Txs[0].Rejected == nil {
			t.Errorf("the node of beta has attested as %s", a.role)
		}
	}
}

func TestPoliciesOfAttestedAnswersReadTheClock(t *testing.T) {
	for _, using := range []string{
		"until > now()", "until IN (SELECT at FROM ends WHERE at > now())",
	} {
		a := newAsker(t, `CREATE TABLE offers (until timestamptz, n int); CREATE ROLE reader;
			INSERT INTO offers VALUES ('1970-01-01Z', 1), ('3000-01-01Z', 2);
			CREATE TABLE ends AS SELECT until AS at FROM offers; GRANT SELECT ON offers, ends TO reader;
			ALTER TABLE offers ENABLE ROW LEVEL SECURITY; CREATE POLICY open ON offers USING (`+using+")")
		a.role = "reader"
		a.answers("SELECT sum(n) FROM offers", "2")
		a.refuses("SELECT sum(n), now() FROM offers", "0A000")
	}
}

func TestOnlyQueriesOfTheStateAreAttested(t *testing.T) {
	a := newAsker(t, `CREATE TABLE t (n int); CREATE SEQUENCE q; CREATE VIEW clock AS SELECT now();
		CREATE FUNCTION peek() RETURNS bigint LANGUAGE plpgsql
			AS 'BEGIN RETURN (SELECT count(*) FROM t); END';
		CREATE FUNCTION today() RETURNS date LANGUAGE plpgsql AS 'BEGIN RETURN current_date; END'`)
	for _, query := range []string{
		"SELECT now()", "SELECT clock_timestamp()", "TABLE clock", "SELECT today()", "SELECT random()",
		"SELECT nextval('q')", "SELECT peek()", "SELECT * FROM t FOR UPDATE",
		"SELECT * FROM t AS OF HEIGHT 2", "SELECT current_setting('app.x', true)",
		"INSERT INTO t VALUES (1)", "WITH w AS (INSERT INTO t VALUES (1)) SELECT 1", "DROP TABLE t",
	} {
		a.refuses(query, "0A000")
	}
	a.answers("SELECT count(*) FROM t", "0")
	d := a.answers("SET STATEMENT timezone = 'Asia/Tokyo' FOR SELECT timestamptz '2026-01-01Z'",
		"2026-01-01 09:00:00+09")
	expectText(t, fmt.Sprint(d.Settings), "[{timezone Asia/Tokyo}]")
}

func TestAttestedAnswerLacksNoFailedRow(t *testing.T) {
	a := newAsker(t, `CREATE TABLE t (c text, n int); INSERT INTO t VALUES ('a', 0), ('b', 5);
		CREATE MATERIALIZED VIEW v AS SELECT c, sum(10 / n) FROM t GROUP BY c`)
	if d := a.answers("SELECT sum FROM v WHERE c = 'b'", "2"); len(d.Failed) > 0 {
		t.Errorf("a complete answer has the caveats %v", d.Failed)
	}
	a.ExpectResults("22000", a.request("TABLE v"))
}

func TestAttestedAnswerHasItsCaveatsAndRules(t *testing.T) {
	a := newAsker(t, `CREATE STREAM s (at timestamp, n int, WATERMARK FOR at AS at);
		CREATE MATERIALIZED VIEW parts WITH (on_error = 'warn') AS SELECT at, 10 / n AS part FROM s;
		CREATE MATERIALIZED VIEW total AS SELECT sum(part) FROM parts;
		CREATE MATERIALIZED VIEW days AS SELECT window_start, count(*)
			FROM TABLE(TUMBLE(TABLE s, DESCRIPTOR(at), INTERVAL '1 day'))
			GROUP BY window_start, window_end EMIT ON WINDOW CLOSE;
		GRANT SELECT ON days TO beta; REVOKE SELECT ON s FROM PUBLIC;
		INSERT INTO s VALUES ('2020-01-01', 0), ('2020-01-03', 5);
		INSERT INTO s VALUES ('2020-01-01', 2)`)
	d := a.answers("SELECT sum, count FROM total, days", "7 1")
	if len(d.Failed) != 1 || d.Failed[0].Relation != "parts" || *d.Failed[0].Number != 1 ||
		len(d.Late) != 1 || d.Late[0].Relation != "days" || *d.Late[0].Number != 1 {
		t.Errorf("failed %v, late %v", d.Failed, d.Late)
	}
	ranges, err := a.Verdict("SELECT sum, count FROM alpha.total, alpha.days", verify.Demand{})
	if err != nil || ranges.Rules.Hash != fmt.Sprintf("%x", d.Rules.Hash) ||
		len(d.Rules.Objects) != 4 {
		t.Errorf("the rules differ from those of a self-contained file: %v, %v", d.Rules, err)
	}
	a.key, a.role = abcisim.OrgKey("beta"), "beta"
	if d := a.answers("SELECT count FROM alpha.days", "1"); len(d.Late) != 1 ||
		d.Late[0].Number != nil {
		t.Errorf("a reader of the view learns the late rows %v of its input", d.Late)
	}
}

func TestLimitsOfAttestedAnswers(t *testing.T) {
	a := newAsker(t, "CREATE TABLE t (n int); INSERT INTO t SELECT generate_series(1, 400)")
	const large = "SELECT count(*) FROM t a, t b WHERE a.n <> b.n" // beyond table.StatementRows
	a.answers(large, "159600")

	padded := "SELECT 1 --" + strings.Repeat("x", attestation.MaxSQLBytes-len("SELECT 1 --"))
	a.answers(padded, "1")
	a.refuses(padded+"x", "54000")

	const rows = 16
	sized := func(last int) string {
		return fmt.Sprintf("SELECT repeat('x', CASE n WHEN 1 THEN %07d ELSE 500000 END) FROM t "+
			"WHERE n <= %d", last, rows)
	}
	room := attestation.MaxBytes - len(a.document(a.request(sized(0))).Encode())
	a.document(a.request(sized(room)))
	a.refuses(sized(room+1), "54000")

	a.work = 10_000
	if a.Block([][]byte{a.request(large)}); a.LastBlock.Txs[0].Rejected == nil ||
		a.LastBlock.Txs[0].Rejected.Code != tx.CodeBlockWork {
		t.Errorf("with little work: %v", a.LastBlock.Txs[0].Rejected)
	}
}

func TestVersion4AttestsNothing(t *testing.T) {
	newAsker(t, "CREATE TABLE t (n int)", "version=4").refuses("TABLE t", "0A000")
}
