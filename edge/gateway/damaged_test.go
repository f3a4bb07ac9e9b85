package gateway_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/edge/gateway"
	"weir/edge/record"
	"weir/edge/source"
	"weir/edge/spool"
)

// damage creates a spool whose first record is corrupt although it had been synced.
func damage(t *testing.T, dir string) {
	t.Helper()
	c, err := spool.OpenClock("")
	if err != nil {
		t.Fatal(err)
	}
	s, err := spool.Open(spool.Options{
		Dir: dir, Clock: c, Capacity: &spool.Capacity{Max: 1 << 30, Segment: 1 << 16}, Log: t.Logf,
	})
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if err := errors.Join(s.Add(record.Record{Body: []byte("broken")}), s.Sync()); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.spool"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	at := strings.Index(string(text), "broken")
	text[at]++
	if err := os.WriteFile(files[0], text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestDamagedSpool checks that a source with a damaged spool reports it, and that the other sources
// still run.
func TestDamagedSpool(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	home := t.TempDir()
	damage(t, filepath.Join(home, "spool", "hurt"))
	cfg := w.config(t, home, `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "hurt"
from = "stdin:"
match = '^(?P<n>\d+)$'
to = ["plant.got"]
[[source]]
name = "whole"
from = "stdin:"
match = '^(?P<n>\d+)$'
to = ["plant.got"]
`, map[string]source.Open{"stdin": source.FromReader(strings.NewReader("1\n2\n"))})
	cfg.Retry = true
	g, err := gateway.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); !errors.Is(err, spool.ErrDamaged) {
		t.Error(err)
	}
	if n := w.int(t, "SELECT count(*) FROM got"); n != 2 {
		t.Errorf("%d rows of the other source", n)
	}
	if s := g.Status().Sources[0].Flows[0].State; !strings.Contains(s, "weir edge spool check") {
		t.Errorf("the state is %q", s)
	}
}
