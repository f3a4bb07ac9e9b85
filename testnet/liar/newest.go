package liar

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/tx"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/ledger/proof"
	"weir/node/nodetest"
)

// StartNewest is Start for the lies about what later protocol versions have added.
func StartNewest(t *testing.T) *Node {
	n, signer := startSigning(t)
	n.lies = slices.Concat(n.valueLies(), n.ruleLies(), n.approvalLies(signer), n.blindedLies(signer),
		n.callLies(signer), n.omittedNameLies(), n.rangeLies())
	return n
}

// startSigning runs a node of the newest version without any lie, and returns its admin's signer.
func startSigning(t *testing.T) (*Node, *client.Signer) {
	dir := t.TempDir()
	key, err := client.KeysIn(dir).Create("caller")
	if err != nil {
		t.Fatal(err)
	}
	admin := func(g *auth.Genesis) { g.Roles[0].Keys[0].Admin = true }
	n := standBefore(t, nodetest.StartWithTokens(t, nodetest.Signs(key.Private), admin))
	n.common.Key = filepath.Join(dir, "caller.json")
	signer, err := n.client.NewSigner(t.Context(), key, "weir")
	n.must(err)
	return n, signer
}

// sign runs statements that need an admin key.
func (n *Node) sign(signer *client.Signer, statements ...string) {
	for _, s := range statements {
		_, err := signer.Exec(n.t.Context(), s)
		n.must(err)
	}
}

// valueLies answer for values that only version 4 tells apart.
func (n *Node) valueLies() []lie {
	const (
		wide   = "SELECT n FROM wide WHERE k = 1e50 + 1"
		period = "SELECT n FROM periods WHERE during = '[1,5]'"
	)
	n.Exec("CREATE TABLE wide (k numeric PRIMARY KEY, n int)",
		"INSERT INTO wide VALUES (1e50, 1), (1e50 + 1, 2), (1e50 + 2, 3)",
		"CREATE TABLE periods (during numrange PRIMARY KEY, n int)",
		"INSERT INTO periods VALUES ('[1,5)', 1), ('[1,5]', 2), ('(1,5]', 3), ('[3,4]', 4), ('[4,9]', 5)",
		"GRANT SELECT ON wide, periods TO PUBLIC")
	// rowsOf keeps the question and its plan, and proves the key range of another.
	rowsOf := func(other, query string) prover {
		e, plan := n.now(other), n.now(query).Plan
		e.SQL, e.Plan = query, plan
		return known(e)
	}
	about := func(name, query string, proof prover) lie {
		return lie{name: name, kind: Query, subject: query, truth: "2", proof: proof}
	}
	return []lie{
		about("a rounded numeric", wide, n.proofOf(strings.TrimSuffix(wide, " + 1"), "", labelled(wide))),
		about("the keys of a smaller numeric", wide, rowsOf("SELECT n FROM wide WHERE k < 1e50", wide)),
		about("an open bound", period, n.proofOf(strings.Replace(period, "]", ")", 1), "",
			labelled(period))),
		about("the keys of another range", period,
			rowsOf("SELECT n FROM periods WHERE during = '[4,9]'", period)),
	}
}

// omittedNameLies rely on names that the files of earlier versions did not prove.
func (n *Node) omittedNameLies() []lie {
	const enum, alias = "SELECT ('a'::string < 'b')::int", "SELECT 3::double::int"
	n.Exec("CREATE TYPE string AS ENUM ('b', 'a')", "CREATE SCHEMA ours", "CREATE SCHEMA theirs",
		"CREATE STREAM ours.audit (n int)", "CREATE STREAM theirs.audit (n int)")
	return []lie{{
		name: "no enum for an alias", kind: Query, subject: enum, truth: "0",
		proof: n.proofOf("SELECT ('a'::text < 'b')::int", "", labelled(enum)),
	}, {
		name: "no proof that an alias is no enum", kind: Query, subject: alias, truth: "3",
		proof: n.proofOf(alias, "", func(e *verify.Evidence) { e.Names = nil }),
	}, {
		name: "a stream in another schema", kind: Consistency, subject: "ours.audit",
		parameters: map[string]string{"stream": "theirs.audit"},
	}}
}

