package liar

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"weir/client"
	"weir/client/api"
	"weir/client/verify"
	"weir/light/deep"
)

type prover = func(context.Context) (*verify.Evidence, error)

func build(ctx context.Context, proof prover) ([]byte, error) {
	e, err := proof(ctx)
	if err != nil {
		return nil, err
	}
	return verify.Build(e)
}

// prepare creates what the lies are about, and returns them.
func (n *Node) prepare() []lie {
	n.Exec("CREATE SCHEMA evil", "CREATE SCHEMA acme")
	return slices.Concat(n.heightLies(), n.nameLies(), n.textLies(), n.erasureLies(),
		n.lineageLies(), n.relationLies(), n.fileLies())
}

// proofOf returns the honest proof of a query, after some changes.
func (n *Node) proofOf(query, path string, changes ...func(*verify.Evidence)) prover {
	return proofFor(n.client, query, path, changes...)
}

func proofFor(c *client.Client, query, path string, changes ...func(*verify.Evidence)) prover {
	return func(ctx context.Context) (*verify.Evidence, error) {
		file, err := c.ProveRanges(api.WithSearchPath(ctx, api.SearchPath{List: path}), query)
		return changed(file, err, changes)
	}
}

// lineageOf is proofOf for a complete lineage.
func (n *Node) lineageOf(query string, changes ...func(*verify.Evidence)) prover {
	return func(ctx context.Context) (*verify.Evidence, error) {
		l, err := n.client.Why(ctx, query, api.WhyOptions{Complete: true})
		if err != nil {
			return nil, err
		}
		return changed(l.Proof, nil, changes)
	}
}

func changed(file []byte, err error, changes []func(*verify.Evidence)) (*verify.Evidence, error) {
	if err != nil {
		return nil, err
	}
	e, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	for _, change := range changes {
		change(e)
	}
	return e, nil
}

// now returns the honest proof of a query in the current state.
func (n *Node) now(query string) *verify.Evidence {
	e, err := n.proofOf(query, "")(n.t.Context())
	n.must(err)
	return e
}

func known(e *verify.Evidence) prover {
	return func(context.Context) (*verify.Evidence, error) { return e, nil }
}

// labelled replaces the SQL text, which no signature covers.
func labelled(text string) func(*verify.Evidence) {
	return func(e *verify.Evidence) { e.SQL = text }
}

func (n *Node) heightLies() []lie {
	const query = "SELECT n FROM stock"
	n.Exec("CREATE TABLE stock (n int)", "INSERT INTO stock VALUES (100)")
	old := n.now(query)
	n.Exec("UPDATE stock SET n = 0")
	return []lie{{
		name: "an old state", kind: Current, subject: query, truth: "0",
		proof: known(old),
	}}
}

func (n *Node) nameLies() []lie {
	const query = "SELECT n FROM balance"
	n.Exec("CREATE TABLE balance (n int)", "INSERT INTO balance VALUES (5)",
		"CREATE TABLE evil.balance (n int)", "INSERT INTO evil.balance VALUES (1000000)",
		`CREATE TABLE "Balance" (n int)`, `INSERT INTO "Balance" VALUES (7)`)
	about := func(name string, proof prover) lie {
		return lie{name: name, kind: Query, subject: query, truth: "5", proof: proof}
	}
	return []lie{
		about("another search path", n.proofOf(query, "evil")),
		about("another organisation's search path", n.proofOf(query, "evil,public")),
		about("a table in another schema", n.proofOf("SELECT n FROM evil.balance", "", labelled(query))),
		about("a table of a similar name", n.proofOf(`SELECT n FROM "Balance"`, "", labelled(query))),
	}
}

func (n *Node) textLies() []lie {
	const (
		one     = "SELECT amount FROM bids WHERE amount = 10"
		highest = "SELECT amount FROM (SELECT amount FROM bids ORDER BY amount DESC) top LIMIT 1"
	)
	n.Exec("CREATE TABLE bids (amount int PRIMARY KEY)", "INSERT INTO bids VALUES (10), (20), (30)")
	return []lie{{
		name: "another parameter", kind: Query, subject: one, truth: "10",
		proof: n.proofOf("SELECT amount FROM bids WHERE amount = 20", ""),
	}, {
		name: "the older planner", kind: Query, subject: highest, truth: "30",
		proof: n.proofOf("SELECT amount FROM bids LIMIT 1", "", labelled(highest)),
	}}
}

