package liar

import (
	"context"
	"encoding/hex"
	"net/http"
	"slices"
	"testing"

	"weir/app/attestation"
	"weir/client"
	"weir/client/api"
	"weir/client/verify"
	"weir/node/authn"
)

// The queries of the customer ann. No self-contained file can prove those that read her bill.
const (
	herBill    = "SELECT sum(n) FROM bills"
	withCaveat = herBill + " WHERE EXISTS (SELECT FROM shares)"
	unshared   = "SELECT count(*) FROM parts"
)

// StartAttesting is Start for the lies about attested answers. Its questions have Attested set.
func StartAttesting(t *testing.T) *Node {
	n, other := startBilling(t), startBilling(t)
	n.common.Attested, n.common.ApprovedBy = true, "beta"
	asAnn := n.readFor(ann)
	asBob, _ := n.customer(bob)
	foreign := n.attestedNow(other.readFor(ann), herBill)
	old := n.attestedNow(asAnn, herBill)
	n.Exec("UPDATE bills SET n = 12 WHERE customer = 'weir/ann'", "INSERT INTO parts VALUES (4)")
	agreed, err := attestation.Decode(old.Document)
	n.must(err)
	n.common.From, n.common.Rules = n.now("SELECT 1").Height, hex.EncodeToString(agreed.Rules.Hash[:])

	about := func(name string, kind Kind, file attester) lie {
		return attestedLie(name, kind, herBill, "12", file)
	}
	hers := attestedFor(asAnn, herBill, "")
	n.lies = slices.Concat(documentLies(asAnn, asBob, agreed), []lie{
		about("another query", Query, attestedFor(asAnn, herBill+" WHERE n < 0", "")),
		about("another search path", Query, attestedFor(asAnn, herBill, "public,pg_catalog")),
		about("another customer", Subject, attestedFor(asBob, herBill, "")),
		about("another role", Subject, attestedFor(n.owner(), herBill, "")),
		about("an old answer", Current, recorded(old)),
		about("another network", Query, recorded(foreign)),
		about("an old answer under a new header", Query, hers.with(func(p *verify.AttestedProof) {
			p.Salt, p.Document, p.Path = old.Salt, old.Document, old.Path
		})),
		attestedLie("an attested answer in place of rows", SelfContained, unshared, "3",
			attestedFor(asAnn, unshared, "")),
	})
	return n
}

// documentLies change what the validators have attested, and keep the rest of the file.
func documentLies(asAnn, asBob *client.Client, agreed *attestation.Document) []lie {
	type document = attestation.Document
	hers, caveated := attestedFor(asAnn, herBill, ""), attestedFor(asAnn, withCaveat, "")
	return []lie{
		attestedLie("another answer", Query, herBill, "12",
			hers.saying(func(d *document) { d.Rows[0][0] = new("1") })),
		attestedLie("a relabelled query", Query, herBill, "12",
			caveated.saying(func(d *document) { d.SQL = herBill })),
		attestedLie("a relabelled customer", Query, herBill, "12",
			attestedFor(asBob, herBill, "").saying(func(d *document) { d.Subject = ann })),
		attestedLie("no policies", Query, herBill, "12",
			hers.saying(func(d *document) { d.Policies = nil })),
		attestedLie("no caveats", Query, withCaveat, "12",
			caveated.saying(func(d *document) { d.Failed = nil })),
		attestedLie("the agreed rules", Agreed, withCaveat, refused,
			caveated.saying(func(d *document) { d.Rules = agreed.Rules })),
		attestedLie("the agreed hash without its rules", Agreed, herBill, "12",
			hers.saying(func(d *document) { d.Rules.Objects = nil })),
		attestedLie("a further approver", Approved, herBill, refused,
			hers.saying(func(d *document) { d.Rules.Objects[0].Approvers = []string{"beta"} })),
	}
}

// startBilling runs a network in which a policy shows each customer her own bill, and a view omits
// a failed row.
func startBilling(t *testing.T) *Node {
	n, signer := startSigning(t)
	n.sign(signer, "CREATE ROLE customers")
	n.Exec(`CREATE TABLE bills (customer text PRIMARY KEY, n int);
		INSERT INTO bills VALUES ('weir/ann', 1), ('weir/bob', 900);
		ALTER TABLE bills ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own ON bills USING (customer = current_subject());
		CREATE TABLE parts (n int); INSERT INTO parts VALUES (0), (2);
		CREATE MATERIALIZED VIEW shares WITH (on_error = 'warn') AS SELECT 8 / n FROM parts;
		GRANT SELECT ON bills, parts, shares TO customers`)
	return n
}

// owner returns a client of the honest node with a token of the role weir.
func (n *Node) owner() *client.Client {
	token, _, err := authn.CreateToken(n.Honest.Home, authn.Token{Role: "weir"})
	n.must(err)
	c, err := client.New(n.Honest.URL())
	n.must(err)
	n.t.Cleanup(c.Close)
	n.must(c.Authorize(token))
	return c
}

// attester returns the content of an attested file.
type attester func(context.Context) (*verify.AttestedProof, error)

// attestedFor returns the honest answer to a query for the reader of a client.
func attestedFor(c *client.Client, query, path string) attester {
	return func(ctx context.Context) (*verify.AttestedProof, error) {
		file, err := c.ProveAs(api.WithSearchPath(ctx, api.SearchPath{List: path}), api.Attested, query)
		if err != nil {
			return nil, err
		}
		return verify.DecodeAttested(file)
	}
}

func (n *Node) attestedNow(c *client.Client, query string) *verify.AttestedProof {
	p, err := attestedFor(c, query, "")(n.t.Context())
	n.must(err)
	return p
}

func recorded(p *verify.AttestedProof) attester {
	return func(context.Context) (*verify.AttestedProof, error) { return p, nil }
}

// with changes the file.
func (a attester) with(change func(*verify.AttestedProof)) attester {
	return func(ctx context.Context) (*verify.AttestedProof, error) {
		p, err := a(ctx)
		if err == nil {
			change(p)
		}
		return p, err
	}
}

// saying changes the document.
func (a attester) saying(change func(*attestation.Document)) attester {
	return func(ctx context.Context) (*verify.AttestedProof, error) {
		p, err := a(ctx)
		if err != nil {
			return nil, err
		}
		d, err := attestation.Decode(p.Document)
		if err != nil {
			return nil, err
		}
		change(d)
		p.Document = d.Encode()
		return p, nil
	}
}

func attestedLie(name string, kind Kind, query, truth string, file attester) lie {
	return lie{name: name, kind: kind, subject: query, truth: truth, attested: file}
}

// tellAttested sends the file of a lie. A client may first ask for a self-contained proof, which it
// then gets honestly, unless the lie is about that.
func (n *Node) tellAttested(l *lie, w http.ResponseWriter, r *http.Request, honest http.Handler) {
	form := api.ProofForm(r.URL.Query().Get("form"))
	if form != api.Attested && form != api.AutoForm && l.kind != SelfContained {
		honest.ServeHTTP(w, r)
		return
	}
	p, err := l.attested(r.Context())
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	n.told.Add(1)
	_, _ = w.Write(p.Encode())
}
