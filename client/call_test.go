package client_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"weir/app/outcome"
	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/internal/proxytest"
	"weir/node/nodetest"
)

func TestCallText(t *testing.T) {
	at := time.Date(2027, 1, 2, 3, 4, 5, 0, time.FixedZone("", 3600))
	for _, c := range []struct {
		name string
		args []any
		want string
	}{
		{"p", nil, "CALL p()"},
		{`s."a""b"`, []any{nil, (*int)(nil), new(1)}, `CALL s."a""b"(NULL, NULL, '1')`},
		{"p", []any{`'); DROP TABLE t; --\`}, `CALL p('''); DROP TABLE t; --\')`},
		{"p", []any{true, 1.5, math.Inf(-1), []byte{1}}, `CALL p('true', '1.5', '-Infinity', '\x01')`},
		{"p", []any{at, time.Second}, "CALL p('2027-01-02T02:04:05Z', '1000000 microseconds')"},
		{"p", []any{[][]any{{`"`, nil}}, json.RawMessage("[1]")}, `CALL p('{{"\"",NULL}}', '[1]')`},
		{"p(double precision, s.t[])", []any{1, nil}, "CALL p('1'::double precision, NULL::s.t[])"},
		{"p(int)", nil, "42883"},
		{"p(); DROP TABLE t", nil, "42602"},
		{"p", []any{"\x00"}, "22021"},
		{"p", []any{struct{}{}}, "42804"},
	} {
		got, err := client.CallText(c.name, c.args...)
		if err != nil {
			got = rejection(err).SQLState
		}
		if got != c.want {
			t.Errorf("%s%v: got %s, want %s", c.name, c.args, got, c.want)
		}
	}
}

func rejection(err error) *api.Error {
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e
	}
	return &api.Error{Message: fmt.Sprint(err)}
}

// callNet is a network with the procedure of docs/guides/clearing.md, and some others.
type callNet struct {
	*nodetest.Network
	key     *client.Key
	nodes   *client.Client
	signer  *client.Signer
	genesis []byte
}

func (n *callNet) connect(t *testing.T, url string) (*client.Client, *client.Signer) {
	c, err := client.New(url)
	must(err)
	t.Cleanup(c.Close)
	s, err := c.NewSigner(t.Context(), n.key, "weir")
	must(err)
	return c, s
}

func startCallNet(t *testing.T) *callNet {
	key, err := client.GenerateKey("caller")
	must(err)
	n := &callNet{key: key}
	n.Network = nodetest.Start(t, nodetest.Signs(key.Private))
	n.nodes, n.signer = n.connect(t, n.URL())
	n.genesis, err = os.ReadFile(n.GenesisFile())
	must(err)
	return n
}

func (n *callNet) exec(t *testing.T, statements ...string) {
	for _, sql := range statements {
		if _, err := n.signer.Exec(t.Context(), sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
}

func (n *callNet) verified(t *testing.T, o *api.Outcome) (*verdict.Call, []byte) {
	file, err := n.nodes.ProveCall(t.Context(), o)
	must(err)
	c, err := verdict.VerifyCall(file, verdict.Options{Genesis: n.genesis})
	if err != nil {
		t.Fatal(err)
	}
	return c, file
}

func TestCalls(t *testing.T) {
	n := startCallNet(t)
	n.exec(t, "CREATE TABLE counter (id int PRIMARY KEY, n int)", "INSERT INTO counter VALUES (1, 0)",
		`CREATE PROCEDURE bump(note text, OUT total int, OUT echo text) LANGUAGE plpgsql AS $$ BEGIN
			UPDATE counter SET n = n + 1 RETURNING n INTO total;
			echo := note;
			RAISE WARNING 'bumped' USING DETAIL = 'once';
			IF note = 'fail' THEN
				RAISE 'no' USING ERRCODE = 'CL001', DETAIL = 'why', HINT = 'how';
			END IF;
		END $$`,
		`CREATE PROCEDURE fill(size int, OUT s text) LANGUAGE plpgsql AS $$ BEGIN
			s := repeat('x', size);
		END $$`,
		`CREATE PROCEDURE say(size int) LANGUAGE plpgsql AS $$ BEGIN
			RAISE '%', repeat('x', size);
		END $$`)
	t.Run("outcome", n.testOutcome)
	t.Run("rejection", n.testRejection)
	t.Run("lost response", n.testLostResponse)
	t.Run("concurrent", n.testConcurrent)
	t.Run("limits", n.testLimits)
	t.Run("guide", n.testGuide)
}

func (n *callNet) count(t *testing.T) (count int) {
	res, err := n.nodes.Query(t.Context(), "SELECT n FROM counter")
	must(err)
	_, err = fmt.Sscan(*res.Rows[0][0], &count)
	must(err)
	return count
}

func (n *callNet) testOutcome(t *testing.T) {
	const note = `', NULL, NULL); DROP TABLE counter; -- \ $1 é`
	o, err := n.signer.Call(t.Context(), "bump", note, nil, nil)
	must(err)
	want := api.Notice{Severity: "WARNING", SQLState: "01000", Message: "bumped", Detail: "once"}
	if len(o.Notices) != 1 || o.Notices[0] != want {
		t.Errorf("the notices are %+v", o.Notices)
	}
	c, file := n.verified(t, o)
	if echo, _ := c.Outcome.Value("echo"); echo != note || c.Outcome.Height != o.Height ||
		c.Role != "weir" || !bytes.Equal(c.Signer, n.key.Public()) || !strings.HasPrefix(c.SQL, "CALL") {
		t.Errorf("the proof says %+v", c)
	}
	for i := range file {
		forged := bytes.Clone(file)
		forged[i] ^= 1
		if _, err := verdict.VerifyCall(forged, verdict.Options{Genesis: n.genesis}); err == nil {
			t.Errorf("byte %d of the proof can be changed", i)
		}
	}
}

func (n *callNet) testRejection(t *testing.T) {
	before := n.count(t)
	request, err := n.signer.PrepareCall(t.Context(), "bump", "fail", nil, nil)
	must(err)
	for range 2 {
		o, err := n.signer.SubmitCall(t.Context(), request)
		if e := rejection(err); e.SQLState != "CL001" || e.Message != "no" || e.Detail != "why" ||
			e.Hint != "how" || !strings.Contains(e.Context, "line 6") || len(o.Notices) != 1 {
			t.Fatalf("got %+v, %#v", o, e)
		}
		if c, _ := n.verified(t, o); c.Outcome.Code != tx.CodeSQL || c.Outcome.SQLState != "CL001" {
			t.Errorf("the proof says %+v", c)
		}
	}
	if n.count(t) != before {
		t.Error("a rejected call has changed a row")
	}
	request[len(request)-2] ^= 1
	if _, err := n.signer.SubmitCall(t.Context(), request); rejection(err).SQLState != "22023" {
		t.Errorf("an altered request: %v", err)
	}
	if _, err := n.nodes.SendCall(t.Context(), request, false); rejection(err).SQLState != "28000" {
		t.Errorf("the node takes an altered request: %v", err)
	}
}

// testLostResponse loses every other response, for a call that also declares too little work.
func (n *callNet) testLostResponse(t *testing.T) {
	var calls atomic.Int32
	proxy := proxytest.New(t, n.URL())
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Path == api.PathCall && calls.Add(1)%2 == 1 {
			r.StatusCode = http.StatusBadGateway
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	defer server.Close()
	_, signer := n.connect(t, server.URL)
	signer.SetCallWork(1)
	before := n.count(t)
	request, err := signer.PrepareCall(t.Context(), "bump", "", nil, nil)
	must(err)
	first, err := signer.SubmitCall(t.Context(), request)
	must(err)
	again, err := n.signer.SubmitCall(t.Context(), request)
	must(err)
	if total, _ := again.Value("total"); n.count(t) != before+1 || total != fmt.Sprint(before+1) ||
		!bytes.Equal(first.Hash, again.Hash) || bytes.Equal(first.Transaction, request) {
		t.Errorf("after %d: %+v, then %+v", before, first, again)
	}
}

// testConcurrent proves calls at all positions of their blocks.
func (n *callNet) testConcurrent(t *testing.T) {
	const calls = 23
	before := n.count(t)
	var all sync.WaitGroup
	for range calls {
		all.Go(func() {
			o, err := n.signer.Call(t.Context(), "bump", "", nil, nil)
			must(err)
			file, err := n.nodes.ProveCall(t.Context(), o)
			must(err)
			if _, err := verdict.VerifyCall(file, verdict.Options{Genesis: n.genesis}); err != nil {
				t.Error(err)
			}
		})
	}
	if all.Wait(); n.count(t) != before+calls {
		t.Errorf("%d calls have counted from %d to %d", calls, before, n.count(t))
	}
}

func (n *callNet) testLimits(t *testing.T) {
	empty := outcome.Outcome{
		SQLState: outcome.Success,
		Columns:  []outcome.Column{{Name: "s", Type: "text"}}, Rows: [][]*string{{new("")}},
	}
	most := outcome.MaxBytes - len(empty.Encode())
	o, err := n.signer.Call(t.Context(), "fill", most, nil)
	must(err)
	n.verified(t, o)
	if _, err := n.signer.Call(t.Context(), "fill", most+1, nil); rejection(err).SQLState != "54000" {
		t.Errorf("one byte more: %v", err)
	}
	o, _ = n.signer.Call(t.Context(), "say", 1)
	most = tx.MaxCallMessageBytes - len(o.Context)
	for extra := range 2 {
		if o, _ := n.signer.Call(t.Context(), "say", most+extra); len(o.Notices) != extra ||
			len(o.Message)+len(o.Context) != tx.MaxCallMessageBytes {
			t.Errorf("%d bytes too many: %d are kept, and %v", extra, len(o.Message), o.Notices)
		}
	}
}

// payInvoice has the code of docs/guides/clearing.md.
func payInvoice(
	ctx context.Context, nodes *client.Client, signer *client.Signer, genesis []byte,
) error {
	outcome, err := signer.Call(ctx, "clearing.transfer", "invoice-7", "birch", "12.50", nil)
	if err != nil {
		return err // an *api.Error, with SQLState, Message, Detail, Hint and Context
	}
	remaining, _ := outcome.Value("remaining")
	file, err := nodes.ProveCall(ctx, outcome)
	if err != nil {
		return err
	}
	proven, err := verdict.VerifyCall(file, verdict.Options{Genesis: genesis})
	if err == nil && (remaining != "87.50" || *proven.Outcome.Rows[0][0] != remaining) {
		err = fmt.Errorf("%s remain, and the proof says %+v", remaining, proven)
	}
	return err
}

func (n *callNet) testGuide(t *testing.T) {
	page, err := os.ReadFile("../docs/guides/clearing.md")
	must(err)
	source, err := os.ReadFile("call_test.go")
	must(err)
	block := func(language string) string {
		return string(regexp.MustCompile("(?s)```" + language + "\n(.*?)\n```").FindSubmatch(page)[1])
	}
	if !bytes.Contains(source, []byte(strings.ReplaceAll(block("go"), "\n", "\n\t"))) {
		t.Error("payInvoice differs from the guide")
	}
	n.exec(t, "CREATE SCHEMA clearing")
	rules, _, _ := strings.Cut(block("sql"), "\nGRANT EXECUTE") // the banks are no roles here
	n.exec(t, strings.Split(strings.ReplaceAll(rules, "\nCREATE", "\x00CREATE"), "\x00")...)
	n.exec(t, "INSERT INTO clearing.accounts VALUES ('weir', 100), ('birch', 0)")
	if err := payInvoice(t.Context(), n.nodes, n.signer, n.genesis); err != nil {
		t.Error(err)
	}
}

// TestCallAfterExpiry resumes calls whose nonce records are gone.
func TestCallAfterExpiry(t *testing.T) {
	n := startCallNet(t)
	n.exec(t, "CREATE PROCEDURE one(OUT n int) LANGUAGE plpgsql AS $$ BEGIN n := 1; END $$")
	st, err := n.nodes.Status(t.Context())
	must(err)
	until := st.Height + 10
	var requests [2][]byte
	for i := range requests {
		request, err := n.signer.PrepareCall(t.Context(), "one", nil)
		must(err)
		call, err := tx.Decode(request, tx.DefaultLimits())
		must(err)
		call.Header.ValidUntil = uint64(until)
		domain := tx.Domain{ChainID: st.ChainID, GenesisHash: [32]byte(st.GenesisHash)}
		requests[i], err = tx.Sign(n.key.Private, domain, call.Header, nil)
		must(err)
	}
	first, err := n.signer.SubmitCall(t.Context(), requests[0])
	must(err)
	for height := first.Height; height <= until+1; {
		o, err := n.signer.Call(t.Context(), "one", nil)
		must(err)
		height = o.Height
	}
	o, err := n.signer.SubmitCall(t.Context(), requests[0])
	if err != nil || o.Height != first.Height {
		t.Errorf("the applied call: %+v, %v", o, err)
	}
	_, err = n.signer.SubmitCall(t.Context(), requests[1])
	if rejection(err).Code != tx.CodeExpired || errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("the call that was never sent: %v", err)
	}
}
