//go:build linux

package wide

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/node/nodetest"
)

// server starts a node in this process, and executes a statement in a session on it.
func server(t *testing.T, first string) *Server {
	n := nodetest.Start(t)
	conn, err := pgconn.Connect(t.Context(), n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close(t.Context()) })
	api, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	// This process is never idle, and no time is asserted.
	idle := exec.CommandContext(t.Context(), "sleep", "3600")
	if err := idle.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = idle.Wait() }) // it has been killed
	s := &Server{Conn: conn, API: api, PID: idle.Process.Pid}
	if err := s.exec(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	return s
}

// The second node stands in for PostgreSQL. It prints dates differently, and only row_by_key has
// any.
func TestOnlyDifferentAnswersAreReported(t *testing.T) {
	cfg := Config{
		Weir: server(t, "SET DateStyle = ISO"), Postgres: server(t, "SET DateStyle = German"),
		Scale: 0.001, Only: regexp.MustCompile(`^(row_by_key|update_a_tenth|totals)$`),
		Progress: func() {},
	}
	cfg.Postgres.API = nil
	for _, cfg.Via = range []string{Simple, Prepared, HTTP} {
		lines, err := Run(t.Context(), cfg)
		if err != nil || len(lines) != 3 {
			t.Fatalf("%s: %v, %v", cfg.Via, lines, err)
		}
		for _, l := range lines {
			if l.Differs != (l.Name == "row_by_key") || l.Refused != "" || l.Ratio <= 0 {
				t.Errorf("%s: %+v", cfg.Via, l)
			}
		}
	}
}

func TestMeanIsGeometricAndOmitsLinesWithoutARatio(t *testing.T) {
	if got := Mean([]Line{{Ratio: 1}, {Ratio: 16}, {Refused: "54000"}}); got != 4 {
		t.Errorf("got %v, want 4", got)
	}
}
