package demo_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/internal/longtest"
	"weir/testnet"
	"weir/testnet/demo"
	"weir/testnet/flights"
)

// verifier takes the place of the demo's verifier. The network is still running when it is called.
type verifier func(n *testnet.Network, evidence, genesis []byte) (*demo.Proven, error)

// rehearse runs the demo and returns its output.
func rehearse(t *testing.T, ctx context.Context, verify verifier) (string, error) {
	t.Helper()
	longtest.Require(t, "builds weir and runs a network of processes")
	weir := filepath.Join(t.TempDir(), "weir")
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", weir, "weir/cmd/weir")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	temporary, err := os.MkdirTemp("", "") // t.TempDir is too long for the sockets of the nodes
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(temporary) })
	t.Setenv("TMPDIR", temporary)
	ports, err := testnet.RandomPorts(4) // another test may be about to take the default ones
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	var network *testnet.Network
	err = demo.Run(ctx, demo.Options{
		Out: &out, BasePort: ports.PG,
		Homes: func(n *testnet.Network, appState []byte) error {
			network = n
			return errors.Join(n.Install(weir), testnet.MakeHomes(n, appState))
		},
		Verify: func(evidence, genesis []byte) (*demo.Proven, error) {
			return verify(network, evidence, genesis)
		},
	})
	left, _ := filepath.Glob(filepath.Join(os.TempDir(), "weir-demo-*"))
	if len(left) > 0 {
		t.Errorf("the demo leaves %v", left)
	}
	return out.String(), err
}

// checkFlights checks that every flight record is in exactly once, and every lane is closed.
func checkFlights(t *testing.T, n *testnet.Network) {
	c, err := client.New(n.URLs()...)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	res, err := c.Query(t.Context(), "SELECT count(*), count(DISTINCT flight_id) FROM airline.flights")
	if err != nil {
		t.Fatal(err)
	}
	if want, got := fmt.Sprint(flights.Rows), res.Rows[0]; *got[0] != want || *got[1] != want {
		t.Errorf("%s rows of %s flights are in, want %s", *got[0], *got[1], want)
	}
	closeHash := sha256.Sum256(nil)
	for p := range 5 {
		lane, err := c.Lane(t.Context(),
			api.LaneID{Role: "airports", Writer: fmt.Sprint("p", p), Relation: "airline.flights"})
		if err != nil || !bytes.Equal(lane.LastPayloadHash, closeHash[:]) {
			t.Errorf("the lane of p%d is open: %+v, %v", p, lane, err)
		}
	}
}

func TestRehearsal(t *testing.T) {
	out, err := rehearse(t, t.Context(),
		func(n *testnet.Network, evidence, genesis []byte) (*demo.Proven, error) {
			checkFlights(t, n)
			return verdict.Verify(evidence, verdict.Options{Genesis: genesis})
		})
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{
		"20000/20000 rows", "validator 3 killed (SIGKILL)", "The crashed validator catches up",
		"verified offline", " flipped: ",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("the story does not tell %q:\n%s", want, out)
		}
	}
}

// A verifier that accepts a changed file is a failure of the demo, and cleans up as well.
func TestRehearsalWithACredulousVerifier(t *testing.T) {
	_, err := rehearse(t, t.Context(), func(_ *testnet.Network, _, _ []byte) (*demo.Proven, error) {
		return &demo.Proven{}, nil
	})
	if err == nil || !strings.Contains(err.Error(), "flipped bit") {
		t.Errorf("got %v", err)
	}
}

// An interruption ends the demo and cleans up.
func TestInterruptedRehearsal(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	interrupt := errors.New("interrupted")
	_, err := rehearse(t, ctx, func(_ *testnet.Network, _, _ []byte) (*demo.Proven, error) {
		cancel(interrupt)
		return nil, context.Cause(ctx)
	})
	if !errors.Is(err, interrupt) {
		t.Errorf("got %v", err)
	}
}
