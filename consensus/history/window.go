package history

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sort"

	cmtdb "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/evidence"
	cmtstate "github.com/cometbft/cometbft/proto/tendermint/state"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	blocks "github.com/cometbft/cometbft/store"
	"github.com/cometbft/cometbft/types"
)

// Window manages the headers, commits and validator sets that evidence of misbehaviour can refer
// to. They extend below the lowest stored block, and are kept in CometBFT's stores in the format
// that CometBFT itself leaves behind when it prunes blocks.
type Window struct {
	Blocks           *blocks.BlockStore
	States           sm.Store
	BlockDB, StateDB cmtdb.DB // underlying Blocks and States
	Trust            cmtdb.DB // stores the window's range of heights
	Initial          int64    // the first height of the chain
}

// windowKey is the key of the window's range of heights.
var windowKey = []byte{'w'}

// setEvery is the interval of heights at which CometBFT expects a full validator set to be stored.
const setEvery = 100_000

// metaKey, commitKey and setKey return the keys that CometBFT uses.
func metaKey(h int64) []byte   { return fmt.Appendf(nil, "H:%v", h) }
func commitKey(h int64) []byte { return fmt.Appendf(nil, "C:%v", h) }
func setKey(h int64) []byte    { return fmt.Appendf(nil, "validatorsKey:%v", h) }

// missingHeader identifies a missing header by the hashes in its successor.
type missingHeader struct {
	height int64
	id     types.BlockID
	commit []byte // hash of its commit; nil if CometBFT already has the commit and validator set
}

// low returns the lowest height from which all headers are stored without a gap. If there are no
// blocks yet, the headers end at last, the height of CometBFT's state; if there are no headers
// either, low returns last+1.
func (w *Window) low(last int64) (int64, error) {
	base := w.Blocks.Base()
	top := base
	if base == 0 {
		top = last
	}
	noted, until, err := w.loadRange()
	if err != nil {
		return 0, err
	}
	low := top
	if noted > 0 && noted < top && (base > 0 || until == last) &&
		w.Blocks.LoadBlockMeta(noted) != nil {
		low = noted
	}
	meta := w.Blocks.LoadBlockMeta(low)
	if meta == nil {
		return top + 1, nil
	}
	for low > 1 {
		below := w.Blocks.LoadBlockMeta(low - 1)
		if below == nil || !below.BlockID.Equals(meta.Header.LastBlockID) {
			break
		}
		meta, low = below, low-1
	}
	if low != noted {
		err = w.saveRange(low, top)
	}
	return low, err
}

// loadRange returns the range of stored headers that saveRange last recorded.
func (w *Window) loadRange() (low, top int64, err error) {
	b, err := w.Trust.Get(windowKey)
	if err != nil || len(b) != 16 {
		return 0, 0, err
	}
	return int64(binary.BigEndian.Uint64(b)), int64(binary.BigEndian.Uint64(b[8:])), nil
}

func (w *Window) saveRange(low, top int64) error {
	b := binary.BigEndian.AppendUint64(nil, uint64(low))
	if err := w.Trust.Set(windowKey, binary.BigEndian.AppendUint64(b, uint64(top))); err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	return nil
}

// From returns the lowest stored height that evidence can still refer to. Evidence expires only
// when its age exceeds the limits both in blocks and in time.
func (w *Window) From(st *sm.State) (int64, error) {
	low, err := w.low(st.LastBlockHeight)
	if err != nil || st.LastBlockHeight < low {
		return low, err
	}
	return low + int64(sort.Search(int(st.LastBlockHeight-low), func(i int) bool {
		meta := w.Blocks.LoadBlockMeta(low + int64(i))
		return meta != nil && !expired(st, &meta.Header)
	})), nil
}

func expired(st *sm.State, h *types.Header) bool {
	return evidence.IsEvidenceExpired(st.LastBlockHeight, st.LastBlockTime, h.Height, h.Time,
		st.ConsensusParams.Evidence)
}