// erasureLies keeps batches that are then erased. The later erasure hides the earlier one from the
// status of the stream.
func (n *Node) erasureLies() []lie {
	at := func(offset int) string {
		return fmt.Sprint("SELECT url FROM clicks WHERE weir_offset = ", offset)
	}
	n.Exec("CREATE STREAM clicks (url text)")
	for _, url := range []string{"/ada", "/bob", "/eve", "/joe"} {
		n.Exec("INSERT INTO clicks VALUES ('" + url + "')")
	}
	first, last := n.now(at(0)), n.now(at(2))
	n.Exec("ERASE FROM clicks WHERE weir_offset = 0", "ERASE FROM clicks WHERE weir_offset = 2")
	rowsOf := func(old *verify.Evidence) func(*verify.Evidence) {
		return func(e *verify.Evidence) { e.SQL, e.Plan, e.Logs = old.SQL, old.Plan, old.Logs }
	}
	unproven := func(e *verify.Evidence) { e.Retention = nil }
	about := func(name string, offset int, truth string, changes ...func(*verify.Evidence)) lie {
		return lie{
			name: name, kind: Query, subject: at(offset), truth: truth,
			proof: n.proofOf(at(1), "", changes...),
		}
	}
	return []lie{
		about("the last erased rows", 2, refused, rowsOf(last), unproven),
		about("erased rows", 0, refused, rowsOf(first)),
		about("erased rows without the erasures", 0, refused, rowsOf(first), unproven),
		about("rows that may have been erased", 1, "/bob", unproven),
	}
}

func (n *Node) lineageLies() []lie {
	const query = "SELECT * FROM totals WHERE payer = 'ada'"
	n.Exec("CREATE STREAM payments (payer text, cents int)",
		"CREATE MATERIALIZED VIEW totals AS SELECT payer, sum(cents) FROM payments GROUP BY payer",
		"INSERT INTO payments VALUES ('ada', 900000), ('ada', -900000)",
		"INSERT INTO payments VALUES ('ada', 5), ('bob', 1)")
	about := func(name string, proof prover) lie {
		return lie{name: name, kind: Lineage, subject: query, truth: "4", proof: proof}
	}
	return []lie{
		about("inputs that cancel out are omitted", n.lineageOf(query, func(e *verify.Evidence) {
			stream := &e.Lineage.Relations[0]
			stream.Batches = stream.Batches[1:]
		})),
		about("the lineage of another row", n.lineageOf("SELECT * FROM totals WHERE payer = 'bob'")),
		about("no lineage", n.proofOf(query, "")),
	}
}

func (n *Node) relationLies() []lie {
	n.Exec("CREATE TABLE acme.orders (id int)", "INSERT INTO acme.orders VALUES (1), (2), (3)",
		`CREATE TABLE "acme.orders" (id int)`, `INSERT INTO "acme.orders" VALUES (666)`,
		`CREATE TABLE "Parts" (id int)`, `INSERT INTO "Parts" VALUES (1), (2)`,
		"CREATE TABLE parts (id int)", "CREATE TABLE evil.parts (id int)")
	n.common.From = n.now("SELECT 1").Height
	n.Exec("INSERT INTO parts VALUES (666)")
	n.now("SELECT 1") // the header of all these statements exists
	with := func(name string, kind Kind, subject, truth, parameter, value string) lie {
		return lie{
			name: name, kind: kind, subject: subject, truth: truth,
			parameters: map[string]string{parameter: value},
		}
	}
	return []lie{
		with("a table with a dot in its name", Scan, "acme.orders", "3", "name", `"acme.orders"`),
		with("a table in another case", Scan, "Parts", "2", "name", "parts"),
		with("a table in another schema", Scan, "PARTS", "1", "name", "evil.parts"),
		with("another stream", Consistency, "payments", "", "stream", "clicks"),
		with("a later height", Consistency, "payments", "", "from", fmt.Sprint(n.common.From+1)),
	}
}

// fileLies send a valid file of another kind, which does not decode as the one that was asked for.
func (n *Node) fileLies() []lie {
	const query, row = "SELECT n FROM balance", "SELECT * FROM totals WHERE payer = 'ada'"
	ctx := n.t.Context()
	other, _, err := new(deep.Prover).Prove(ctx, n.client, "SELECT * FROM totals WHERE payer = 'bob'")
	n.must(err)
	consistency, err := n.client.Consistency(ctx, "clicks", n.common.From)
	n.must(err)
	about := func(name string, kind Kind, subject, truth string, answer any) lie {
		return lie{name: name, kind: kind, subject: subject, truth: truth, reply: func(
			[]byte, func([]byte) []byte,
		) (int, any) {
			return http.StatusOK, answer
		}}
	}
	return []lie{
		about("a deep proof of another query", Query, query, "5", other),
		about("a consistency proof for a query", Query, query, "5", consistency),
		about("a deep proof of another row", Lineage, row, "4", api.Lineage{Proof: other}),
		about("a deep proof for a stream", Consistency, "payments", "", other),
	}
}
