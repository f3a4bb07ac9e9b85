package private

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"

	"weir/consensus"
	"weir/internal/canon"
	"weir/ledger/store"
)

// The classes of keys, each followed by a height. Those of the ledger are lower-case letters.
const (
	classHeader    = 'H' // -> u32 epoch, CometBFT's encoding
	classPlaces    = 'T' // -> the cursors of the transactions, which are stored only encrypted
	classResults   = 'R'
	classPosition  = 'P' // -> Position after the block, as JSON
	classSignature = 'S' // and an organisation
	// classCheckpoint outlasts its block, since a snapshot of it may come much later.
	classCheckpoint = 'C' // -> checkpoint, as JSON
)

var errPruned = consensus.ErrNoBlock

// derivedBlock is a block of a database.
type derivedBlock struct {
	header *types.Header
	epoch  uint32
	txs    [][]byte
	places []cursor // of txs
}

// blockStore keeps what CometBFT's stores would. It never syncs, since all of it can be derived
// again.
type blockStore struct{ kv store.KV }

func storeKey(class byte, height int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{class}, uint64(height))
}

func (s blockStore) get(class byte, height int64) ([]byte, error) {
	b, found, err := s.kv.Get(storeKey(class, height))
	if err == nil && !found {
		err = fmt.Errorf("block %d: %w", height, errPruned)
	}
	return b, err
}

// save stores an executed block, and the header after it unless that is nil.
func (s blockStore) save(
	b *derivedBlock, results []*abci.ExecTxResult, next *types.Header, at *Position,
) error {
	var batch store.Batch
	for _, h := range []*types.Header{b.header, next} {
		if h == nil {
			continue
		}
		encoded, err := h.ToProto().Marshal()
		if err != nil {
			return err
		}
		batch.Set(storeKey(classHeader, h.Height), append(canon.AppendU32(nil, b.epoch), encoded...))
	}
	encoded, err := (&abci.ResponseFinalizeBlock{TxResults: results}).Marshal()
	if err != nil {
		return err
	}
	position, err := json.Marshal(at)
	if err != nil {
		return err
	}
	places := canon.AppendUvarint(nil, uint64(len(b.places)))
	for _, p := range b.places {
		places = canon.AppendUvarint(canon.AppendUvarint(places, p.Leaf), uint64(p.Entry))
	}
	height := b.header.Height
	batch.Set(storeKey(classResults, height), append([]byte{}, encoded...))
	batch.Set(storeKey(classPosition, height), position)
	batch.Set(storeKey(classPlaces, height), places)
	return s.kv.Write(&batch, false)
}

// prune deletes the blocks that the application no longer needs. It keeps the one before low, which
// has the position of the oldest checkpoint.
func (s blockStore) prune(low int64) error {
	if low <= 1 {
		return nil
	}
	var batch store.Batch
	classes := []byte{classHeader, classPlaces, classResults, classPosition, classSignature}
	for _, class := range classes {
		batch.DeleteRange(storeKey(class, 0), storeKey(class, low-1))
	}
	return s.kv.Write(&batch, false)
}

func (s blockStore) header(height int64) (_ *types.Header, epoch uint32, _ error) {
	b, err := s.get(classHeader, height)
	if err != nil {
		return nil, 0, err
	}
	var encoded cmtproto.Header
	if err := encoded.Unmarshal(b[4:]); err != nil {
		return nil, 0, err
	}
	h, err := types.HeaderFromProto(&encoded)
	return &h, binary.BigEndian.Uint32(b), err
}

func (s blockStore) position(height int64, at *Position) error {
	b, err := s.get(classPosition, height)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, at)
}

func (s blockStore) results(height int64) ([]*abci.ExecTxResult, error) {
	b, err := s.get(classResults, height)
	if err != nil {
		return nil, err
	}
	var res abci.ResponseFinalizeBlock
	err = res.Unmarshal(b)
	return res.TxResults, err
}

func (s blockStore) places(height int64) (list []cursor, _ error) {
	b, err := s.get(classPlaces, height)
	if err != nil {
		return nil, err
	}
	in := canon.NewReader(b)
	for range in.Count() {
		list = append(list, cursor{in.Uvarint(), in.Int(math.MaxInt32)})
	}
	return list, in.Close()
}

func (s blockStore) saveSignature(height int64, org string, signature []byte) error {
	var batch store.Batch
	batch.Set(append(storeKey(classSignature, height), org...), signature)
	return s.kv.Write(&batch, false)
}

func (s blockStore) signature(height int64, org string) (_ []byte, found bool, _ error) {
	return s.kv.Get(append(storeKey(classSignature, height), org...))
}

// saveCheckpoint describes a block that has been saved.
func (s blockStore) saveCheckpoint(height int64, appHash []byte, at *Position) error {
	cp := checkpoint{Height: height, AppHash: appHash, Position: at.agreed()}
	for h := height; h <= at.Newest; h++ {
		header, err := s.get(classHeader, h)
		if err != nil {
			return err
		}
		cp.Headers = append(cp.Headers, header)
	}
	var batch store.Batch
	return s.writeCheckpoint(&batch, &cp)
}

func (s blockStore) writeCheckpoint(batch *store.Batch, cp *checkpoint) error {
	encoded, err := json.Marshal(cp)
	if err != nil {
		return err
	}
	batch.Set(storeKey(classCheckpoint, cp.Height), encoded)
	return s.kv.Write(batch, false)
}

// restore stores what the derivation needs of the blocks up to a checkpoint.
func (s blockStore) restore(cp *checkpoint) error {
	position, err := json.Marshal(cp.Position)
	if err != nil {
		return err
	}
	var batch store.Batch
	batch.Set(storeKey(classPosition, cp.Height), position)
	for i, header := range cp.Headers {
		batch.Set(storeKey(classHeader, cp.Height+int64(i)), header)
	}
	return s.writeCheckpoint(&batch, cp)
}

// forgetCheckpoints deletes those below a height.
func (s blockStore) forgetCheckpoints(height int64) error {
	var batch store.Batch
	batch.DeleteRange(storeKey(classCheckpoint, 0), storeKey(classCheckpoint, height))
	return s.kv.Write(&batch, false)
}

func (s blockStore) checkpoint(height int64) (*checkpoint, error) {
	b, err := s.get(classCheckpoint, height)
	if err != nil {
		return nil, err
	}
	cp := &checkpoint{}
	return cp, json.Unmarshal(b, cp)
}