// Trim deletes the headers, commits and validator sets of pruned blocks once evidence can no longer
// refer to them. CometBFT deletes a header only at the time that it prunes the block.
func (w *Window) Trim(st *sm.State) error {
	low, err := w.low(st.LastBlockHeight)
	if err != nil {
		return err
	}
	to, err := w.From(st)
	if to = min(to, w.Blocks.Base()); err != nil || to <= low {
		return err
	}
	kept, err := w.referencedSets(to)
	if err != nil {
		return err
	}
	blockDB, stateDB := w.BlockDB.NewBatch(), w.StateDB.NewBatch()
	defer blockDB.Close()
	defer stateDB.Close()
	for h := low; h < to; h++ {
		err := errors.Join(blockDB.Delete(metaKey(h)), blockDB.Delete(commitKey(h)))
		if !kept[h] {
			err = errors.Join(err, stateDB.Delete(setKey(h)))
		}
		if err != nil {
			return fmt.Errorf("consensus: %w", err)
		}
	}
	if err := errors.Join(stateDB.Write(), blockDB.Write()); err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	return w.saveRange(to, w.Blocks.Base())
}

// referencedSets returns the heights of the full validator sets that the record for height h can
// refer to.
func (w *Window) referencedSets(h int64) (map[int64]bool, error) {
	b, err := w.StateDB.Get(setKey(h))
	var info cmtstate.ValidatorsInfo
	if err == nil {
		err = info.Unmarshal(b)
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: validators of height %d: %w", h, err)
	}
	return map[int64]bool{info.LastHeightChanged: true, h - h%setEvery: true}, nil
}

// missing returns the next header to fetch below the stored ones, or nil if evidence cannot refer
// to it.
func (w *Window) missing(st *sm.State) (*missingHeader, error) {
	low, err := w.low(st.LastBlockHeight)
	if err != nil {
		return nil, err
	}
	n := &missingHeader{height: st.LastBlockHeight, id: st.LastBlockID}
	if meta := w.Blocks.LoadBlockMeta(low); meta != nil {
		h := &meta.Header
		if n = (&missingHeader{low - 1, h.LastBlockID, h.LastCommitHash}); expired(st, h) {
			return nil, nil
		}
	}
	if n.height < w.Initial {
		return nil, nil
	}
	return n, nil
}

// FillFrom is Reactor.Fill for simulations, which have the peer's window at hand.
func (w *Window) FillFrom(peer *Window, st *sm.State) error {
	for {
		n, err := w.missing(st)
		if err != nil || n == nil {
			return err
		}
		b, err := peer.encode(n.height)
		if err != nil {
			return err
		}
		list, err := decode(st.ChainID, b)
		if err != nil {
			return err
		}
		if err := w.store(n, st.ChainID, list); err != nil {
			return err
		}
	}
}

// store verifies and stores light blocks, which must descend from the missing header n.
func (w *Window) store(n *missingHeader, chain string, list []*types.LightBlock) error {
	blockDB, stateDB := w.BlockDB.NewBatch(), w.StateDB.NewBatch()
	defer blockDB.Close()
	defer stateDB.Close()
	if len(list) == 0 {
		return fmt.Errorf("%w: height %d", ErrNoBlock, n.height)
	}
	lowest := list[len(list)-1].Height // the lowest height in list with the current validator set
	for i := len(list) - 1; i >= 0; i-- {
		if b := list[i]; i == len(list)-1 || !bytes.Equal(b.ValidatorsHash, list[i+1].ValidatorsHash) {
			lowest = b.Height
		}
		if err := writeSet(stateDB, list[i], lowest, n); err != nil {
			return err
		}
	}
	at := n
	for _, b := range list {
		if err := at.verify(chain, b); err != nil {
			return err
		}
		meta := &types.BlockMeta{BlockID: at.id, Header: *b.Header}
		m, err := meta.ToProto().Marshal()
		if err == nil {
			err = blockDB.Set(metaKey(b.Height), m)
		}
		if err == nil && at.commit != nil {
			var c []byte
			if c, err = b.Commit.ToProto().Marshal(); err == nil {
				err = blockDB.Set(commitKey(b.Height), c)
			}
		}
		if err != nil {
			return fmt.Errorf("consensus: header %d: %w", b.Height, err)
		}
		at = &missingHeader{b.Height - 1, b.LastBlockID, b.LastCommitHash}
	}
	_, top, err := w.loadRange()
	if n.commit == nil {
		top = n.height
	}
	if err = errors.Join(err, stateDB.WriteSync(), blockDB.WriteSync()); err != nil {
		return fmt.Errorf("consensus: %w", err)
	}
	return w.saveRange(at.height+1, top)
}

