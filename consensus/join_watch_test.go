package consensus

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/types"
)

// founder starts the sole validator of a network.
func founder(t *testing.T, app abci.Application) (home Home, rpc string, first []byte) {
	t.Helper()
	port := freePort(t)
	home, err := InitHome(InitOptions{Home: memoryDir(t), ChainID: "young", Port: port})
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(t.Context(), Config{Home: home.Dir, App: app})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop() })
	waitHeight(t, n, 3)
	lb, err := n.LightBlock(1)
	if err != nil {
		t.Fatal(err)
	}
	return home, strings.TrimPrefix(n.node.Config().RPC.ListenAddress, "tcp://"), lb.Hash()
}

// TestJoinYoungNetwork joins a network before its first snapshot. The node reports that it is
// waiting for one, and then falls back on block sync.
func TestJoinYoungNetwork(t *testing.T) { joinByBlocks(t, &chainApp{}) }

// unverifiableApp has only a snapshot that no header covers yet, like a node of a halted network.
type unverifiableApp struct{ chainApp }

func (*unverifiableApp) ListSnapshots(context.Context, *abci.RequestListSnapshots) (
	*abci.ResponseListSnapshots, error,
) {
	s := &abci.Snapshot{Height: 1 << 40, Format: 1, Chunks: 1, Hash: []byte("hash")}
	return &abci.ResponseListSnapshots{Snapshots: []*abci.Snapshot{s}}, nil
}

func TestJoinDoesNotWaitForeverForTheHeadersOfASnapshot(t *testing.T) {
	joinByBlocks(t, &unverifiableApp{})
}

func joinByBlocks(t *testing.T, ofFounder abci.Application) {
	defer func(d time.Duration) { joinSnapshot = d }(joinSnapshot)
	joinSnapshot = 2 * time.Second
	first, rpc, hash := founder(t, ofFounder)
	genesis, err := os.ReadFile(filepath.Join(first.Dir, "config", "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	home := memoryDir(t)
	_, err = InitHome(InitOptions{
		Home: home, Port: freePort(t), Genesis: genesis, Peers: []string{first.Peer},
		Join: &Join{RPC: []string{rpc}, Height: 1, Hash: hash},
	})
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(t.Context(), Config{Home: home, App: &chainApp{}})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Stop()
	if s, err := n.Status(); err != nil || s.Joining.Waits == "" {
		t.Errorf("it does not say what it waits for: %+v, %v", s, err)
	}
	waitHeight(t, n, 3)
	if s, err := n.Status(); err != nil || s.Joining.Waits != "" || s.Base != 1 {
		t.Errorf("with blocks: %+v, %v", s, err)
	}
}

// TestHeadersWait uses a server that becomes available after a few seconds, and one whose header
// differs from the trusted one.
func TestHeadersWait(t *testing.T) {
	home, rpc, hash := founder(t, &chainApp{})
	conf, err := loadSettings(home.Dir)
	if err != nil {
		t.Fatal(err)
	}
	g, err := types.GenesisDocFromFile(conf.GenesisFile())
	if err != nil {
		t.Fatal(err)
	}
	away := net.JoinHostPort("127.0.0.1", "0")
	l, err := net.Listen("tcp", away)
	if err != nil {
		t.Fatal(err)
	}
	away = l.Addr().String()
	l.Close()
	join := &Join{RPC: []string{rpc, away}, Height: 1, Hash: hash}
	if err := join.set(conf.StateSync); err != nil {
		t.Fatal(err)
	}
	s := newHeaderSource(g, conf.StateSync, log.NewNopLogger(), nil, func(err error) { t.Error(err) })
	defer s.Close()
	done := make(chan error, 1)
	go func() { _, err := s.AppHash(t.Context(), 1); done <- err }()
	for end := time.Now().Add(2 * time.Minute); !strings.Contains(s.WaitingFor(), away); {
		if time.Now().After(end) {
			t.Fatalf("it waits for %q, and %s does not answer", s.WaitingFor(), away)
		}
		time.Sleep(10 * time.Millisecond)
	}
	forward(t, away, rpc)
	if err := <-done; err != nil || s.WaitingFor() != "" {
		t.Errorf("after the server came back: %v, it waits for %q", err, s.WaitingFor())
	}

	join.Hash = make([]byte, joinHashSize)
	if err := join.set(conf.StateSync); err != nil {
		t.Fatal(err)
	}
	failed := make(chan error, 1)
	other := newHeaderSource(g, conf.StateSync, log.NewNopLogger(), nil,
		func(err error) { failed <- err })
	defer other.Close()
	if _, err := other.AppHash(t.Context(), 1); !errors.Is(err, errTrust) ||
		!errors.Is(<-failed, errTrust) {
		t.Errorf("another header than the trusted one: %v", err)
	}
}

// forward proxies connections from one address to another.
func forward(t *testing.T, from, to string) {
	t.Helper()
	l, err := net.Listen("tcp", from)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			a, err := l.Accept()
			if err != nil {
				return
			}
			b, err := net.Dial("tcp", to)
			if err != nil {
				a.Close()
				continue
			}
			go func() { _, _ = io.Copy(a, b); a.Close() }()
			go func() { _, _ = io.Copy(b, a); b.Close() }()
		}
	}()
}
