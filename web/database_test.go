package web_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/web/verify/verifytest"
)

const notes = `CREATE TABLE notes (t text, n int); INSERT INTO notes VALUES ('in %s', 1)`

// The shared database and a private one have the same table, with different rows.
func TestPrivateDatabaseInBrowser(t *testing.T) {
	longtest.Require(t, "drives a browser")
	verifytest.UseFresh(t)
	key, err := client.GenerateKey("weir")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, func(g *auth.Genesis) {
		g.ProtocolVersion = protocol.Newest
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
	})
	c := openConsole(t, n, fmt.Sprintf(notes, "weir")+"; CREATE DATABASE ab")
	c.conn, err = pgconn.Connect(t.Context(), strings.TrimSuffix(n.DSN("weir"), "weir")+"ab")
	if err != nil {
		t.Fatal(err)
	}
	c.exec(fmt.Sprintf(notes, "ab"))

	c.open("", 1280, 800)
	c.has("select.database option", "ab")
	c.has(".readers", "Every node of the network can read it.")
	c.Run(`(() => { const choice = document.querySelector("select.database");
		choice.value = "ab"; choice.dispatchEvent(new Event("change")); })()`)
	c.Until(`location.pathname === "/db/ab/" && document.title.includes("ab")`)
	c.Home += "/db/ab"
	for _, page := range []string{"", "data", "data/notes", "check", "graph", "changes", "network"} {
		c.open(page, 390, 800)
		c.has("footer", "unverified")
		c.Until(`document.querySelector("select.database").value === "ab"`)
		c.has(".readers", "Only the nodes of weir can read it.")
		c.fits("html")
		c.shoot("database-" + strings.ReplaceAll(page, "/", "-"))
	}
	c.has("tr", "weirmember")
	c.open("wall/notes?trust="+c.genesisHash, 1280, 800)
	c.has("h1", "in ab")
	c.Shows("Verified in this page", "Only the nodes of weir can read it.")

	c.open("ask", 1280, 800)
	c.enter("UPDATE notes SET n = 2 RETURNING t")
	c.Choose(".keyfile input", keyFile(t, key, false))
	c.press("Sign and run as weir")
	c.press("Yes, sign")
	c.has(".signing td", "in ab")
	c.enter("SELECT t || n FROM ab.public.notes")
	c.has("td", "in ab2")
	c.press("Prove it")
	c.Choose(".choose input", n.GenesisFile())
	c.Shows("Proven.", "private database ab of weir", "1 of 1 members signed", "--database ab")
	c.shoot("database-proof")

	const elsewhere = `performance.getEntriesByType("resource").map((r) => new URL(r.name).pathname)
		.filter((path) => !path.startsWith("/db/ab/") && path !== "/v1/signin").join()`
	if got := c.Run(elsewhere); got != "" {
		t.Errorf("the page has requested %s", got)
	}
	const sharedProof = `(async () => {
		const { verifyFile } = await import("/db/ab/console/lib/proof.js");
		const answer = await fetch("/v1/prove", { method: "POST", body: '{"sql": "TABLE notes"}',
			headers: { "Content-Type": "application/json" } });
		return (await verifyFile(new Uint8Array(await answer.arrayBuffer()))).refused?.message ?? "";
	})()`
	if got := c.Run(sharedProof).(string); !strings.Contains(got, "private database") {
		t.Errorf("a proof from the shared database is refused with %q", got)
	}

	c.Home += "c"
	c.open("", 1280, 800)
	c.Shows(`"abc" does not exist`)
}