// writeSet writes the validator set of a height, or a reference to a lower height with the same
// set.
func writeSet(batch cmtdb.Batch, b *types.LightBlock, lowest int64, first *missingHeader) error {
	if b.Height == first.height && first.commit == nil {
		return nil
	}
	info := cmtstate.ValidatorsInfo{LastHeightChanged: lowest}
	var err error
	if b.Height == lowest || b.Height%setEvery == 0 {
		if info.ValidatorSet, err = b.ValidatorSet.ToProto(); err != nil {
			return fmt.Errorf("consensus: validators of height %d: %w", b.Height, err)
		}
	}
	v, err := info.Marshal()
	if err == nil {
		err = batch.Set(setKey(b.Height), v)
	}
	if err != nil {
		return fmt.Errorf("consensus: validators of height %d: %w", b.Height, err)
	}
	return nil
}

// verify checks that b is the missing light block. The successor's header contains the hashes of
// b's header and of its commit signatures. The other fields of the commit, such as the round, are
// authenticated by verifying one signature.
func (n *missingHeader) verify(chain string, b *types.LightBlock) error {
	wrong := func(what string) error {
		return fmt.Errorf("the %s of height %d does not match the next header", what, n.height)
	}
	if b.Height != n.height || !bytes.Equal(b.Hash(), n.id.Hash) {
		return wrong("header")
	}
	if !bytes.Equal(b.ValidatorSet.Hash(), b.ValidatorsHash) {
		return wrong("validator set")
	}
	if n.commit == nil {
		return nil
	}
	c := b.Commit
	if c.Height != n.height || !c.BlockID.Equals(n.id) || !bytes.Equal(c.Hash(), n.commit) ||
		len(c.Signatures) != b.ValidatorSet.Size() {
		return wrong("commit")
	}
	for i, s := range c.Signatures {
		if s.BlockIDFlag != types.BlockIDFlagCommit {
			continue
		}
		_, v := b.ValidatorSet.GetByIndex(int32(i))
		if v.PubKey.VerifySignature(c.VoteSignBytes(chain, int32(i)), s.Signature) {
			return nil
		}
		break
	}
	return wrong("commit")
}

// encode serialises light blocks from a height downwards, stopping at the first missing header.
// Each is prefixed with its length, and omits its validator set if that equals the previous one.
func (w *Window) encode(from int64) (b []byte, err error) {
	var last []byte
	for h := from; h > 0 && from-h < batchHeaders && len(b) < batchBytes; h-- {
		meta, commit := w.Blocks.LoadBlockMeta(h), w.Blocks.LoadBlockCommit(h)
		if commit == nil {
			commit = w.Blocks.LoadSeenCommit(h)
		}
		if meta == nil || commit == nil {
			break
		}
		p := cmtproto.LightBlock{SignedHeader: &cmtproto.SignedHeader{
			Header: meta.Header.ToProto(), Commit: commit.ToProto(),
		}}
		if !bytes.Equal(last, meta.Header.ValidatorsHash) {
			set, err := w.States.LoadValidators(h)
			if err != nil {
				break // pruned with the block by an older release
			}
			if p.ValidatorSet, err = set.ToProto(); err != nil {
				return nil, fmt.Errorf("consensus: validators of height %d: %w", h, err)
			}
			last = meta.Header.ValidatorsHash
		}
		one, err := p.Marshal()
		if err != nil {
			return nil, fmt.Errorf("consensus: header %d: %w", h, err)
		}
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(one))), one...)
	}
	return b, nil
}

// decode parses the output of encode. The input is untrusted.
func decode(chain string, b []byte) (list []*types.LightBlock, err error) {
	var set *types.ValidatorSet
	for len(b) > 0 {
		if len(b) < 4 || uint64(binary.BigEndian.Uint32(b)) > uint64(len(b)-4) ||
			len(list) == batchHeaders {
			return nil, errors.New("malformed headers")
		}
		n := 4 + int(binary.BigEndian.Uint32(b))
		var p cmtproto.LightBlock
		if err := p.Unmarshal(b[4:n]); err != nil {
			return nil, fmt.Errorf("malformed headers: %w", err)
		}
		if b = b[n:]; p.ValidatorSet != nil {
			if set, err = types.ValidatorSetFromProto(p.ValidatorSet); err != nil {
				return nil, fmt.Errorf("malformed headers: %w", err)
			}
		}
		if set == nil || p.SignedHeader == nil {
			return nil, errors.New("malformed headers")
		}
		sh, err := types.SignedHeaderFromProto(p.SignedHeader)
		if err == nil {
			err = sh.ValidateBasic(chain)
		}
		if err != nil {
			return nil, fmt.Errorf("malformed header: %w", err)
		}
		list = append(list, &types.LightBlock{SignedHeader: sh, ValidatorSet: set})
	}
	return list, nil
}
