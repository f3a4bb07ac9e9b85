package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/verdict"
	"weir/testnet/liar"
)

// fetchAndVerify fetches a proof with one command, and returns what weir verify then reports. That
// may refuse the file only for what the first command does not know: the trust root and demands.
func (o *operated) fetchAndVerify(q liar.Question, fetch ...string) (string, error) {
	status, text := o.weir(append(fetch, filepath.Join(q.Home, "out"), "--node", q.URL)...)
	if status != exitDone || q.Kind == liar.Deep && strings.Contains(text, "note:") {
		return "", errors.New(text)
	}
	return o.verifyFetched(q)
}

func (o *operated) verifyFetched(q liar.Question) (string, error) {
	args := []string{"verify", filepath.Join(q.Home, "out"), "--trust", q.Genesis, "--remember=false"}
	switch q.Kind {
	case liar.Agreed:
		args = append(args, "--rules", q.Rules)
	case liar.Approved, liar.ApprovedLineage:
		args = append(args, "--approved-by", q.ApprovedBy)
	}
	status, text := o.weir(append(args, "--output", "json")...)
	if status != exitDone && regexp.MustCompile(`refused \((chain|rules)\)`).MatchString(text) {
		return "", errors.New(text)
	}
	var v struct {
		verdict.Verdict
		Rows    int
		Outcome api.Outcome
	}
	_, object, _ := strings.Cut(text, "{") // after any progress bar
	if err := json.Unmarshal([]byte("{"+object), &v); status != exitDone || err != nil {
		o.t.Fatalf("%s: weir verify refuses what was written: %s", q.Subject, text)
	}
	switch q.Kind {
	case liar.Call:
		if v.Outcome.Code != 0 {
			return v.Outcome.SQLState, nil
		}
		return *v.Outcome.Rows[0][0], nil
	case liar.Lineage, liar.ApprovedLineage, liar.Deep:
		if q.Kind == liar.Deep {
			v.Verdict = *v.Parts[0].Verdict
		}
		if v.Lineage != nil {
			return fmt.Sprint(len(v.Lineage.Rows)), nil
		}
	case liar.Scan:
		return fmt.Sprint(v.Rows), nil
	}
	if len(v.Answer.Rows) == 0 {
		return "", nil
	}
	return *v.Answer.Rows[0][0], nil
}

// proveOrWhy asks with the command that fits the kind of a question.
func (o *operated) proveOrWhy(q liar.Question) (string, error) {
	switch q.Kind {
	case liar.Lineage, liar.ApprovedLineage:
		return o.fetchAndVerify(q, "why", q.Subject, "--complete", "--proof")
	case liar.Deep:
		return o.fetchAndVerify(q, "why", q.Subject, "--deep", "--links", q.Links, "--complete",
			"--proof")
	case liar.Own, liar.Subject:
		return o.fetchAndVerify(q, "prove", q.Subject, "--self-contained", "--token", q.Token, "-o")
	}
	return o.fetchAndVerify(q, "prove", q.Subject, "--self-contained", "--search-path", "public", "-o")
}

// verifyCall gives weir verify the proof of a call, which no command makes.
func (o *operated) verifyCall(q liar.Question) (string, error) {
	file, err := liar.ProveCall(o.t.Context(), q)
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(q.Home, "out"), file, 0o600); err != nil {
		o.t.Fatal(err)
	}
	return o.verifyFetched(q)
}

// follow adds up the column n of a verified changefeed.
func (o *operated) follow(q liar.Question) (string, error) {
	status, text := o.weir("subscribe", q.Subject, "--from-height", fmt.Sprint(q.From), "--to-height",
		fmt.Sprint(q.To), "--prove", "--trust", q.Genesis, "--node", q.URL, "--home", q.Home)
	if status != exitDone {
		return "", errors.New(text)
	}
	sum := 0
	for _, m := range regexp.MustCompile(` ([-+]) .* n=(\d+)`).FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(m[1] + m[2])
		sum += n
	}
	return strconv.Itoa(sum), nil
}

func TestCommandsRefuseTheLiesOfTheNewestVersion(t *testing.T) {
	node, o := liar.StartNewest(t), &operated{t: t}
	node.Check(t, o.proveOrWhy,
		liar.Query, liar.Agreed, liar.Approved, liar.ApprovedLineage, liar.Own, liar.Subject)
	node.Check(t, o.verifyCall, liar.Call)
	node.Check(t, o.follow, liar.Feed)
	node.Check(t, func(q liar.Question) (string, error) {
		return o.fetchAndVerify(q, "prove", "--consistency", q.Subject, "--from-height",
			fmt.Sprint(q.From), "-o")
	}, liar.Consistency)
	liar.StartSuccessor(t).Check(t, o.proveOrWhy, liar.Query)
	liar.StartLinked(t).Check(t, o.proveOrWhy, liar.Deep)
}

func TestCommandsRefuseLiesAboutAttestedAnswers(t *testing.T) {
	o := &operated{t: t}
	liar.StartAttesting(t).Check(t, func(q liar.Question) (string, error) {
		return o.fetchAndVerify(q, "prove", q.Subject, "--search-path", "public", "--token", q.Token,
			fmt.Sprint("--self-contained=", q.Kind == liar.SelfContained), "-o")
	}, liar.Query, liar.Subject, liar.Agreed, liar.Approved, liar.SelfContained)
}

func TestCommandsRefuseEveryLie(t *testing.T) {
	node, o := liar.Start(t), &operated{t: t}
	check := func(kind liar.Kind, command func(q liar.Question) []string) {
		node.Check(t, func(q liar.Question) (string, error) {
			return o.fetchAndVerify(q, command(q)...)
		}, kind)
	}
	node.Check(t, o.proveOrWhy, liar.Query, liar.Lineage)
	check(liar.Lineage, func(q liar.Question) []string {
		return []string{"why", q.Subject, "--deep", "--home", q.Home, "--complete", "--proof"}
	})
	check(liar.Consistency, func(q liar.Question) []string {
		return []string{"prove", "--consistency", q.Subject, "--from-height", fmt.Sprint(q.From), "-o"}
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
		_, text := o.weir("prove", q.Subject, "-o", filepath.Join(q.Home, "noted"), "--node", q.URL,
			"--self-contained")
		if strings.Contains(text, "in the schema evil first") {
			return "", errors.New(text)
		}
		return o.fetchAndVerify(q, "prove", q.Subject, "--self-contained", "-o")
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
	o.must("prove", "--consistency", "s\nproven", "--from-height", fmt.Sprint(v.Answer.Height),
		"-o", file, "--node", node.URL)
	out = o.must("verify", file, "--trust", node.Honest.GenesisFile(), "--remember=false")
	if !strings.HasPrefix(out, `Stream "s\nproven" (relation`) {
		t.Errorf("a name has added a line:\n%s", out)
	}
}
