package private

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/klauspost/compress/s2"

	"weir/app"
	"weir/internal/canon"
	"weir/ledger/snapshot"
)

// A snapshot in the stream is a series of parts, which have the chunks of a checkpoint, and then a
// head. Once all members have confirmed it, it is the base: the network forgets the entries before
// it, and a node without a copy of the database starts from it.

// ErrBehind means that the network has forgotten entries that this node has not executed. The
// node can only start again, with an empty store.
var ErrBehind = errors.New("the node's copy is older than the database's newest snapshot")

// errFalseSnapshot is the fault of the member that has published a snapshot.
var errFalseSnapshot = errors.New("a false snapshot")

// checkpoint is all that the derivation needs to continue after a block, apart from the keys and
// the application's state. It is the same on all members' nodes.
type checkpoint struct {
	Height   int64
	AppHash  []byte
	Position *Position
	Headers  [][]byte // from Height to Position.Newest, as blockStore has them
}

// head is the content of the entry that ends a snapshot.
type head struct {
	Checkpoint checkpoint
	Secrets    map[uint32][]byte // of Position.Keys
	// ID begins each part. It tells them from those of another attempt.
	ID       uint64
	Snapshot abci.Snapshot

	leaf   uint64 // the batch that has the entry
	sender string
	key    *epochKey // of the head and the parts
}

// partHeaderSize is that of the u64 id and the u32 number of a part.
const partHeaderSize = 12

// firstNeeded returns the first batch that the derivation will read again.
func (p *Position) firstNeeded() uint64 {
	first := max(p.Leaves, 1) - 1 // see source.has
	for _, m := range p.Members {
		if m.Queued > 0 {
			first = min(first, m.Queue.Leaf)
		}
	}
	return first
}

// agreed returns a copy without what depends on the blocks that a node has pruned.
func (p *Position) agreed() *Position {
	c := p.clone()
	for org, m := range c.Members {
		m.Signed, m.Faults, m.Fault = 0, 0, ""
		c.Members[org] = m
	}
	return c
}

// sealHead puts the wraps of the key before the head, since the entry that has them may be
// forgotten.
func sealHead(src *source, key *epochKey, org string, h *head) (entry, error) {
	content, err := json.Marshal(h)
	e := key.seal(kindSnapshot, org, content, 0)
	e.data = append(wrapAll(src.Registry, key.epoch, key.secret), e.data...)
	return e, err
}

// readHead opens the last head in a batch. keyOf returns the key that its wraps stand for, or nil.
func readHead(src *source, id uint32, leaf uint64, keyOf func(wraps *entry) (*epochKey, error)) (
	*head, error,
) {
	list, err := src.entries(leaf)
	if err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(list) {
		if e.kind != kindSnapshot {
			continue
		}
		h := &head{leaf: leaf, sender: e.org}
		if !src.HasEpoch(id, e.epoch) {
			return h, errFalseSnapshot
		}
		wraps, size := e, min(len(e.data), wrapSize*len(src.Epoch(id, e.epoch).Members))
		wraps.data, e.data = e.data[:size], e.data[size:]
		if h.key, err = keyOf(&wraps); err != nil {
			return nil, err
		}
		content, fault := h.key.open(&e)
		if fault != nil || json.Unmarshal(content, h) != nil || h.Checkpoint.Position == nil {
			return h, errFalseSnapshot
		}
		return h, nil
	}
	return &head{}, errFalseSnapshot
}

// base returns the head of the snapshot that all members have confirmed.
func (f *Follower) base(src *source) (*head, error) {
	return readHead(src, f.db.ID, src.Database(f.db.Name).Base, func(e *entry) (*epochKey, error) {
		return f.unwrapKey(src, e)
	})
}

// startFromBase restores the base into the empty store.
func (f *Follower) startFromBase(ctx context.Context, src *source) error {
	if f.app.Snapshot() != nil {
		return ErrBehind
	}
	h, err := f.base(src)
	if err != nil {
		return err
	}
	// The application's state is written last, so a crash before its end leaves the store unused.
	if err := f.blocks.restore(&h.Checkpoint); err != nil {
		return err
	}
	if err := restoreState(ctx, src, h, f.app); err != nil {
		return err
	}
	f.at, f.started = h.Checkpoint.Position, h.Checkpoint.Height
	return nil
}

