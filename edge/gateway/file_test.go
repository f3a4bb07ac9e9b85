package gateway_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"weir/edge/source"
)

// TestLog tails a log file that grows, is rotated, and is written to while the gateway is stopped.
func TestLog(t *testing.T) {
	w := newTestNetwork(t, "CREATE STREAM got (n bigint)")
	home := t.TempDir()
	path := filepath.Join(home, "scale.log")
	next := 0
	write := func(count int) {
		f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for range count {
			if _, err := fmt.Fprintln(f, next); err != nil {
				t.Fatal(err)
			}
			next++
		}
	}
	cfg := w.config(t, home, `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "log"
from = "file:`+path+`"
wait = "10ms"
to = ["plant.got"]
`, map[string]source.Open{"file": source.OpenFile})
	write(5)
	_, stop := start(t, cfg)
	w.eventually(t, 5, "SELECT count(*) FROM got")
	write(5)
	w.eventually(t, 10, "SELECT count(*) FROM got")
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	write(5)
	if err := os.Rename(path, path+".1"); err != nil {
		t.Fatal(err)
	}
	write(5)
	start(t, cfg)
	w.eventually(t, 20, "SELECT count(DISTINCT n) FROM got")
	w.eventually(t, 20, "SELECT count(*) FROM got")
}
