package liar

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"weir/app/units"
	"weir/client"
	"weir/client/api"
	"weir/client/ranges"
	"weir/client/verify"
	"weir/node/authn"
)

// The subjects of two customers. The keys of ann sort before those of bob, so the gap before his
// first row is where hers would be if her group had his tag.
const ann, bob = "weir/ann", "weir/bob"

// blindedLies leave out rows of the customer ann, or show her those of bob.
func (n *Node) blindedLies(signer *client.Signer) []lie {
	n.sign(signer, "CREATE ROLE customers")
	n.Exec("CREATE TABLE bills (customer text, month int, n int, PRIMARY KEY (customer, month))",
		"ALTER TABLE bills ENABLE ROW LEVEL SECURITY, SET (blinded = true)",
		"CREATE POLICY own ON bills USING (customer = current_subject())",
		"GRANT SELECT ON bills TO customers",
		"INSERT INTO bills VALUES ('weir/ann', 1, 1), ('weir/ann', 2, 2), ('weir/bob', 1, 900)",
		"CREATE TABLE dues (k int PRIMARY KEY, n int)", "INSERT INTO dues VALUES (1, 10), (2, 20)",
		"GRANT SELECT ON dues TO PUBLIC")
	asAnn := n.readFor(ann)
	asBob, _ := n.customer(bob)

	const (
		all       = "SELECT coalesce(sum(n), 0) FROM bills"
		hers, his = all + " WHERE customer = 'weir/ann'", all + " WHERE customer = 'weir/bob'"
		owed      = "SELECT sum(n) + (SELECT sum(n) FROM dues) FROM bills"
	)
	rowsOf := func(name string, c *client.Client, query string) lie {
		other, err := proofFor(c, query, "")(n.t.Context())
		n.must(err)
		return lie{
			name: name, kind: Query, subject: hers, truth: "3",
			proof: proofFor(asAnn, hers, "", func(e *verify.Evidence) { e.Ranges = other.Ranges }),
		}
	}
	selecting := func(name, with, query, truth string) lie {
		return lie{
			name: name, kind: Own, subject: query, truth: truth, proof: proofFor(asAnn, with+query, ""),
		}
	}
	toBob := func(key []byte) []byte { return bytes.Replace(key, []byte(ann), []byte(bob), 1) }
	return []lie{
		rowsOf("some of her rows", asAnn, hers+" AND month > 1"),
		rowsOf("another customer's rows", asBob, his),
		rowsOf("a gap in another customer's rows", asBob, his+" AND month < 0"),
		selecting("a selection by another column",
			"WITH bills AS (SELECT * FROM bills WHERE month = '1') ", hers, "3"),
		selecting("a selection from a table that is not blinded", "WITH bills AS (SELECT * FROM bills "+
			"WHERE customer = 'weir/ann'), dues AS (SELECT * FROM dues WHERE k = '1') ", owed, "33"),
		{
			name: "a selection of another customer", kind: Subject, subject: all, truth: "3",
			proof: proofFor(asBob, all, ""),
		},
		n.groupLie("the end of her group", asAnn, func(t *ranges.Tree) {
			t.Lo = append(slices.Clone(t.Lo), 0xfe)
		}),
		n.groupLie("another group", asBob, func(t *ranges.Tree) {
			t.Lo, t.Hi = toBob(t.Lo), toBob(t.Hi)
		}),
		n.groupLie("a gap in another group", asBob, func(t *ranges.Tree) {
			t.Lo, t.Hi = toBob(t.Lo), append(toBob(t.Lo), 0)
		}),
	}
}

// readFor makes all clients read for a customer, and returns her client of the honest node.
func (n *Node) readFor(subject string) *client.Client {
	c, token := n.customer(subject)
	n.token, n.common.Customer = token, subject
	n.common.Token = filepath.Join(n.t.TempDir(), "token")
	n.must(os.WriteFile(n.common.Token, []byte(token), 0o600))
	return c
}

// customer returns a client of the honest node with the token of a subject, and that token.
func (n *Node) customer(subject string) (*client.Client, string) {
	issuer, err := authn.OpenIssuer(n.Honest.Home, "customers")
	n.must(err)
	token, err := issuer.Issue(subject, time.Now().Add(24*time.Hour))
	n.must(err)
	c, err := client.New(n.client.Node())
	n.must(err)
	n.must(c.Authorize(token))
	return c, token
}

// groupLie answers a request for a blinded range with what a customer gets for another range.
func (n *Node) groupLie(name string, c *client.Client, change func(*ranges.Tree)) lie {
	reply := func(request []byte, honest func([]byte) []byte) (int, any) {
		q, err := ranges.DecodeRequest(request)
		if err != nil || len(q.Trees) != 1 || q.Trees[0].Unit.Kind() != units.KindBlinded {
			return http.StatusOK, honest(request)
		}
		end := q.Trees[0].Hi
		change(&q.Trees[0])
		var a *ranges.Answer
		b, err := c.Ask(n.t.Context(), http.MethodPost, api.PathRanges, q.Append(nil))
		if err == nil {
			a, err = ranges.DecodeAnswer(b)
		}
		if err != nil || a.Parts[0].Kind != ranges.Blinded {
			n.t.Errorf("%s: the honest node sends no blinded range: %v", name, err)
			return http.StatusInternalServerError, api.Error{}
		}
		a.Parts[0].End = end
		return http.StatusOK, a.Append(nil)
	}
	return lie{name: name, kind: Group, subject: "bills", truth: "3", reply: reply}
}
