package node_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/consensus"
	"weir/internal/longtest"
	"weir/ledger/snapshot"
	"weir/node"
	"weir/node/config"
)

// server is a node's application as its peers see it: it counts the chunks that it hands out, and
// may hold them back or change them.
type server struct {
	abci.Application
	mu     sync.Mutex
	served map[uint32]int       // how often, by chunk
	allow  func(i uint32) error // may wait, or leave a chunk out; nil: all
	lies   bool
}

// LoadSnapshotChunk implements abci.Application.
func (s *server) LoadSnapshotChunk(ctx context.Context, r *abci.RequestLoadSnapshotChunk) (
	*abci.ResponseLoadSnapshotChunk, error,
) {
	s.mu.Lock()
	allow, lies := s.allow, s.lies
	s.mu.Unlock()
	if allow != nil {
		if err := allow(r.Chunk); err != nil {
			return nil, err
		}
	}
	resp, err := s.Application.LoadSnapshotChunk(ctx, r)
	if err != nil || len(resp.Chunk) == 0 {
		return resp, err
	}
	if lies && r.Chunk > 0 {
		resp.Chunk = bytes.Clone(resp.Chunk)
		resp.Chunk[len(resp.Chunk)/2] ^= 1
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.served[r.Chunk]++
	return resp, nil
}

// begin forgets what was served.
func (s *server) begin(lies bool, allow func(uint32) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.served, s.lies, s.allow = map[uint32]int{}, lies, allow
}

// counts is how often each chunk was served.
func (s *server) counts() map[uint32]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.served)
}

