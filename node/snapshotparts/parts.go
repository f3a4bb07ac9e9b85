package snapshotparts

import (
	"encoding/hex"
	"log/slog"
	"os"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/ledger/snapshot"
)

const (
	// MaxBytes bounds what is kept. What is beyond it is fetched again after a restart.
	MaxBytes = 256 << 30
	// manifestWait is how long a chunk waits for the manifest, which says what it is made of. It
	// is less than CometBFT waits for a chunk.
	manifestWait = 3 * time.Second
)

// Parts are those that a node has fetched. Safe for concurrent use.
type Parts struct {
	folder folder
	log    *slog.Logger
	mu     sync.Mutex
	join   *join // nil when no snapshot is being restored
}

// join is the restoring of one snapshot. What its manifest says is set before known is closed.
type join struct {
	offer snapshot.Offer
	asked map[uint32]bool // by chunk; true while the network owes it
	known chan struct{}
	parts []snapshot.Part
	runs  []snapshot.Run
	here  int // chunks that no peer had to send
}

// New keeps parts in a folder, which need not exist.
func New(dir string, log *slog.Logger) *Parts { return newParts(dir, log, MaxBytes) }

func newParts(dir string, log *slog.Logger, limit int64) *Parts {
	return &Parts{folder: folder{dir: dir, limit: limit}, log: log}
}

// Begin implements consensus.Chunks. The application has accepted the offer.
func (p *Parts) Begin(r *abci.RequestOfferSnapshot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	offer := snapshot.Offer{
		Height: r.Snapshot.Height, Chunks: r.Snapshot.Chunks,
		Hash: [32]byte(r.Snapshot.Hash), AppHash: [32]byte(r.AppHash),
	}
	p.join = &join{offer: offer, asked: map[uint32]bool{}, known: make(chan struct{})}
	if b := p.folder.read(p.join.manifest()); b != nil {
		p.learn(b)
	}
}

// manifest is the name of the manifest's file.
func (j *join) manifest() string { return hex.EncodeToString(j.offer.Hash[:]) }

// learn takes the manifest and removes what the snapshot has not. Of a wrong one the application
// says so.
func (p *Parts) learn(b []byte) {
	j := p.join
	m, runs, err := j.offer.Open(b)
	if err != nil {
		return
	}
	j.parts, j.runs = m.Parts(), runs
	close(j.known)
	names := map[string]bool{j.manifest(): true}
	for _, part := range j.parts {
		names[part.Name()] = true
	}
	here, err := p.folder.prune(names)
	if err == nil {
		err = p.folder.write(j.manifest(), b)
	}
	if err != nil {
		p.log.Warn("cannot keep fetched chunks for a restart", "err", err)
		return
	}
	p.log.Info("fetching a snapshot", "height", m.Height, "chunks", j.offer.Chunks,
		"parts", len(names), "here_before", here)
}

// Chunk implements consensus.Chunks. A chunk that was asked for before was refused or lost, and is
// fetched. The others wait for the manifest for a while.
func (p *Parts) Chunk(index uint32) []byte {
	p.mu.Lock()
	j := p.join
	p.mu.Unlock()
	if j == nil {
		return nil
	}
	if index > 0 {
		select {
		case <-j.known:
		case <-time.After(manifestWait):
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	_, again := j.asked[index]
	var b []byte
	if again {
		for _, part := range j.chunk(index) {
			p.folder.remove(part.Name())
		}
	} else {
		b = p.read(j, index)
	}
	j.asked[index] = b == nil
	if b != nil {
		j.here++
	}
	return b
}

// read puts a chunk together.
func (p *Parts) read(j *join, index uint32) (b []byte) {
	if index == 0 {
		return p.folder.read(j.manifest())
	}
	for _, part := range j.chunk(index) {
		one := p.folder.read(part.Name())
		if one == nil {
			return nil
		}
		b = append(b, one...)
	}
	return b
}

// chunk has the parts of a chunk: none for the manifest, and before that is known. A piece of a
// large part has none either, so it is not kept for a restart.
func (j *join) chunk(index uint32) []snapshot.Part {
	if index == 0 || int(index) > len(j.runs) || j.runs[index-1].Pieces > 0 {
		return nil
	}
	r := j.runs[index-1]
	return j.parts[r.First:r.End]
}

// Keep implements consensus.Chunks. What was not asked for, or is here, is passed over.
func (p *Parts) Keep(index uint32, chunk []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	j := p.join
	if j == nil || !j.asked[index] {
		return
	}
	j.asked[index] = false
	if index == 0 && j.runs == nil {
		p.learn(chunk)
	}
	parts, size := j.chunk(index), 0
	for _, part := range parts {
		size += int(part.Size)
	}
	if size != len(chunk) {
		return
	}
	for _, part := range parts {
		if err := p.folder.write(part.Name(), chunk[:part.Size]); err != nil {
			p.log.Warn("cannot keep a fetched chunk", "chunk", index, "err", err)
			return
		}
		chunk = chunk[part.Size:]
	}
}

// End implements consensus.Chunks.
func (p *Parts) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if j := p.join; j != nil {
		p.log.Info("fetched a snapshot", "chunks", j.offer.Chunks, "here_before", j.here)
		p.join = nil
	}
	if err := os.RemoveAll(p.folder.dir); err != nil {
		p.log.Warn("cannot remove fetched chunks", "err", err)
	}
}
