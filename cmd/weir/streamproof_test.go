package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/verdict"
)

// fly fills a stream: two batches on time, one with a row that is rejected.
func (o *operated) fly(dir string) {
	o.t.Helper()
	rows := filepath.Join(dir, "flights.csv")
	if err := os.WriteFile(rows, []byte("id,origin,ts\n1,ATL,2026-01-01 00:00:00Z\n"+
		"2,ATL,2026-01-01 00:00:00Z\n3,LAX,2026-01-02 00:00:00Z\n4,LAX,2026-01-02 00:00:00Z\n"+
		"5,LAX,2999-01-01 00:00:00Z\n"), 0o600); err != nil {
		o.t.Fatal(err)
	}
	for _, args := range [][]string{
		{"sql", "-c", `
			CREATE STREAM flights (id bigint, origin text, ts timestamptz, WATERMARK FOR ts AS ts);
			CREATE TABLE airports (code text PRIMARY KEY, city text);
			INSERT INTO airports VALUES ('ATL', 'Atlanta')`},
		{"load", "flights", rows, "--batch", "2"},
	} {
		want := exitDone
		if args[0] == "load" {
			want = exitFailed // a row is rejected
		}
		status, out := o.weir(append(args, "--home", o.home, "--node", o.node)...)
		if status != want {
			o.t.Fatal(out)
		}
	}
}

// TestProveStream proves rows of a stream with the commands, on a real network of one, and checks
// the files without it: the text is bound again, whatever the query reads beside the stream.
func TestProveStream(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	dir := t.TempDir()
	files := map[string]string{
		"SELECT * FROM flights WHERE weir_offset BETWEEN 1 AND 2":                         "(2 rows",
		"SELECT id FROM flights WHERE weir_height > 1 ORDER BY id":                        "(4 rows",
		"SELECT weir_offset, weir_watermark FROM flights_late":                            "(0 rows",
		"SELECT id, weir_reason FROM flights_rejected":                                    "TIME_AHEAD",
		"SELECT city, count(*) FROM flights JOIN airports ON code = origin GROUP BY city": "Atlanta",
	}
	named := func(query string) string {
		return filepath.Join(dir, strings.ReplaceAll(strings.ReplaceAll(query, " ", "_"), "*", "x"))
	}
	o.during(func() {
		o.fly(dir)
		o.refusesUnverifiableProofs(dir)
		for query := range files {
			status, out := o.weir("prove", query, "--self-contained", "--node", o.node, "-o", named(query))
			if status != exitDone {
				t.Errorf("%s: exit status %d\n%s", query, status, out)
			}
		}
		status, out := o.weir("prove", "SELECT id FROM flights EMIT ON WINDOW CLOSE", "--node", o.node,
			"-o", named("x"))
		if status != exitFailed {
			t.Errorf("exit status %d\n%s", status, out)
		}
	})
	genesis := filepath.Join(o.home, "config", "genesis.json")
	for query, want := range files {
		status, out := o.weir("verify", named(query), "--trust", genesis)
		if status != exitDone || !strings.HasPrefix(out, query) || !strings.Contains(out, want) {
			t.Errorf("%s: exit status %d, %q is missing\n%s", query, status, want, out)
		}
		b, err := os.ReadFile(named(query))
		if err != nil {
			t.Fatal(err)
		}
		forged := bytes.Replace(b, []byte("SELECT "), []byte("SELECT  "), 1)[:len(b)]
		if err := os.WriteFile(named("x"), forged, 0o600); err != nil {
			t.Fatal(err)
		}
		if status, out := o.weir("verify", named("x"), "--trust", genesis); status != exitFailed {
			t.Errorf("a shifted file: exit status %d\n%s", status, out)
		}
	}
	status, out := o.weir("verify", named("SELECT id, weir_reason FROM flights_rejected"), "--trust",
		genesis, "--output", "json")
	var v verdict.Verdict
	if err := json.Unmarshal([]byte(out), &v); status != exitDone || err != nil ||
		len(v.Answer.Rows) != 1 || *v.Answer.Rows[0][0] != "5" {
		t.Errorf("exit status %d, %v\n%s", status, err, out)
	}
}

func (o *operated) refusesUnverifiableProofs(dir string) {
	for query, want := range map[string]string{
		"SELECT random()":                          "volatile",
		"SELECT * FROM airports FOR UPDATE":        "locking",
		"SELECT 1 / (id - 1) FROM flights":         "raise an error",
		"WITH unused AS (TABLE airports) SELECT 1": "cannot be proven",
	} {
		status, out := o.weir("prove", query, "-o", filepath.Join(dir, "refused"), "--node", o.node,
			"--self-contained")
		if status == exitDone || !strings.Contains(out, want) {
			o.t.Errorf("%s: %s", query, out)
		}
	}
}
