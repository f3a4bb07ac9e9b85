package node_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/app/tx"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/nodetest"
	"weir/node/oidc/oidctest"
	"weir/node/writepath"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

func customerToken(t *testing.T, n *network, role, subject string) string {
	t.Helper()
	return sure(sure(authn.OpenIssuer(n.home, role)).Issue(subject, time.Now().Add(time.Hour)))
}

func connectCustomer(t *testing.T, n *network, role, subject string) *pgconn.PgConn {
	t.Helper()
	return sure(n.login(t, "token:"+role, customerToken(t, n, role, subject))).PgConn()
}

// customerBills has rows before its policy, so that the backfill must fence their subjects.
const customerBills = `
	CREATE TABLE bills (customer text DEFAULT current_subject(), month int, amount int,
		PRIMARY KEY (customer, month));
	CREATE STREAM calls (customer text DEFAULT current_subject(), n int);
	INSERT INTO bills VALUES ('weir/ann', 1, 10), ('weir/ann', 2, 20), ('weir/bob', 1, 5),
		('weir/ann` + marker + `', 1, 7), ('weir/` + marker + `', 1, 7), ('other/ann', 1, 9);
	CREATE MATERIALIZED VIEW totals AS SELECT customer, sum(amount) FROM bills GROUP BY 1;
	CREATE MATERIALIZED VIEW chosen AS SELECT customer, sum(amount) FROM bills GROUP BY 1;
	GRANT ALL ON bills TO alice; GRANT SELECT, INSERT ON calls TO alice;
	GRANT SELECT ON totals, chosen TO alice;
	ALTER TABLE calls ENABLE ROW LEVEL SECURITY;
	ALTER TABLE bills ENABLE ROW LEVEL SECURITY, SET (blinded = true);
	ALTER TABLE totals ENABLE ROW LEVEL SECURITY, SET (blinded = true);
	ALTER TABLE chosen ENABLE ROW LEVEL SECURITY, SET (blinded = true)`

const customerPolicies = `
	CREATE POLICY own ON bills USING (customer = current_subject());
	CREATE POLICY own ON calls USING (customer = current_subject());
	CREATE POLICY own ON totals USING (current_subject() = customer);
	CREATE POLICY own ON chosen USING (customer = current_setting('app.who', true))`

// shop is a node whose role alice has customers. Its tokens are by the customers' names.
type shop struct {
	billing
	key ed25519.PrivateKey // of the role
}

func newShop(t *testing.T) shop {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	public, private, _ := ed25519.GenerateKey(nil)
	w := shop{billing{leakProbe: &leakProbe{tokens: map[string]string{}}}, private}
	w.network = makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers,
		func(g *auth.Genesis) {
			g.Roles[1].Keys = []auth.RoleKey{{Key: auth.Key(public), Writers: []string{auth.AnyWriter}}}
		})
	w.serve(t, &config.Access{TrustLocal: true})
	w.owner = w.connect(t)
	w.exec(t, customerBills, customerPolicies)
	for _, name := range []string{"ann", "bob", "new"} {
		w.tokens[name] = customerToken(t, w.network, "alice", "weir/"+name)
	}
	w.root = sure(verify.ParseTrust("", w.request(t, "", api.PathGenesis, nil)))
	w.keepBusy(t)
	return w
}

func TestCustomers(t *testing.T) {
	w := newShop(t)
	t.Run("proofs", w.proofs)
	t.Run("attested answers", w.attested)
	t.Run("form of proofs", w.formOfProofs)
	t.Run("light", w.light)
	t.Run("sessions", w.sessions)
	t.Run("feeds", w.feeds)
	t.Run("signers", w.signers)
	t.Run("tokens", w.badTokens)
	t.Run("defaults of a load", w.loadDefaults)
}

