package liar

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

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
	dir := t.TempDir()
	key, err := client.KeysIn(dir).Create("caller")
	if err != nil {
		t.Fatal(err)
	}
	n := start(t, nodetest.Signs(key.Private))
	n.keyFile = filepath.Join(dir, "caller.json")
	n.lies = slices.Concat(n.valueLies(), n.ruleLies(), n.callLies(key), n.rangeLies())
	return n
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
		"INSERT INTO periods VALUES ('[1,5)', 1), ('[1,5]', 2), ('(1,5]', 3), ('[3,4]', 4), ('[4,9]', 5)")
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

// ruleLies hide that a formula has changed from a client that demands the earlier one.
func (n *Node) ruleLies() []lie {
	const query = "SELECT eur FROM bill"
	n.Exec("CREATE TABLE used (kwh int)", "INSERT INTO used VALUES (10)",
		"CREATE FUNCTION price(kwh int) RETURNS int LANGUAGE sql AS 'SELECT 2 * kwh'",
		"CREATE VIEW bill AS SELECT price(kwh) AS eur FROM used")
	agreed := n.now(query)
	file, err := verify.Build(agreed)
	n.must(err)
	v, err := verdict.VerifyWithRoot(file, n.Honest.Root(n.t), verify.Options{})
	n.must(err)
	n.rules = v.Rules.Hash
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

// callLies acknowledge a call that no block has, or misreport one that a block has.
func (n *Node) callLies(key *client.Key) []lie {
	n.Exec("CREATE PROCEDURE pay(OUT n int) LANGUAGE plpgsql AS 'BEGIN n := 5; END'",
		"CREATE PROCEDURE gift(OUT n int) LANGUAGE plpgsql AS 'BEGIN n := 900; END'",
		"CREATE PROCEDURE overdraw(OUT n int) LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END'")
	ctx := n.t.Context()
	signer, err := n.client.NewSigner(ctx, key, "weir")
	n.must(err)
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
		"INSERT INTO stock SELECT 1e50 + g, 1 FROM generate_series(1, 300) g")
	older := n.now("SELECT 1").Height
	n.Exec("UPDATE stock SET n = 2 WHERE k = 1e50 + 1")
	n.from = n.now("SELECT 1").Height
	n.Exec("UPDATE stock SET n = 10 WHERE k = 1e50 + 300")
	n.to = n.now("SELECT 1").Height
	decoy, err := n.client.Relation(n.t.Context(), "decoy")
	n.must(err)
	for _, l := range []struct {
		name   string
		change func(q *ranges.Request, t *ranges.Tree)
	}{
		{"the rows of an earlier height", func(q *ranges.Request, t *ranges.Tree) {
			q.Height, q.Further, t.Known = older, 0, nil
		}},
		{"the rows of another table", func(_ *ranges.Request, t *ranges.Tree) {
			t.Unit, t.Known = proof.NewUnit(units.KindRows, decoy.Storage, 0), nil
		}},
		{"only the empty end of the range", func(_ *ranges.Request, t *ranges.Tree) {
			t.Lo = append(slices.Clone(t.Hi), 0xff)
			t.Lo[len(t.Hi)-1]--
		}},
	} {
		reply := func(request []byte, honest func([]byte) []byte) (int, any) {
			q, err := ranges.DecodeRequest(request)
			if err != nil {
				return http.StatusBadRequest, api.Error{Message: err.Error()}
			}
			for i := range q.Trees {
				if q.Trees[i].Unit.Kind() == units.KindRows {
					l.change(q, &q.Trees[i])
				}
			}
			return http.StatusOK, honest(q.Append(nil))
		}
		lies = append(lies,
			lie{name: l.name, kind: Rows, subject: "stock", truth: "310", reply: reply},
			lie{name: l.name + " in a changefeed", kind: Feed, subject: "stock", truth: "9", reply: reply})
	}
	return lies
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
