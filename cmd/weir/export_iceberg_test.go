package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/lake/export"
	"weir/node/nodetest"
)

func TestExportIceberg(t *testing.T) {
	n, dir := nodetest.Start(t), t.TempDir()
	conn, err := pgx.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), "CREATE STREAM s (n int)"); err != nil {
		t.Fatal(err)
	}
	command := func(flags string) []string {
		return append(strings.Fields("s --format iceberg "+flags), "--to", dir)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	r, w := io.Pipe()
	go func() {
		w.CloseWithError(fmt.Errorf("status %d", runExportCommand(ctx, n.URL(), w, io.Discard,
			command("--follow --every 20ms --output json")...)))
	}()
	var result export.Result
	for results, rows := json.NewDecoder(r), int64(0); rows < 3; rows++ {
		if err := results.Decode(&result); err != nil || result.TotalRows != rows {
			t.Fatalf("%+v, %v", result, err)
		}
		if _, err := conn.Exec(ctx, "INSERT INTO s VALUES (1)"); err != nil {
			t.Fatal(err)
		}
	}
	stop()
	if _, err := io.ReadAll(r); err.Error() != "status 0" {
		t.Fatal(err)
	}
	for flags, want := range map[string]string{
		"--file-mib 32 --snapshots 1000":    dir,
		"--file-mib 33":                     "between 1 and 32",
		"--snapshots 1001":                  "between 1 and 1000",
		"--every 1s":                        "needs --follow",
		"--catalog lake":                    "http:// or https://",
		"--catalog http://c.test?tabel=a.b": `no option "tabel"`,
		"--catalog http://c.test?table=a":   "NAMESPACE.NAME",
		"--bom":                             "does not apply",
		"--format csv --snapshots 1":        "only to --format iceberg",
	} {
		var out bytes.Buffer
		runExportCommand(t.Context(), n.URL(), &out, &out, command(flags)...)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: %s", flags, &out)
		}
	}
	for flag, want := range map[string]string{
		"--part=1/1": "proven: 3 rows of public.s", "--part=2/3": "only part 2/3", "--part=4/3": "I/N",
		fmt.Sprint("--as-of=", result.Height): "proven: 2 rows",
	} {
		var out bytes.Buffer
		sh := newTestShell(t.TempDir(), &out, &out)
		sh.Run(t.Context(), verifyCommand(sh),
			[]string{dir, "--trust", n.GenesisFile(), "--remember=false", flag})
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: %s", flag, &out)
		}
	}
}