func (w shop) proofs(t *testing.T) {
	w.proves(t, "ann", "TABLE bills", "[[weir/ann,1,10],[weir/ann,2,20]]")
	w.proves(t, "bob", "TABLE bills", "[[weir/bob,1,5]]")
	w.proves(t, "ann", "SELECT sum FROM totals WHERE customer = 'weir/ann'", "[[30]]")
	w.proves(t, "ann", "SELECT * FROM bills WHERE customer = 'weir/bob'", "42501")
	w.proves(t, "ann", "SELECT * FROM bills WHERE customer = current_subject()", "current_subject")
	w.proves(t, "ann", "SET STATEMENT app.who = 'weir/bob' FOR TABLE chosen", "42501")
	w.tokens["alice"], _, _ = authn.CreateToken(w.home, authn.Token{Role: "alice"})
	w.proves(t, "alice", "TABLE bills", "42501")

	w.proves(t, "new", "TABLE totals", "P0002")
	w.exec(t, "INSERT INTO bills VALUES ('weir/new', 1, 3)")
	w.proves(t, "new", "TABLE totals", "[[weir/new,3]]")
	w.exec(t, "DELETE FROM bills WHERE customer = 'weir/new'")
	w.proves(t, "new", "TABLE totals", "P0002") // the blinded tree has forgotten her

	// proves has searched the entire files for other customers, so also their rules.
	file := w.request(t, "ann", api.PathProve, sqlBody("TABLE totals"))
	if v := sure(verdict.VerifyWithRoot(file, w.root, verify.Options{})); v.Rules == nil ||
		len(v.Rules.Objects) != 2 || bytes.Contains(file, []byte("bob")) {
		t.Errorf("the rules of a customer's proof: %+v", v.Rules)
	}
}

func (w shop) light(t *testing.T) {
	ann := nodetest.Connect(t, roleDSN("alice", w.lightNode(t, "ann")))
	expectOutcome(t, ann, "TABLE bills", "SELECT 2 [[weir/ann 1 10] [weir/ann 2 20]]")
	expectOutcome(t, ann, "SELECT sum, current_subject() FROM totals", "SELECT 1 [[30 weir/ann]]")
	expectOutcome(t, ann, "SELECT * FROM bills WHERE customer = 'weir/bob'", "42501")
	expectOutcome(t, ann, "SET app.who = 'weir/bob'; TABLE chosen", "42501")
}

func (w shop) sessions(t *testing.T) {
	ann := connectCustomer(t, w.network, "alice", "weir/ann")
	bob := connectCustomer(t, w.network, "alice", "weir/bob")
	expectOutcome(t, bob, "SELECT amount FROM bills WHERE month = 1", "SELECT 1 [[5]]")
	for _, c := range [][2]string{
		{"SET weir.subject = 'weir/bob'", "42704"},
		{"SELECT current_subject()", "SELECT 1 [[weir/ann]]"},
		{"SELECT amount FROM bills WHERE month = 1", "SELECT 1 [[10]]"},
		{"INSERT INTO bills (month) VALUES (3) RETURNING customer", "INSERT 0 1 [[weir/ann]]"},
		{"INSERT INTO bills VALUES ('weir/bob', 3)", "42501"},
		{"UPDATE bills SET customer = 'weir/bob' WHERE month = 3", "42501"},
		{"INSERT INTO calls (n) VALUES (1)", "INSERT 0 1 []"},
		{"INSERT INTO calls VALUES ('weir/bob', 1)", "42501"},
		{"BEGIN; SELECT * FROM bills FOR UPDATE; INSERT INTO calls (n) VALUES (2)", "INSERT 0 1 []"},
		{"DELETE FROM bills WHERE month = 3", "DELETE 1 []"},
		{"COMMIT", "COMMIT []"},
		{"TABLE calls", "SELECT 2 [[weir/ann 1] [weir/ann 2]]"},
		{"SELECT count(*) FROM bills WHERE random() < 2", "SELECT 1 [[2]]"},
		{"CREATE TEMP TABLE mine AS TABLE bills", "SELECT 2 []"},
		{"CREATE TABLE shared AS TABLE bills", "42501"},
		{"ALTER ROLE alice SET search_path = x", "42501"},
		{"CREATE PUBLICATION p FOR ALL TABLES", "0A000"},
		{fmt.Sprintf("SELECT pg_terminate_backend(%d)", bob.PID()), "42501"},
		{fmt.Sprintf("SELECT count(*) FROM pg_stat_activity WHERE pid = %d AND query ~ 'bills'",
			bob.PID()), "SELECT 1 [[0]]"},
	} {
		expectOutcome(t, ann, c[0], c[1])
	}
	expectOutcome(t, bob, "TABLE calls", "SELECT 0 []")
	w.exec(t, `CREATE TABLE notes (month int); INSERT INTO notes VALUES (1), (2);
		GRANT ALL ON notes TO alice; ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own ON notes
		USING (month IN (SELECT month FROM bills WHERE customer = current_subject()))`)
	expectOutcome(t, bob, "TABLE notes", "SELECT 1 [[1]]")
	expectOutcome(t, bob, "INSERT INTO notes VALUES (2)", "42501")
	expectOutcome(t, ann, "INSERT INTO notes VALUES (2)", "INSERT 0 1 []")
	expectOutcome(t, nodetest.Connect(t, roleDSN("alice", w.pg)),
		"SELECT count(*), current_subject() IS NULL FROM bills", "SELECT 1 [[0 t]]")
	lane := api.PathLane + "?role=alice&writer=gw/node0&relation=bills"
	wantMatch(t, string(w.request(t, "ann", lane, nil)), "42501")
}

