package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
)

// read runs a command line and decodes its JSON output.
func (o *operated) read(to any, args ...string) error {
	status, out := o.weir(append(args, "--output", "json")...)
	if status != exitDone {
		return fmt.Errorf("exit status %d: %s", status, out)
	}
	return json.Unmarshal([]byte(out), to)
}

// interfaces returns a function for each way of running a query whose result is a single string.
func (o *operated) interfaces(wire *pgx.Conn, http *client.Client) map[string]func(text string) (
	api.Result, error,
) {
	return map[string]func(text string) (api.Result, error){
		"the wire": func(text string) (res api.Result, err error) {
			var n string
			err = wire.QueryRow(o.t.Context(), text).Scan(&n)
			return api.Result{Rows: [][]*string{{&n}}}, err
		},
		"HTTP": func(text string) (api.Result, error) {
			res, err := http.Query(o.t.Context(), text)
			if err != nil {
				return api.Result{}, err
			}
			return *res, nil
		},
		"weir sql": func(text string) (res api.Result, err error) {
			err = o.read(&res, "sql", "--node", o.node, "-c", text)
			return res, err
		},
		"weir prove": func(text string) (api.Result, error) {
			file := filepath.Join(o.t.TempDir(), "e.weir")
			var made struct{ Bytes int }
			var v verdict.Verdict
			err := o.read(&made, "prove", text, "--self-contained", "--node", o.node, "-o", file)
			if err == nil {
				genesis := filepath.Join(o.home, "config", "genesis.json")
				err = o.read(&v, "verify", file, "--trust", genesis)
			}
			return v.Answer, err
		},
	}
}

// TestEveryInterfaceHonoursAsOfHeight queries past states over the PostgreSQL wire, over HTTP, with
// weir sql and with weir prove. Each must answer as of the requested height, or refuse.
func TestEveryInterfaceHonoursAsOfHeight(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	o.during(func() {
		wire, err := pgx.Connect(t.Context(), "postgres://weir@"+o.pg+"/weir")
		if err != nil {
			t.Fatal(err)
		}
		defer wire.Close(t.Context())
		http, err := client.New(o.node)
		if err != nil {
			t.Fatal(err)
		}
		defer http.Close()
		var heights []int64
		for _, text := range []string{
			"CREATE TABLE t (id int PRIMARY KEY)",
			"CREATE MATERIALIZED VIEW counted AS SELECT count(*)::text AS n FROM t",
			"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)",
		} {
			if _, err := wire.Exec(t.Context(), text); err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			now, err := http.Query(t.Context(), "SELECT 1")
			if err != nil {
				t.Fatal(err)
			}
			heights = append(heights, now.Height)
		}
		for name, ask := range o.interfaces(wire, http) {
			for rows, h := range heights[1:] {
				got, err := ask(fmt.Sprint("SELECT n FROM counted AS OF HEIGHT ", h))
				if err != nil || len(got.Rows) != 1 || *got.Rows[0][0] != fmt.Sprint(rows) ||
					got.Height != h && name != "the wire" {
					t.Errorf("%s, height %d: %+v, %v, want %d", name, h, got, err, rows)
				}
			}
			for _, h := range []int64{0, heights[0], heights[4] + 1e6} {
				// the view did not exist at heights[0]
				if got, err := ask(fmt.Sprint("SELECT n FROM counted AS OF HEIGHT ", h)); err == nil {
					t.Errorf("%s, height %d: %+v", name, h, got)
				}
			}
		}
	})
}
