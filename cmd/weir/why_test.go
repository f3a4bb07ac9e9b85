package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/verdict"
	"weir/node/nodetest"
)

func TestWhy(t *testing.T) {
	n, dir := nodetest.Start(t), t.TempDir()
	expect := func(status int, want string, args ...string) []byte {
		t.Helper()
		var b bytes.Buffer
		with := parts()
		with.verify = verdict.Verify
		got := run(t.Context(), append([]string{"--home", dir}, args...), nil, &b, &b, with)
		if got != status || !strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, got, status, want, &b)
		}
		return b.Bytes()
	}
	for _, sql := range []string{
		"CREATE STREAM usage (meter int, kwh int, note text)",
		"CREATE MATERIALIZED VIEW bills AS SELECT meter, sum(kwh) AS kwh FROM usage GROUP BY meter",
		`INSERT INTO usage VALUES (7, 14, E'two\nlines'), (8, 3, ''), (7, 27, E'\x1b[2J')`,
	} {
		expect(exitDone, "", "sql", "--node=postgres://"+n.PG, "-c", sql)
	}
	why := []string{"why", "--node=" + n.URL(), "SELECT * FROM bills WHERE meter = 7"}

	text := expect(exitDone, "bills: meter=7, kwh=41\n"+`  usage: meter=7, kwh=14, note=two\nlines`,
		why...)
	if bytes.IndexByte(text, 0x1b) >= 0 || !bytes.Contains(text, []byte("(1 row with 2 inputs")) {
		t.Errorf("the lineage is printed as %q", text)
	}
	var l api.Lineage
	err := json.Unmarshal(expect(exitDone, "", append(why, "--output", "json")...), &l)
	if err != nil || len(l.Rows) != 3 || *l.Rows[2].Offset != 2 || len(l.Rows[2].SigningKey) == 0 {
		t.Errorf("the lineage as JSON is %+v, %v", l, err)
	}
	for inputs, more := range map[int]bool{shownInputs: false, shownInputs + 1: true} {
		expect(exitDone, "", "sql", "--node=postgres://"+n.PG, "-c", fmt.Sprintf(
			"INSERT INTO usage SELECT %d, n, '' FROM generate_series(1, %[1]d) n", inputs))
		long := []string{"why", why[1], fmt.Sprintf("SELECT * FROM bills WHERE meter = %d", inputs)}
		total := fmt.Sprintf("(1 row with %d inputs", inputs)
		text, all := expect(exitDone, total, long...), expect(exitDone, total, append(long, "--all")...)
		if bytes.Count(text, []byte("usage:")) != shownInputs ||
			bytes.Contains(text, []byte("\n  ... and 1 more from usage; --all")) != more ||
			bytes.Count(all, []byte("usage:")) != inputs {
			t.Errorf("%d inputs are printed as\n%s\nand with --all as\n%s", inputs, text, all)
		}
	}
	expect(exitUsage, "--proof", append(why, "--complete")...)
	expect(exitFailed, "materialized view", "why", "--node="+n.URL(), "SELECT 1")

	file := filepath.Join(dir, "bill.weir")
	verify := []string{"verify", file, "--remember=false", "--trust", n.GenesisFile()}
	expect(exitDone, "bytes of proof", append(why, "--proof", file, "--complete")...)
	expect(exitDone, "usage: meter=7, kwh=27", verify...)
	proof, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	forged := bytes.ReplaceAll(proof, []byte("lines"), []byte("lanes"))
	if err := os.WriteFile(file, forged, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(exitFailed, "", verify...)
}