func (w shop) feeds(t *testing.T) {
	before := newest(t, w.network)
	w.exec(t, "UPDATE bills SET amount = 4711 WHERE month = 1")
	path := changesPath("TABLE bills", before, newest(t, w.network))
	for name, other := range map[string]string{"ann": "bob", "bob": "ann"} {
		var ticket api.Ticket
		sure(0, json.Unmarshal(w.request(t, name,
			strings.Replace(path, api.PathChanges, api.PathTickets, 1), []byte{}), &ticket))
		for _, got := range [][]byte{
			w.request(t, name, path, nil), w.request(t, "", path+"&ticket="+ticket.Ticket, nil),
		} {
			if wantMatch(t, string(got), name+`",.*4711`); shows(got) ||
				bytes.Contains(got, []byte("weir/"+other)) {
				t.Errorf("the feed of %s: %s", name, got)
			}
		}
	}
}

// signers checks that validators accept only subjects of the signer's organisation.
func (w shop) signers(t *testing.T) {
	domain := tx.Domain{ChainID: w.root.Genesis.ChainID, GenesisHash: w.root.Genesis.Hash}
	long := "weir/" + strings.Repeat("x", tx.MaxSubjectBytes-len("weir/"))
	for i, c := range [][3]string{
		{"weir/eve", "INSERT INTO bills (month) VALUES (1)", `"height"`},
		{long, "INSERT INTO bills (month) VALUES (1)", `"height"`},
		{long + "x", "INSERT INTO bills (month) VALUES (1)", "limit is 256"},
		{"other/ann", "DELETE FROM bills", "cannot vouch"},
		{"ann", "DELETE FROM bills", "organisation/name"},
		{"weir/eve", "CREATE TABLE t (n int)", "42501"},
	} {
		raw, err := writepath.Sign(w.key, domain, &weirv1.Header{
			Role: "alice", Subject: c[0], Nonce: uint64(i + 1), Quota: 100_000,
			ValidUntil: uint64(newest(t, w.network) + 100),
			Operations: []*weirv1.Operation{
				{Kind: &weirv1.Operation_Statement{Statement: &weirv1.Statement{Sql: c[1]}}},
			},
		}, nil)
		if err == nil {
			raw = w.request(t, "", api.PathTx, raw)
		}
		wantMatch(t, fmt.Sprintf("%s %v", raw, err), c[2])
	}
	w.tokens["long"] = customerToken(t, w.network, "alice", long)
	w.proves(t, "long", "SELECT month FROM bills", "[[1]]")
}

func (w shop) badTokens(t *testing.T) {
	refused := func(token, why string) {
		t.Helper()
		got := withToken("POST", w.http+api.PathQuery, token, `{"sql": "TABLE bills"}`)
		wantMatch(t, got, "^401", why)
		_, err := w.login(t, "token:alice", token)
		wantMatch(t, err, "28000", why)
	}
	issuer, parts := sure(authn.OpenIssuer(w.home, "alice")), strings.Split(w.tokens["ann"], ".")
	refused(customerToken(t, w.network, "alice", "other/ann"), "cannot vouch")
	refused(sure(issuer.Issue("weir/ann", time.Now().Add(-time.Second))), "expired")
	refused(parts[0]+"."+strings.Split(w.tokens["bob"], ".")[1]+"."+parts[2], "not issued")
	refused(parts[0]+"."+parts[1]+".", "not issued")
	issuer.Role = "weir" // the key is for one role
	refused(sure(issuer.Issue("weir/ann", time.Now().Add(time.Hour))), "not issued")
	_, err := w.login(t, "token:weir", w.tokens["ann"])
	wantMatch(t, err, `gives the role "alice"`)

	sure(0, authn.RevokeSubject(w.home, "weir/ann"))
	refused(w.tokens["ann"], "revoked")
	expectOutcome(t, connectCustomer(t, w.network, "alice", "weir/ann"), "SELECT 1", "SELECT 1 [[1]]")
	sure(w.login(t, "token:alice", w.tokens["bob"]))
	sure(0, authn.RevokeIssuer(w.home, "alice"))
	refused(w.tokens["bob"], "not issued")
}

func (w shop) loadDefaults(t *testing.T) {
	w.exec(t, "CREATE TABLE docs (text text, org int DEFAULT current_setting('app.org')::int)",
		"SET app.org = 4")
	rows := strings.NewReader(strings.Repeat(strings.Repeat("x", 10_000)+"\n", 1000))
	sure(w.owner.PgConn().CopyFrom(t.Context(), rows, "COPY docs (text) FROM STDIN"))
	expectOutcome(t, w.owner.PgConn(), "SELECT sum(org) FROM docs", "SELECT 1 [[4000]]")
}