// check returns errFalseSnapshot unless a head has what this node has derived itself.
func (f *Follower) check(h *head) error {
	own, err := f.blocks.get(classCheckpoint, h.Checkpoint.Height)
	if errors.Is(err, errPruned) {
		return errFalseSnapshot
	} else if err != nil {
		return err
	}
	claimed, err := json.Marshal(h.Checkpoint)
	if err == nil && (!bytes.Equal(claimed, own) ||
		!maps.EqualFunc(h.Secrets, f.secrets(h.Checkpoint.Position), bytes.Equal)) {
		return errFalseSnapshot
	}
	return err
}

// secrets returns the keys that the derivation has at a position that this node has passed.
func (f *Follower) secrets(at *Position) map[uint32][]byte {
	all := map[uint32][]byte{}
	for epoch := range at.Keys {
		all[epoch] = f.key(epoch).secret
	}
	return all
}

// restoreState gives the chunks of a snapshot to an application without a state. That verifies them
// against the app hash, as when a node joins a network.
func restoreState(ctx context.Context, src *source, h *head, a *app.App) error {
	offered, err := a.OfferSnapshot(ctx,
		&abci.RequestOfferSnapshot{Snapshot: &h.Snapshot, AppHash: h.Checkpoint.AppHash})
	if err != nil {
		return err
	} else if offered.Result != abci.ResponseOfferSnapshot_ACCEPT ||
		h.Snapshot.Height != uint64(h.Checkpoint.Height) {
		return errFalseSnapshot
	}
	parts := &partReader{ctx: ctx, src: src, head: h, leaf: h.Checkpoint.Position.Leaves}
	in := s2.NewReader(parts)
	for i := range h.Snapshot.Chunks {
		chunk, ok := readChunk(in)
		if parts.failure != nil {
			return parts.failure
		} else if !ok {
			return errFalseSnapshot
		}
		res, err := a.ApplySnapshotChunk(ctx, &abci.RequestApplySnapshotChunk{Index: i, Chunk: chunk})
		if err != nil {
			return err
		} else if res.Result != abci.ResponseApplySnapshotChunk_ACCEPT {
			return errFalseSnapshot
		}
	}
	return nil
}

func readChunk(in io.Reader) (chunk []byte, ok bool) {
	var size uint32
	if binary.Read(in, binary.BigEndian, &size) != nil || size > snapshot.ChunkMax {
		return nil, false
	}
	chunk = make([]byte, size)
	_, err := io.ReadFull(in, chunk)
	return chunk, err == nil
}

// writeChunks is the inverse of readChunk, for all chunks of a checkpoint.
func writeChunks(parts io.Writer, x *app.Export) error {
	out := s2.NewWriter(parts, s2.WriterConcurrency(1))
	for i := range x.Chunks {
		chunk, err := x.Chunk(i)
		if err == nil {
			_, err = out.Write(append(canon.AppendU32(nil, uint32(len(chunk))), chunk...))
		}
		if err != nil {
			return fmt.Errorf("chunk %d: %w", i, err)
		}
	}
	return out.Close()
}

// partReader joins the parts of a snapshot. It passes over those that were sent twice.
type partReader struct {
	ctx  context.Context
	src  *source
	head *head

	leaf    uint64 // the next batch
	number  uint32 // of the next part
	unread  bytes.Buffer
	failure error // of this node
}

func (r *partReader) Read(b []byte) (int, error) {
	for ; r.unread.Len() == 0 && r.leaf <= r.head.leaf; r.leaf++ {
		list, err := r.src.entries(r.leaf)
		delete(r.src.decoded, r.leaf)
		if r.failure = errors.Join(err, r.ctx.Err()); r.failure != nil {
			return 0, r.failure
		}
		for _, e := range list {
			if e.kind != kindPart {
				continue
			}
			content, _ := r.head.key.open(&e)
			if data, ok := bytes.CutPrefix(content, partHeader(r.head.ID, r.number)); ok {
				r.unread.Write(data)
				r.number++
			}
		}
	}
	return r.unread.Read(b)
}

func partHeader(id uint64, number uint32) []byte {
	return canon.AppendU32(binary.BigEndian.AppendUint64(nil, id), number)
}
