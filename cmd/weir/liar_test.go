package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"weir/client/verdict"
	"weir/testnet/liar"
)

// fetchAndVerify fetches a proof with one command, and returns what weir verify then reports.
func (o *operated) fetchAndVerify(q liar.Question, fetch ...string) (string, error) {
	out := filepath.Join(q.Home, "out")
	if status, text := o.weir(append(fetch, out, "--node", q.URL)...); status != exitDone {
		return "", errors.New(text)
	}
	status, text := o.weir("verify", out, "--trust", q.Genesis, "--remember=false", "--output", "json")
	var v struct {
		verdict.Verdict
		Rows int
	}
	_, object, _ := strings.Cut(text, "{") // after any progress bar
	if err := json.Unmarshal([]byte("{"+object), &v); status != exitDone || err != nil {
		o.t.Fatalf("weir %s has written what weir verify refuses: %s", fetch[0], text)
	}
	switch q.Kind {
	case liar.Query:
		return *v.Answer.Rows[0][0], nil
	case liar.Lineage:
		return fmt.Sprint(len(v.Lineage.Rows)), nil
	case liar.Scan:
		return fmt.Sprint(v.Rows), nil
	}
	return "", nil
}

func TestCommandsRefuseEveryLie(t *testing.T) {
	node, o := liar.Start(t), &operated{t: t}
	check := func(kind liar.Kind, command func(q liar.Question) []string) {
		node.Check(t, func(q liar.Question) (string, error) {
			return o.fetchAndVerify(q, command(q)...)
		}, kind)
	}
	check(liar.Query, func(q liar.Question) []string {
		return []string{"prove", q.Subject, "--search-path", "public", "-o"}
	})
	check(liar.Lineage, func(q liar.Question) []string {
		return []string{"why", q.Subject, "--complete", "--proof"}
	})
	check(liar.Lineage, func(q liar.Question) []string {
		return []string{"why", q.Subject, "--deep", "--home", q.Home, "--complete", "--proof"}
	})
	check(liar.Consistency, func(q liar.Question) []string {
		return []string{"prove", "--consistency", q.Subject, "--from", fmt.Sprint(q.From), "-o"}
	})
	check(liar.Scan, func(q liar.Question) []string {
		return []string{"export", q.Subject, "--format", "iceberg", "--trust", q.Genesis, "--to"}
	})

	node.CheckUnaffected(t, func(q liar.Question) (string, error) {
		out := o.must("subscribe", q.Subject, "--snapshot", "--once", "--prove", "--trust", q.Genesis,
			"--node", q.URL, "--home", q.Home)
		return fmt.Sprint(strings.Count(out, " id=")), nil
	}, liar.Scan)

	// Without --search-path, a lie about the path must at least come with a note.
	node.Check(t, func(q liar.Question) (string, error) {
		_, text := o.weir("prove", q.Subject, "-o", filepath.Join(q.Home, "noted"), "--node", q.URL)
		if strings.Contains(text, "in the schema evil first") {
			return "", errors.New(text)
		}
		return o.fetchAndVerify(q, "prove", q.Subject, "-o")
	}, liar.Query)

	t.Run("different queries print differently", func(t *testing.T) { testPrintedQueries(t, node) })
}

func testPrintedQueries(t *testing.T, node *liar.Node) {
	o, file := &operated{t: t}, filepath.Join(t.TempDir(), "answer.weir")
	node.Exec("CREATE TABLE bids\u200b (amount int)", "CREATE TABLE b\u0456ds (amount int)",
		"CREATE STREAM \"s\nproven\" (n int)")
	for query, want := range map[string]string{
		"TABLE bids -- all\nLIMIT 1":  `^TABLE bids -- all\\nLIMIT 1\n`,
		"TABLE bids -- all\\nLIMIT 1": `^TABLE bids -- all\\\\nLIMIT 1\n`,
		"TABLE bids\u200b":            `^TABLE bids\\u200B\n`,
		"TABLE b\u0456ds":             `\nuses table public."b\\u0456ds", owned by weir\n`,
		`TABLE "acme.orders"`:         `\nsigned at 2.*Z\nuses table public."acme.orders", owned`,
	} {
		o.must("prove", query, "-o", file, "--node", node.URL)
		out := o.must("verify", file, "--trust", node.Honest.GenesisFile(), "--remember=false")
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%q is printed as\n%s", query, out)
		}
	}
	lake := t.TempDir()
	o.must("export", `public."acme.orders"`, "--format", "iceberg", "--to", lake, "--node", node.URL)
	want := regexp.MustCompile(`1 row of public."acme.orders", as of block \d+\nsigned at 2.*Z\n`)
	out := o.must("verify", lake, "--trust", node.Honest.GenesisFile(), "--remember=false")
	if !want.MatchString(out) {
		t.Errorf("an export is printed as\n%s", out)
	}
	var v verdict.Verdict
	if err := o.read(&v, "verify", file, "--trust", node.Honest.GenesisFile()); err != nil {
		t.Fatal(err)
	}
	o.must("prove", "--consistency", "s\nproven", "--from", fmt.Sprint(v.Answer.Height), "-o", file,
		"--node", node.URL)
	out = o.must("verify", file, "--trust", node.Honest.GenesisFile(), "--remember=false")
	if !strings.HasPrefix(out, `Stream "s\nproven" (relation`) {
		t.Errorf("a name has added a line:\n%s", out)
	}
}
