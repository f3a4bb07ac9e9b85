package node_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestPythonClients runs the script in testdata/python for each client library that is installed. A
// script connects, reads a stream, a table and a view, and writes a row.
func TestPythonClients(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed: ", err)
	}
	scripts, _ := filepath.Glob("testdata/python/*.py")
	needs := map[string]string{"sqlalchemy": "sqlalchemy, psycopg"}
	var there []string
	for _, path := range scripts {
		client := strings.TrimSuffix(filepath.Base(path), ".py")
		modules := client
		if needs[client] != "" {
			modules = needs[client]
		}
		if exec.CommandContext(t.Context(), python, "-c", "import "+modules).Run() != nil {
			t.Logf("%s: not installed", modules)
			continue
		}
		there = append(there, path)
	}
	if len(there) == 0 {
		t.Skip("no client of testdata/python is installed")
	}
	n := makeNetwork(t, func(*parameters) {})
	n.spawn(t)
	c := n.reach(t)
	for _, text := range []string{
		"CREATE TABLE parts (id int PRIMARY KEY, name text, tags text[], more jsonb)",
		"CREATE INDEX ON parts (name)",
		"CREATE STREAM readings (sensor text, at timestamptz, temp float8, WATERMARK FOR at AS at)",
		"CREATE MATERIALIZED VIEW hot AS SELECT sensor, max(temp) AS top FROM readings GROUP BY sensor",
		"INSERT INTO parts VALUES (1, 'bolt', '{m8}')",
		"INSERT INTO readings VALUES ('a', '2024-05-06 07:08:09+00', 20.5)",
	} {
		if _, err := c.Exec(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	for _, path := range there {
		t.Run(filepath.Base(path), func(t *testing.T) {
			script, err := os.Open(path)
			if err != nil {
				t.Fatal(err)
			}
			defer script.Close()
			cmd := exec.CommandContext(t.Context(), python, "-", n.url())
			cmd.Stdin = script // run from its file, a script would shadow the module that it imports
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
