package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/protocol"
)

// writeTestFile creates a file for the test.
func writeTestFile(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestSealedColumns checks that weir sql opens the values that weir load seals, and that the
// network stores no trace of the clear text, not even in the file's position.
func TestSealedColumns(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	dir := t.TempDir()
	alice, bob := filepath.Join(dir, "alice.txt"), filepath.Join(dir, "bob.txt")
	bills := writeTestFile(t, "bills.csv", "meter;price;note\nm1;12,50;hello\nm2;;\nm3;8,25;later\n")
	o.during(func() {
		weir := func(want string, args ...string) string {
			t.Helper()
			args = append(args, "--home", o.home)
			if args[0] != "keys" {
				args = append(args, "--node", o.node)
			}
			status, out := o.weir(args...)
			if text, refused := strings.CutPrefix(want, "refused: "); (status != exitDone) != refused ||
				!strings.Contains(out, text) {
				t.Errorf("%q: exit status %d, without %q: %s", args, status, want, out)
			}
			return out
		}
		pub := strings.TrimSpace(weir("age1", "keys", "identity", alice))
		weir("age1", "keys", "identity", bob)
		o.sql(t, "CREATE STREAM bills (meter text, price bytea, note bytea NOT NULL, plain text)")
		load := []string{"load", "bills", bills, "--seal"}
		for seal, want := range map[string]string{
			"price=" + pub:                 "use 'price text=...'",
			"price numeric(12,2)":          "does not name a column and its readers",
			"price money=" + pub:           `type "money" is not known`,
			"cost text=" + pub:             "bills has no column cost to seal",
			"plain text=" + pub:            "and plain of bills is text",
			"price numeric(12,2)=nobody":   `"nobody" is neither a recipient`,
			"price numeric(12,2)=" + alice: "contains no age recipient",
		} {
			weir("refused: "+want, append(load, seal)...)
		}
		both := append(load, "price numeric(12,2)="+pub, "--seal", "note text="+pub)
		weir("refused: sealed twice", append(both, "--seal", "note text="+pub)...)
		weir("3 rows committed", both...)
		weir("all 3 rows are already loaded", both...)
		weir("refused: use --seal again", "load", "bills", bills)
		query := "SELECT b.*, 'x' AS x FROM bills b ORDER BY meter"
		read := func(want string, more ...string) {
			t.Helper()
			weir(want, append([]string{"sql", "-c", query}, more...)...)
		}
		read("m1    | 12.50 | \\xe2", "--open", "bills.price", "--identity", alice)
		read("8.25 | later", "--open", "bills.price", "--open", "bills.note=text", "--identity", alice)
		read("3 values of price are shown as NULL; the first because it is sealed for other readers",
			"--open", "bills.price", "--identity", bob)
		read("it was sealed as numeric(12,2), not as integer", "--open", "bills.price=int",
			"--identity", alice)
		read("refused: use --identity FILE", "--open", "bills.price")
		read("refused: --identity requires --open", "--identity", alice)
		read("refused: bills has no column cost", "--open", "bills.cost", "--identity", alice)
		read("refused: column plain of bills is text", "--open", "bills.plain", "--identity", alice)
		weir("m1    | 12.50", "sql", "-c", "SHOW search_path; "+query, "--open", "bills.price",
			"--identity", alice)
		marks := o.sql(t, "SELECT source, mark FROM weir_positions")
		first := sha256.Sum256([]byte("meter;price;note\nm1;12,50;hello"))
		if !strings.Contains(marks, "file:1/") || strings.Contains(marks, fmt.Sprintf("%x", first)) {
			t.Errorf("a guess of the first row can be checked: %s", marks)
		}
		o.sealWithoutCreate(t, weir, both)
	})
}

// sealWithoutCreate checks that a role that may not create tables is told how to get the key table.
func (o *operated) sealWithoutCreate(
	t *testing.T, weir func(string, ...string) string, load []string,
) {
	t.Helper()
	_, public, _ := strings.Cut(strings.TrimSpace(weir("m7 ", "keys", "add", "m7")), " ")
	for _, s := range []string{
		"DROP TABLE sealed_keys", "CREATE ROLE meters", "GRANT INSERT ON bills TO meters",
		"CALL add_key('meters', '" + public + "', '*')",
	} {
		weir("committed", "sql", "--key", "weir", "-c", s)
	}
	load = append(load[:len(load):len(load)], "--key", "m7", "--role", "meters", "--writer", "m7")
	weir("refused: role meters may not write to the table of keys", load...)
	o.sql(t, "CREATE TABLE sealed_keys (key_id bytea PRIMARY KEY, envelope bytea NOT NULL)")
	weir("refused: GRANT INSERT ON sealed_keys TO meters", load...)
	o.sql(t, "GRANT INSERT ON sealed_keys TO meters")
	weir("3 rows committed", load...)
	o.sql(t, "UPDATE sealed_keys SET envelope = 'x'")
	weir("refused: has a different envelope for this key", append(load, "--again")...)
	o.sql(t, "DELETE FROM sealed_keys")
	weir("m8 ", "keys", "add", "m8")
	_, public, _ = strings.Cut(strings.TrimSpace(weir("m8 ", "keys", "list")), "m8 ")
	weir("committed", "sql", "--key", "weir", "-c", "CALL add_key('meters', '"+public[:64]+"', '*')")
	load[len(load)-5] = "m8"
	weir("refused: has loaded sealed files with another signing key", load...)
	weir("3 rows committed", append(load, "--new")...)
	weir("all 3 rows are already loaded", load...)
}

// TestASealedLoadThatIsCutShortGoesOnExactly restarts a sealed load while batches of the previous
// run are in flight. Each run encrypts the same rows to different bytes.
func TestASealedLoadThatIsCutShortGoesOnExactly(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	const seed, rows = 20261221, 20_000
	rng := rand.New(rand.NewPCG(seed, 7))
	var text strings.Builder
	text.WriteString("n,secret\n")
	for i := range rows {
		fmt.Fprintf(&text, "%d,%d\n", i, i)
	}
	file := writeTestFile(t, "numbers.csv", text.String())
	reader := filepath.Join(t.TempDir(), "reader.txt")
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	o.during(func() {
		recipient := strings.TrimSpace(o.must("keys", "identity", reader))
		o.sql(t, "CREATE STREAM numbers (n int, secret bytea)")
		cuts, status := 0, exitFailed
		for ; status != exitDone; cuts++ {
			wait := time.Duration(50+50*cuts+rng.IntN(100)) * time.Millisecond // longer each time
			ctx, cut := context.WithTimeout(t.Context(), wait)
			var out bytes.Buffer
			status = run(ctx, []string{
				"load", "numbers", file, "--node", o.node, "--home", o.home, "--batch",
				[]string{"2000", "500", "200"}[rng.IntN(3)], "--seal", "secret bigint=" + recipient,
			}, nil, &out, &out, assemble())
			if status != exitDone && ctx.Err() == nil {
				t.Fatalf("load %d of seed %d: %s", cuts, seed, out.String())
			}
			cut()
		}
		got := o.sql(t, "SELECT count(*), count(DISTINCT n), count(DISTINCT secret) FROM numbers")
		if !strings.Contains(got, fmt.Sprintf("%d | %d | %d", rows, rows, rows)) {
			t.Errorf("after %d loads of seed %d: %s", cuts, seed, got)
		}
		t.Logf("%d loads: %s", cuts, got)
	})
}