// certify returns a certificate for a name. If ca is nil, it is that of an authority.
func certify(ca *tls.Certificate, name string, life time.Duration) *tls.Certificate {
	public, private, _ := ed25519.GenerateKey(nil)
	c := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, IsCA: ca == nil,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(life),
		BasicConstraintsValid: true,
	}
	if ca == nil {
		ca = &tls.Certificate{Leaf: c, PrivateKey: private}
	}
	der := sure(x509.CreateCertificate(rand.Reader, c, ca.Leaf, public, ca.PrivateKey))
	return &tls.Certificate{
		Certificate: [][]byte{der}, PrivateKey: private, Leaf: sure(x509.ParseCertificate(der)),
	}
}

func TestSubjectsOfClaimsAndCertificates(t *testing.T) {
	n, p := makeNetworkOf(t, protocol.Drafted, func(*parameters) {}, withCustomers), oidctest.Start(t)
	ca := certify(nil, "customers", time.Hour)
	sure(0, os.WriteFile(filepath.Join(n.home, "ca.pem"),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Certificate[0]}), 0o600))
	sure(authn.MakeCertificate(n.home, "localhost"))
	sure(0, authn.SetPassword(n.home, "weir", "hunter2"))
	t.Setenv("PGPASSWORD", "hunter2")
	n.adjust = func(o *node.Options) {
		o.Access, o.Audit = &config.Access{}, config.DefaultAudit()
		o.TLS = config.TLS{Cert: authn.CertFile, Key: authn.KeyFile}
		o.Customers = config.Customers{Role: "alice", Claim: "sub", CA: "ca.pem"}
		o.OIDC = config.OIDC{Issuer: p.Issuer, ClientID: "weir", Roles: []config.RoleRule{
			{Claim: "sub", Value: "reports", Role: "alice"}, {Claim: "sub", Value: "reports", Role: "bob"},
		}}
	}
	n.start(t)
	execAll(t, n.connect(t), "CREATE TABLE t (n int)")
	const query = "SELECT current_subject()"
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(sure(os.ReadFile(filepath.Join(n.home, authn.CertFile))))
	ask := func(user, token string, cert *tls.Certificate, overWire, overHTTP string) {
		t.Helper()
		c := sure(pgconn.ParseConfig(n.url()))
		c.User, c.Password, c.Fallbacks = user, token, nil
		if c.TLSConfig = (&tls.Config{RootCAs: roots, ServerName: "localhost"}); cert != nil {
			c.TLSConfig.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				return cert, nil
			}
		}
		web := &http.Client{Transport: &http.Transport{TLSClientConfig: c.TLSConfig.Clone()}}
		defer web.CloseIdleConnections()
		conn, err := pgconn.ConnectConfig(t.Context(), c)
		got := fmt.Sprint(err)
		if err == nil {
			got, _ = outcomeOf(t, conn, query)
			_ = conn.Close(t.Context())
		}
		body := bytes.NewReader(sqlBody(query))
		r := sure(http.NewRequest("POST", "https://"+n.http+api.PathProve, body))
		if err == nil {
			r.URL.Path = api.PathQuery // which, unlike proofs, also answers strangers
		}
		if token != "" {
			r.Header.Set("Authorization", "Bearer "+token)
		}
		res := sure(web.Do(r))
		defer res.Body.Close()
		wantMatch(t, got, overWire)
		wantMatch(t, string(sure(io.ReadAll(res.Body))), overHTTP)
	}
	token, ann := p.AccessToken("weir", "3600"), certify(ca, "ann", time.Hour)
	ask("oidc:alice", token, nil, "weir/reports", "weir/reports")
	ask("oidc:bob", token, nil, `\[\[\]\]`, "weir/reports") // HTTP takes the first role
	ask("alice", "", ann, "weir/ann", "weir/ann")
	ask("bob", "", ann, "password authentication failed", "cannot be proven")
	ask("alice", "", certify(ca, "ann", -time.Minute), "expired", "expired")
	ask("alice", "", certify(ca, "", time.Hour), "one common_name", "one common_name")
	ask("alice", "", certify(certify(nil, "customers", time.Hour), "ann", time.Hour),
		"password authentication failed", "requires authentication")
	wantMatch(t, string(sure(os.ReadFile(filepath.Join(n.home, "audit.jsonl")))),
		`"postgresql".*"certificate","role":"alice","subject":"weir/ann"`)
}
