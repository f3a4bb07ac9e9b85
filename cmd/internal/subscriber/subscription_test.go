package subscriber

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/changes"
	"weir/cmd/internal/cli"
	"weir/light/changefeed"
)

// TestBlocksPerProof checks that --blocks-per-proof must be 1 to changefeed.EveryMax.
func TestBlocksPerProof(t *testing.T) {
	for every, ok := range map[int64]bool{
		0: false, 1: true, changefeed.EveryMax: true, changefeed.EveryMax + 1: false,
	} {
		f := Subscription{Source: "usage", Trust: "genesis.json", Every: every}
		if err := f.checkProof(); (err == nil) != ok {
			t.Errorf("--blocks-per-proof %d: %v", every, err)
		}
	}
}

// The heights of a database mean nothing in a later one of the same name.
func TestFeedStaysWithItsDatabase(t *testing.T) {
	var created atomic.Int32
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		half := fmt.Sprintf("%032d", created.Load())
		switch {
		case strings.HasSuffix(r.URL.Path, api.PathStatus):
			fmt.Fprintf(w, `{"chain_id": "db-%s", "genesis_hash": "%[1]s%[1]s"}`, half)
		case strings.HasSuffix(r.URL.Path, api.PathMembership):
		case created.Add(1) == 1: // the feed is cut, and the database is created again
			fmt.Fprintln(w, `{"height": 5, "columns": [{"name": "i", "type": "integer"}]}`)
		default:
			http.Error(w, "the feed has gone on", http.StatusBadRequest)
		}
	}))
	defer srv.Close()
	nodes, path := []string{srv.URL + "/db/ab"}, filepath.Join(t.TempDir(), "state")
	for _, state := range []string{"", path} {
		created.Store(0)
		f := Subscription{
			Source: "t", Nodes: nodes, Output: "csv", State: state, Connect: client.New,
			Shell: &cli.Shell{Out: io.Discard, Err: io.Discard},
		}
		runs := 1
		if state != "" {
			runs = 2
		}
		for range runs {
			if err := f.Run(t.Context(), func(string) bool { return false }); !errors.Is(err,
				changes.ErrNetwork) {
				t.Errorf("state %q: %v", state, err)
			}
		}
	}
	if _, err := os.Stat(path); err != nil {
		t.Error(err)
	}
}