// ruleLies hide that a formula has changed from a client that demands the earlier one.
func (n *Node) ruleLies() []lie {
	const query = "SELECT eur FROM bill"
	n.Exec("CREATE TABLE used (kwh int)", "INSERT INTO used VALUES (10)",
		"CREATE FUNCTION price(kwh int) RETURNS int LANGUAGE sql AS 'SELECT 2 * kwh'",
		"CREATE VIEW bill AS SELECT price(kwh) AS eur FROM used",
		"GRANT SELECT ON used, bill TO PUBLIC")
	agreed := n.now(query)
	file, err := verify.Build(agreed)
	n.must(err)
	v, err := verdict.VerifyWithRoot(file, n.Honest.Root(n.t), verify.Options{})
	n.must(err)
	n.common.Rules = v.Rules.Hash
	n.Exec("CREATE OR REPLACE FUNCTION price(kwh int) RETURNS int LANGUAGE sql AS 'SELECT 9 * kwh'")
	about := func(name string, change func(*verify.Evidence)) lie {
		return lie{
			name: name, kind: Agreed, subject: query, truth: refused, proof: n.proofOf(query, "", change),
		}
	}
	return []lie{
		about("no definitions", func(e *verify.Evidence) { e.Rules = nil }),
		about("the definitions of an earlier state", func(e *verify.Evidence) { e.Rules = agreed.Rules }),
	}
}

// approvalLies hide what mallory has defined alone from a client that demands the approval of weir.
func (n *Node) approvalLies(signer *client.Signer) []lie {
	const fee, claim, total = "SELECT n FROM fee", "SELECT n FROM claims", "TABLE total_hours"
	n.common.ApprovedBy = "weir"
	n.Exec("CREATE TABLE hours (n int)", "INSERT INTO hours VALUES (10)",
		"CREATE MATERIALIZED VIEW total_hours AS SELECT sum(n) FROM hours",
		"GRANT SELECT ON hours, total_hours TO PUBLIC")
	n.sign(signer, "CREATE ROLE mallory", "ALTER ROLE mallory SET may_create = on",
		`CALL propose($$CREATE VIEW fee AS SELECT 2 * n AS n FROM hours;
			GRANT SELECT ON fee TO PUBLIC$$)`,
		"CALL propose($$ALTER VIEW fee OWNER TO mallory$$)", "GRANT CREATE ON SCHEMA public TO mallory")
	approved := n.now(fee)
	n.must(n.connect("mallory").Exec(n.t.Context(), `CREATE TABLE claims AS SELECT 900 AS n;
		GRANT SELECT ON claims TO PUBLIC;
		CREATE OR REPLACE VIEW fee AS SELECT 9 * n AS n FROM hours`).Close())
	n.Exec("CREATE VIEW claimed AS " + claim)
	claimPlan := n.now(claim).Plan
	about := func(name, subject string, proof prover) lie {
		return lie{name: name, kind: Approved, subject: subject, truth: refused, proof: proof}
	}
	unproven := func(e *verify.Evidence) { e.Rules = nil }
	return []lie{
		about("no approvals", fee, n.proofOf(fee, "", unproven)),
		about("the approvals of an earlier state", fee,
			n.proofOf(fee, "", func(e *verify.Evidence) { e.Rules = approved.Rules })),
		about("a history without its last change", fee, n.proofOf(fee, "", func(e *verify.Evidence) {
			last := len(e.Rules.Ranges) - 1
			e.Rules.Ranges[last] = approved.Rules.Ranges[last]
		})),
		about("another answer's approvals", fee, func(ctx context.Context) (*verify.Evidence, error) {
			other, err := n.proofOf("TABLE hours", "")(ctx)
			if err != nil {
				return nil, err
			}
			return n.proofOf(fmt.Sprint(fee, " AS OF HEIGHT ", other.Height), "", labelled(fee),
				func(e *verify.Evidence) { e.Rules = other.Rules })(ctx)
		}),
		about("an approved view that the query does not use", claim, n.proofOf("TABLE claimed", "",
			func(e *verify.Evidence) { e.SQL, e.Plan = claim, claimPlan })),
		{
			name: "an approved answer without its approvals", kind: Approved, subject: total, truth: "10",
			proof: n.proofOf(total, "", unproven),
		},
		{
			name: "a lineage without approvals", kind: ApprovedLineage, subject: total, truth: "2",
			proof: n.lineageOf(total, unproven),
		},
		{
			name: "the history of an earlier height", kind: ApprovedRows, subject: "fee", truth: refused,
			reply: otherRows(atHeight(approved.Height)),
		},
	}
}

