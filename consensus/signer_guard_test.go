package consensus

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

// TestProductionRestarts restarts all validators with the double signing check enabled, and checks
// that none is blocked by its own signatures. A validator whose signing state is behind its
// signatures in the blocks must stop.
func TestProductionRestarts(t *testing.T) {
	longtest.Require(t, "runs with the timeouts of separate machines")
	if c, err := profileConfig(Production, t.TempDir(), BasePort); err != nil ||
		c.Consensus.DoubleSignCheckHeight == 0 {
		t.Fatalf("production does not look for signatures of its own key: %v", err)
	}
	for _, nodes := range []int{1, 2} {
		homes, err := InitNetwork(memoryDir(t), nodes, freePorts(t, nodes), []byte(`{"a":1}`), "again")
		if err != nil {
			t.Fatal(err)
		}
		var apps []*chainApp
		for _, h := range homes {
			lookForSignatures(t, h.Dir)
			apps = append(apps, &chainApp{})
		}
		height := int64(2)
		for range 2 {
			// CometBFT dials within three seconds, even if the node has stopped by then. Within one process,
			// that stale connection would displace the restarted node's.
			dialled := time.After(3100 * time.Millisecond)
			running := startAll(t, homes, apps)
			waitHeight(t, running[0], height)
			<-dialled
			if height, err = stopAll(running); err != nil {
				t.Fatal(err)
			}
			height += 2
			for i := range apps {
				apps[i] = &chainApp{}
			}
		}
		if nodes == 1 {
			copiedKey(t, homes[0].Dir)
		}
	}
}

// copiedKey starts a validator whose key has signed blocks in another home.
func copiedKey(t *testing.T, home string) {
	t.Helper()
	state := filepath.Join(home, "data", "priv_validator_state.json")
	err := errors.Join(os.RemoveAll(filepath.Join(home, "data", "cs.wal")),
		os.WriteFile(state, []byte(`{"height":"0","round":0,"step":0}`), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Stop()
	select {
	case <-n.Failed():
		if !errors.Is(n.Err(), errElsewhere) {
			t.Error(n.Err())
		}
	case <-time.After(2 * time.Minute):
		t.Error("it signs blocks after those that its key has signed elsewhere")
	}
}

// lookForSignatures enables the double signing check, as the production profile does.
func lookForSignatures(t *testing.T, home string) {
	t.Helper()
	path := filepath.Join(home, "config", "config.toml")
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const setting = "double_sign_check_height = "
	text := strings.Replace(string(b), setting+"0", setting+"10", 1)
	if text == string(b) {
		t.Fatal("no such setting")
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func startAll(t *testing.T, homes []Home, apps []*chainApp) (running []*Node) {
	t.Helper()
	for i, h := range homes {
		n, err := Start(t.Context(), Config{Home: h.Dir, App: apps[i]})
		if err != nil {
			t.Fatal(err)
		}
		running = append(running, n)
	}
	return running
}

// stopAll stops the nodes and returns the height of the first one.
func stopAll(running []*Node) (int64, error) {
	s, err := running[0].Status()
	for _, n := range running {
		err = errors.Join(err, n.Stop())
	}
	return s.Height, err
}