// serve runs a node that offers each of its checkpoints.
func (n *network) serve(t *testing.T) *server {
	t.Helper()
	s := &server{served: map[uint32]int{}}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(ctx, node.Options{
			Home: n.home, Name: "node0", Gateway: n.key, PG: n.pg, HTTP: n.http, SharedProcess: true,
			Ledger: config.Ledger{SnapshotBlocks: 1, HistoryBlocks: 10_000},
		}.WithPeerView(func(a abci.Application) abci.Application {
			s.Application = a
			return s
		}))
	}()
	t.Cleanup(func() {
		s.begin(false, nil)
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	_ = n.reach(t).Close(t.Context())
	return s
}

// beside makes the home of another node of a network, not a validator.
func (n *network) beside(t *testing.T, join *consensus.Join, peers ...string) *network {
	t.Helper()
	genesis, err := os.ReadFile(filepath.Join(n.home, "config", "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	port := freePorts(t)
	h, err := consensus.InitHome(consensus.InitOptions{
		Home: t.TempDir(), Port: port, Genesis: genesis, Peers: peers, Join: join,
	})
	if err != nil {
		t.Fatal(err)
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &network{
		home: h.Dir, key: key, pg: loopback(port + 2), http: loopback(port + 3), peer: h.Peer,
	}
}

// newest waits until a node's newest snapshot has that many chunks.
func (s *server) newest(t *testing.T, chunks uint32) *abci.Snapshot {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		r, err := s.ListSnapshots(t.Context(), &abci.RequestListSnapshots{})
		if err != nil {
			t.Fatal(err)
		}
		if n := len(r.Snapshots); n > 0 && r.Snapshots[n-1].Chunks >= chunks {
			return r.Snapshots[n-1]
		}
	}
	t.Fatalf("no snapshot of %d chunks comes", chunks)
	return nil
}

// files are the names under which a joining node keeps the first chunks of a snapshot.
func (s *server) files(t *testing.T, of *abci.Snapshot, chunks int) (names []string) {
	t.Helper()
	r, err := s.Application.LoadSnapshotChunk(t.Context(), &abci.RequestLoadSnapshotChunk{
		Height: of.Height, Format: of.Format,
	})
	if err != nil {
		t.Fatal(err)
	}
	m, err := snapshot.Decode(r.Chunk)
	if err != nil {
		t.Fatal(err)
	}
	runs, err := snapshot.Chunks(m.Parts())
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range m.Parts()[:runs[chunks-2].End] {
		names = append(names, p.Name())
	}
	return append(names, fmt.Sprintf("%x", of.Hash))
}

// TestJoinGoesOn kills a node that joins when some chunks have come, and starts it again. What it
// has it does not fetch again, but for a chunk whose file was damaged meanwhile; a peer that lies
// is found out; and the node has the app hash of the others.
func TestJoinGoesOn(t *testing.T) {
	longtest.Require(t, "joins with 50 MB of state")
	t.Parallel() // it waits most of the time
	first, honest := serveNotes(t)
	second := first.beside(t, nil, first.peer)
	liar := second.serve(t)
	snap := honest.newest(t, 6)
	if other := liar.newest(t, 6); !bytes.Equal(other.Hash, snap.Hash) {
		t.Fatalf("the nodes offer %v and %v", snap, other)
	}
	c := first.connect(t)
	run(t, c, "INSERT 0 1", "INSERT INTO notes VALUES (0, 'two blocks')")
	run(t, c, "INSERT 0 1", "INSERT INTO notes VALUES (0, 'have to follow')")

	const before = 4 // chunks that come before the node is killed
	third := first.beside(t, first.trust(t, 2), first.peer, second.peer)
	some := func(i uint32) error {
		if i < before {
			return nil
		}
		return errors.New("not yet") // no answer goes out
	}
	honest.begin(false, some)
	liar.begin(false, some)
	child := third.spawn(t)
	dir := filepath.Join(third.home, "data", "fetched")
	kept := honest.files(t, snap, before)
	await(t, func() bool { return complete(dir, kept) })
	kill(child)

	flip(t, filepath.Join(dir, kept[0]))
	lied := make(chan struct{})
	honest.begin(false, func(uint32) error { <-lied; return nil })
	liar.begin(true, nil)
	go func() {
		await(t, func() bool { return len(liar.counts()) > 0 })
		close(lied)
	}()
	child = third.spawn(t)
	want := waitHeight(t, &member{network: *first}, int64(snap.Height)+2)
	got := waitHeight(t, &member{network: *third}, int64(snap.Height)+2)
	if !bytes.Equal(want, got) {
		t.Errorf("app hash %x, the others have %x", got, want)
	}
	right, wrong := honest.counts(), liar.counts()
	t.Logf("%d chunks, %d fetched before; then %v from one and %v from a liar", snap.Chunks, before,
		right, wrong)
	for i := range uint32(before) {
		if n := right[i] + wrong[i]; (n > 0) != (i == 1) {
			t.Errorf("chunk %d was fetched %d times after the restart", i, n)
		}
	}
	await(t, func() bool { _, err := os.Stat(dir); return os.IsNotExist(err) })
	kill(child)
}

// serveNotes makes a network of one that has one checkpoint, with some 50 MB of rows.
func serveNotes(t *testing.T) (*network, *server) {
	t.Helper()
	n := makeNetwork(t, func(p *parameters) {
		p.CheckpointBlocks, p.CheckpointWork = 1<<20, 48<<20
	})
	s := n.serve(t)
	c := n.connect(t)
	run(t, c, "CREATE STREAM", "CREATE STREAM notes (id int, note bytea)")
	const rows = 8
	noise := rand.NewChaCha8([32]byte{}) // which no packing shrinks
	for i := range 105 {
		sql, args := "INSERT INTO notes VALUES ", []any{}
		for j := range rows {
			sql += fmt.Sprintf("(%d, $%d),", rows*i+j, j+1)
			note := make([]byte, 60_000)
			_, _ = noise.Read(note)
			args = append(args, note)
		}
		run(t, c, "INSERT 0 8", strings.TrimSuffix(sql, ","), args...)
	}
	return n, s
}

// flip changes a bit in the middle of a file.
func flip(t *testing.T, path string) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/2] ^= 1
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// await waits until something is so.
func await(t *testing.T, so func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !so(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Error("it does not come to that")
			return
		}
	}
}

// complete tells whether parts are there as a whole: a checksum follows their size.
func complete(dir string, names []string) bool {
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			return false
		}
		_, size, found := strings.Cut(name[2:], "-")
		if found && size != fmt.Sprint(info.Size()-4) {
			return false
		}
	}
	return true
}

func kill(cmd *exec.Cmd) {
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}

// trust names the header of a height as a node has it.
func (n *network) trust(t *testing.T, height int64) *consensus.Join {
	t.Helper()
	var host string
	var port int
	if _, err := fmt.Sscanf(strings.Replace(n.pg, ":", " ", 1), "%s %d", &host, &port); err != nil {
		t.Fatal(err)
	}
	rpc := loopback(port - 1)
	return &consensus.Join{RPC: []string{rpc}, Height: height, Hash: header(t, rpc, height)}
}
