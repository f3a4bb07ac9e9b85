package snapshotparts

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/ledger"
	"weir/ledger/snapshot"
	"weir/ledger/store"
)

// peer offers snapshots of a ledger.
type peer struct {
	led *ledger.Ledger
	rng *rand.ChaCha8
	x   *ledger.Export
}

// logUnit is a log: its payloads make large parts.
var logUnit = ledger.NewUnit(0x40, 1, 0)

func newPeer(t *testing.T) *peer {
	t.Helper()
	led, err := ledger.Open(store.NewMemory(), ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &peer{led: led, rng: rand.NewChaCha8([32]byte{1})}
}

// grow adds that many MiB to the log and makes a snapshot.
func (p *peer) grow(t *testing.T, mib int) {
	t.Helper()
	b := p.led.Begin()
	height := p.led.Height() + 1
	if height == 1 {
		b.Create(logUnit)
	}
	for i := range mib {
		payload := make([]byte, 1<<20-100)
		_, _ = p.rng.Read(payload)
		if _, _, err := b.Append(logUnit, fmt.Appendf(nil, "%d.%d", height, i), 1, payload); err != nil {
			t.Fatal(err)
		}
	}
	b.Checkpoint(height)
	if _, err := b.Commit(height); err != nil {
		t.Fatal(err)
	}
	if err := p.led.Wait(); err != nil {
		t.Fatal(err)
	}
	var err error
	if p.x, err = p.led.Exporter().Snapshot(); err != nil {
		t.Fatal(err)
	}
}

// offer is the snapshot as CometBFT offers it, with its chunks.
func (p *peer) offer(t *testing.T) (*abci.RequestOfferSnapshot, [][]byte) {
	t.Helper()
	chunks := [][]byte{p.x.Manifest.Encode()}
	runs, err := snapshot.Chunks(p.x.Manifest.Parts())
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range runs {
		var chunk []byte
		for i := r.First; i < r.End; i++ {
			part, err := p.x.Part(i)
			if err != nil {
				t.Fatal(err)
			}
			chunk = append(chunk, part...)
		}
		chunks = append(chunks, chunk)
	}
	hash, appHash := sha256.Sum256(chunks[0]), p.x.Manifest.AppHash
	return &abci.RequestOfferSnapshot{
		Snapshot: &abci.Snapshot{
			Height: p.x.Manifest.Height, Format: snapshot.Format, Chunks: uint32(len(chunks)),
			Hash: hash[:],
		},
		AppHash: appHash[:],
	}, chunks
}

// open is a node that starts.
func open(dir string, limit int64, offer *abci.RequestOfferSnapshot) *Parts {
	p := newParts(dir, slog.New(slog.DiscardHandler), limit)
	p.Begin(offer)
	return p
}

// fetch plays CometBFT: it asks for chunks, and a peer brings those that are not here.
func fetch(t *testing.T, p *Parts, chunks [][]byte, which ...uint32) (here int) {
	t.Helper()
	for _, i := range which {
		b := p.Chunk(i)
		if b == nil {
			p.Keep(i, chunks[i])
			continue
		}
		here++
		if !bytes.Equal(b, chunks[i]) {
			t.Errorf("chunk %d has other bytes", i)
		}
	}
	return here
}

// TestRestart: what had come is there after a restart, and a newer snapshot finds what it shares.
func TestRestart(t *testing.T) {
	from, dir := newPeer(t), filepath.Join(t.TempDir(), "fetched")
	from.grow(t, 32)
	offer, chunks := from.offer(t)
	if len(chunks) < 5 {
		t.Fatalf("%d chunks are too few", len(chunks))
	}
	p := open(dir, MaxBytes, offer)
	if n := fetch(t, p, chunks, 0, 1, 2, 3); n != 0 {
		t.Errorf("%d chunks were there before they came", n)
	}
	p = open(dir, MaxBytes, offer)
	if n := fetch(t, p, chunks, 0, 1, 2, 3); n != 4 {
		t.Errorf("%d of 4 chunks are there", n)
	}
	if n := fetch(t, p, chunks, 4); n != 0 {
		t.Error("a chunk that did not come is there")
	}
	from.grow(t, 16)
	offer, chunks = from.offer(t)
	p = open(dir, MaxBytes, offer)
	if n := fetch(t, p, chunks, 0, 1, 2, 3, 4, 5, 6); n < 3 {
		t.Errorf("a newer snapshot finds %d chunks", n)
	}
	p.End()
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("the folder is there after the end: %v", err)
	}
}