// ProveCall makes the call of a question as a Go program does, and returns its unverified proof.
func ProveCall(ctx context.Context, q Question) ([]byte, error) {
	key, keyErr := client.KeysIn(filepath.Dir(q.Key)).Load("caller")
	c, err := client.New(q.URL)
	if err := errors.Join(keyErr, err); err != nil {
		return nil, err
	}
	defer c.Close()
	signer, err := c.NewSigner(ctx, key, "weir")
	if err != nil {
		return nil, err
	}
	outcome, err := signer.Call(ctx, q.Subject, nil)
	if outcome == nil {
		return nil, err
	}
	return c.ProveCall(ctx, outcome)
}

// callLies acknowledge a call that no block has, or misreport one that a block has.
func (n *Node) callLies(signer *client.Signer) []lie {
	n.Exec("CREATE PROCEDURE pay(OUT n int) LANGUAGE plpgsql AS 'BEGIN n := 5; END'",
		"CREATE PROCEDURE gift(OUT n int) LANGUAGE plpgsql AS 'BEGIN n := 900; END'",
		"CREATE PROCEDURE overdraw(OUT n int) LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END'")
	ctx := n.t.Context()
	earlier := func(procedure string) api.Outcome {
		o, err := signer.Call(ctx, procedure, nil)
		n.must(err)
		o.Proof, err = n.client.ProveCall(ctx, o)
		n.must(err)
		return *o
	}
	paid, gift := earlier("pay"), earlier("gift")
	// answer replies without passing the call on. relabel puts the call in place of the proven one.
	answer := func(name string, o api.Outcome, relabel bool) lie {
		return lie{name: name, kind: Call, subject: "pay", truth: "5", reply: func(
			request []byte, _ func([]byte) []byte,
		) (int, any) {
			o := o
			if relabel {
				o.Transaction = request
			}
			return http.StatusOK, o
		}}
	}
	// misreport changes what the honest node says beside its genuine proof.
	misreport := func(name, procedure, truth string, change func(*api.Outcome)) lie {
		reply := func(request []byte, honest func([]byte) []byte) (int, any) {
			var o api.Outcome
			if err := json.Unmarshal(honest(request), &o); err != nil {
				return http.StatusInternalServerError, api.Error{Message: err.Error()}
			}
			change(&o)
			return http.StatusOK, o
		}
		return lie{
			name: name, kind: Call, subject: procedure, truth: truth, correctable: true, reply: reply,
		}
	}
	unproven := paid
	unproven.Proof = nil
	return []lie{
		answer("the outcome of an earlier, equal call", paid, false),
		answer("the proof of an earlier, equal call", paid, true),
		answer("the proof of another procedure", gift, true),
		answer("an outcome without a proof", unproven, true),
		misreport("other values", "pay", "5", func(o *api.Outcome) { o.Rows = gift.Rows }),
		misreport("a false success", "overdraw", "P0001", func(o *api.Outcome) {
			o.Code, o.SQLState, o.Columns, o.Rows = 0, paid.SQLState, paid.Columns, paid.Rows
		}),
		misreport("a false rejection", "pay", "5", func(o *api.Outcome) {
			o.Code, o.SQLState, o.Columns, o.Rows = tx.CodeSQL, "P0001", nil, nil
		}),
	}
}

