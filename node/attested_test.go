package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/client/keys"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/authn"
)

func (w shop) client(t *testing.T, name string) *client.Client {
	c := sure(client.New("http://" + w.http))
	t.Cleanup(c.Close)
	if name != "" {
		if err := c.Authorize(w.tokens[name]); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (w shop) attested(t *testing.T) {
	const query = "SELECT sum(amount) FROM bills WHERE month = 1"
	ctx, ann := t.Context(), w.client(t, "ann")
	file := sure(ann.Prove(ctx, query))
	v := sure(verdict.VerifyWithRoot(file, w.root, verify.Options{}))
	if nobody(t, query, file); bytes.Contains(file, []byte("bob")) || *v.Answer.Rows[0][0] != "10" ||
		v.Attested.Scope != `only the rows that customer "weir/ann" of role alice may see` ||
		fmt.Sprint(v.Attested.Policies) != "[public.bills restricts alice with the policies [own]]" ||
		v.StateHeader.Height != v.Answer.Height+2 {
		t.Errorf("%+v, %+v", v, v.Attested)
	}
	for q, want := range map[*verdict.Question]bool{
		{SQL: query, Form: api.AutoForm, Role: "alice", Subject: "weir/ann"}: true,

		{SQL: query}:                                          false,
		{SQL: query + " ", Form: api.Attested}:                false,
		{SQL: query, Form: api.Attested, Role: "weir"}:        false,
		{SQL: query, Form: api.Attested, Subject: "weir/bob"}: false,
	} {
		if err := q.Check(v); (err == nil) != want {
			t.Errorf("%+v: %v", q, err)
		}
	}
	for _, o := range []verify.Options{
		{Demand: verify.Demand{ApprovedBy: []string{"bob"}}},
		{Demand: verify.Demand{Hashes: []string{strings.Repeat("0", 64)}}},
		{MaxAge: time.Minute, Now: time.Now().Add(time.Hour)},
	} {
		if _, err := verdict.VerifyWithRoot(file, w.root, o); err == nil {
			t.Errorf("accepted under %+v", o)
		}
	}

	header := fmt.Sprintf("%d:%s", v.Header.Height, v.Header.Hash)
	renewed := sure(verdict.Renew(file, header, func(height, trust int64) ([]byte, error) {
		return ann.Above(ctx, height, trust)
	}))
	if again, err := verdict.Verify(renewed, verdict.Options{Header: header}); err != nil ||
		again.Answer.Height != v.Answer.Height {
		t.Errorf("renewed: %v", err)
	}
	if attack, err := verify.Contradiction(file, renewed, w.root); attack != nil || err != nil {
		t.Errorf("a file contradicts its renewal: %v", err)
	}

	// The role's own key needs no token, and no node that could sign for it.
	key := sure(keys.FromSigner("alice", w.key))
	file = sure(sure(w.client(t, "").NewSigner(ctx, key, "alice")).Attest(ctx, "TABLE bills", nil))
	if v := sure(verdict.VerifyWithRoot(file, w.root, verify.Options{})); v.Attested.Role != "alice" ||
		len(v.Answer.Rows) != 0 {
		t.Errorf("without a subject: %+v", v)
	}
}

func (w shop) formOfProofs(t *testing.T) {
	w.exec(t, `CREATE TABLE rates (n int); GRANT SELECT ON rates TO PUBLIC;
		CREATE VIEW amounts AS SELECT amount FROM bills; GRANT SELECT ON amounts TO PUBLIC`)
	w.tokens["weir"], _, _ = authn.CreateToken(w.home, authn.Token{Role: "weir"})
	for _, c := range []struct{ who, query, want string }{
		{"weir", "TABLE rates", "self-contained"},
		{"", "TABLE rates", "self-contained"},
		{"weir", "SELECT current_user", "attested"},
		{"weir", "SELECT count(*) FROM rates, calls", "attested"},
		{"ann", "TABLE amounts", "attested"},
		{"ann", "SELECT 1 FROM bills AS OF HEIGHT " + fmt.Sprint(newest(t, w.network)), "0A000"},
		{"", "TABLE amounts", "28000"},
	} {
		file, err := w.client(t, c.who).Prove(t.Context(), c.query)
		got := "self-contained"
		if e, ok := errors.AsType[*api.Error](err); ok && strings.Contains(e.Hint, "--self-contained") {
			got = e.SQLState
		} else if verify.IsAttested(sure(file, err)) {
			got = "attested"
		}
		if got != c.want {
			t.Errorf("%s as %q: %s, want %s", c.query, c.who, got, c.want)
		}
	}
}