// TestDamage: a file that changed on the disk is never given out, and fetched again.
func TestDamage(t *testing.T) {
	from, dir := newPeer(t), t.TempDir()
	from.grow(t, 12)
	offer, chunks := from.offer(t)
	fetch(t, open(dir, MaxBytes, offer), chunks, 0, 1, 2)
	part := filepath.Join(dir, from.x.Manifest.Parts()[0].Name())
	for _, damage := range []func([]byte) []byte{
		func(b []byte) []byte { b[len(b)/2] ^= 1; return b },
		func(b []byte) []byte { return b[:len(b)/2] },
		func(b []byte) []byte { return make([]byte, len(b)) },
		func([]byte) []byte { return nil },
	} {
		b, err := os.ReadFile(part)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(part, damage(b), 0o600); err != nil {
			t.Fatal(err)
		}
		if n := fetch(t, open(dir, MaxBytes, offer), chunks, 0, 1, 2); n != 2 {
			t.Errorf("%d chunks are there, not 2", n)
		}
	}
	manifest := filepath.Join(dir, fmt.Sprintf("%x", offer.Snapshot.Hash))
	if err := os.WriteFile(manifest, []byte("something else"), 0o600); err != nil {
		t.Fatal(err)
	}
	if n := fetch(t, open(dir, MaxBytes, offer), chunks, 0, 1, 2); n != 2 {
		t.Errorf("without the manifest %d chunks are there, not 2", n)
	}
}

// TestRefused: a chunk that is asked for again was refused. It comes from a peer, and takes the
// place of the wrong one.
func TestRefused(t *testing.T) {
	from, dir := newPeer(t), t.TempDir()
	from.grow(t, 12)
	offer, chunks := from.offer(t)
	p := open(dir, MaxBytes, offer)
	fetch(t, p, chunks, 0)
	lie := bytes.Clone(chunks[1])
	lie[5] ^= 1
	fetch(t, p, [][]byte{nil, lie}, 1)
	p = open(dir, MaxBytes, offer) // before the lie was looked at
	if b := p.Chunk(1); !bytes.Equal(b, lie) {
		t.Error("the lie is not there; this test shows nothing")
	}
	if p.Chunk(1) != nil {
		t.Error("a chunk that was refused is given out again")
	}
	p.Keep(1, chunks[1])
	if n := fetch(t, open(dir, MaxBytes, offer), chunks, 0, 1); n != 2 {
		t.Errorf("%d chunks are there, not 2", n)
	}
}

// TestNotAsked: what peers send unasked, twice, in another size or under another name is not kept.
func TestNotAsked(t *testing.T) {
	from, dir := newPeer(t), t.TempDir()
	from.grow(t, 20)
	offer, chunks := from.offer(t)
	p := open(dir, MaxBytes, offer)
	p.Keep(0, chunks[0])
	p.Keep(1, chunks[1])
	if b := p.Chunk(0); b != nil {
		t.Error("a manifest that nobody asked for is there")
	}
	p.Keep(0, chunks[1]) // a lie; CometBFT asks again
	fetch(t, p, chunks, 0)
	p.Chunk(1)
	p.Keep(1, chunks[1][1:])
	p.Chunk(2)
	p.Keep(2, chunks[2])
	p.Keep(2, bytes.Repeat([]byte{1}, len(chunks[2])))
	p.Chunk(1000)
	p.Keep(1000, chunks[1])
	if n := fetch(t, open(dir, MaxBytes, offer), chunks, 0, 1, 2); n != 2 {
		t.Errorf("%d chunks are there, not the manifest and chunk 2", n)
	}
}

// TestLimit: the folder never has more than its limit, and up to that everything.
func TestLimit(t *testing.T) {
	from := newPeer(t)
	from.grow(t, 12)
	offer, chunks := from.offer(t)
	all := int64(len(chunks[0]) + checksumSize)
	for _, part := range from.x.Manifest.Parts() {
		all += int64(part.Size) + checksumSize
	}
	for limit, want := range map[int64]int{all: 3, all - 1: 2} {
		dir := t.TempDir()
		fetch(t, open(dir, limit, offer), chunks, 0, 1, 2)
		if n := fetch(t, open(dir, limit, offer), chunks, 0, 1, 2); n != want {
			t.Errorf("limit %d of %d: %d chunks are there, not %d", limit, all, n, want)
		}
		used := int64(0)
		files, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			info, err := f.Info()
			if err != nil {
				t.Fatal(err)
			}
			used += info.Size()
		}
		if used > limit {
			t.Errorf("%d bytes are kept, the limit is %d", used, limit)
		}
	}
}