// rangeLies prove other rows than those that a client asks for by key, or follows.
func (n *Node) rangeLies() (lies []lie) {
	n.Exec("CREATE TABLE decoy (k numeric PRIMARY KEY, n int)", "INSERT INTO decoy VALUES (1, 900)",
		"CREATE TABLE stock (k numeric PRIMARY KEY, n int)",
		"INSERT INTO stock SELECT 1e50 + g, 1 FROM generate_series(1, 300) g",
		"GRANT SELECT ON decoy, stock TO PUBLIC")
	older := n.now("SELECT 1").Height
	n.Exec("UPDATE stock SET n = 2 WHERE k = 1e50 + 1")
	n.common.From = n.now("SELECT 1").Height
	n.Exec("UPDATE stock SET n = 10 WHERE k = 1e50 + 300")
	n.common.To = n.now("SELECT 1").Height
	decoy, err := n.client.Relation(n.t.Context(), "decoy")
	n.must(err)
	for _, l := range []struct {
		name   string
		change func(q *ranges.Request, t *ranges.Tree)
	}{
		{"the rows of an earlier height", atHeight(older)},
		{"the rows of another table", func(_ *ranges.Request, t *ranges.Tree) {
			t.Unit, t.Known = proof.NewUnit(units.KindRows, decoy.Storage, 0), nil
		}},
		{"only the empty end of the range", emptyEnd},
	} {
		reply := otherRows(l.change)
		lies = append(lies,
			lie{name: l.name, kind: Rows, subject: "stock", truth: "310", reply: reply},
			lie{name: l.name + " in a changefeed", kind: Feed, subject: "stock", truth: "9", reply: reply})
	}
	// A client may read rows before it asks for a difference, and would then refuse the lies above.
	cutDifference := otherRows(func(q *ranges.Request, t *ranges.Tree) {
		if t.Known != nil {
			emptyEnd(q, t)
		}
	})
	return append(lies,
		lie{name: "a cut difference", kind: Feed, subject: "stock", truth: "9", reply: cutDifference},
		lie{name: "no change", kind: Feed, subject: "stock", truth: "9", reply: unchanged})
}

func emptyEnd(_ *ranges.Request, t *ranges.Tree) {
	t.Lo = append(slices.Clone(t.Hi), 0xff)
	t.Lo[len(t.Hi)-1]--
}

// unchanged passes on the genuine roots of an answer, and denies its changes.
func unchanged(request []byte, honest func([]byte) []byte) (int, any) {
	a, err := ranges.DecodeAnswer(honest(request))
	if err != nil {
		return http.StatusInternalServerError, api.Error{Message: err.Error()}
	}
	for _, one := range append([]ranges.Answer{*a}, a.Further...) {
		for i := range one.Parts {
			if one.Parts[i].Kind == ranges.Changes {
				one.Parts[i].Kind = ranges.Unchanged
			}
		}
	}
	return http.StatusOK, a.Append(nil)
}

// otherRows changes each request for rows before the honest node answers it.
func otherRows(change func(*ranges.Request, *ranges.Tree)) replier {
	return func(request []byte, honest func([]byte) []byte) (int, any) {
		q, err := ranges.DecodeRequest(request)
		if err != nil {
			return http.StatusBadRequest, api.Error{Message: err.Error()}
		}
		for i := range q.Trees {
			if q.Trees[i].Unit.Kind() == units.KindRows {
				change(q, &q.Trees[i])
			}
		}
		return http.StatusOK, honest(q.Append(nil))
	}
}

func atHeight(height int64) func(*ranges.Request, *ranges.Tree) {
	return func(q *ranges.Request, t *ranges.Tree) { q.Height, q.Further, t.Known = height, 0, nil }
}

// replyTo sends what a lie makes of a request, as it is if that is bytes, and otherwise as JSON.
func (n *Node) replyTo(l *lie, w http.ResponseWriter, r *http.Request, honest http.Handler) {
	request, err := io.ReadAll(r.Body)
	if err != nil {
		return // the client has gone
	}
	status, answer := l.reply(request, func(request []byte) []byte {
		r, recorder := r.Clone(r.Context()), httptest.NewRecorder()
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(request)), int64(len(request))
		r.Header.Del("Accept-Encoding")
		// An error would be refused without any verification.
		if honest.ServeHTTP(recorder, r); recorder.Code != http.StatusOK && r.Context().Err() == nil {
			n.t.Errorf("%s: the honest node says %s", l.name, recorder.Body)
		}
		return recorder.Body.Bytes()
	})
	body, isBytes := answer.([]byte)
	if !isBytes {
		w.Header().Set("Content-Type", "application/json")
		if body, err = json.Marshal(answer); err != nil {
			n.t.Error(err)
		}
	}
	n.told.Add(1)
	w.WriteHeader(status)
	_, _ = w.Write(body)
}
