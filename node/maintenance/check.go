package maintenance

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"weir/app"
	"weir/app/replicated"
	"weir/ledger"
	"weir/ledger/store"
	"weir/node/home"
)

// CheckReport is what Check found in the ledger of a home.
type CheckReport struct {
	Oldest      uint64         `json:"oldest_checkpoint"`
	Newest      uint64         `json:"newest_checkpoint"`
	Checkpoints uint64         `json:"checkpoints"`
	Pages       uint64         `json:"pages"`
	Entries     uint64         `json:"entries"`
	StatePages  uint64         `json:"state_pages"`
	Leaves      uint64         `json:"leaves"`
	Payloads    uint64         `json:"payloads"`
	Erased      uint64         `json:"erased_payloads"`
	HashBlocks  uint64         `json:"hash_blocks"`
	Blocks      uint64         `json:"blocks"`
	Changes     uint64         `json:"changes"`
	Listed      uint64         `json:"listed_for_deletion"`
	Leftovers   uint64         `json:"leftovers"`
	Bytes       uint64         `json:"bytes"`
	Indexed     uint64         `json:"indexed"` // entries of indexes that are as their relations say
	Problems    uint64         `json:"problems"`
	First       []CheckProblem `json:"first_problems"`
	Unjudged    []string       `json:"unjudged"`
	Damage      []string       `json:"damage"` // by part of the home, with the way back
}

// CheckProblem is one thing that is wrong.
type CheckProblem struct {
	Height uint64 `json:"height"` // of the checkpoint or block; 0: none
	Unit   string `json:"unit"`   // empty: none
	Key    string `json:"key"`    // hex
	Error  string `json:"error"`
}

// Fsck is Check, and reads the blocks and CometBFT's state, too. Damage is told with the way back;
// named is the home that dir is a copy of, or dir itself.
func Fsck(ctx context.Context, dir, named string, problems int, progress func(done, total uint64)) (
	*CheckReport, error,
) {
	r, err := Check(ctx, dir, problems, progress)
	if err != nil {
		if ctx.Err() == nil && !errors.Is(err, home.ErrRunning) && !errors.Is(err, home.ErrEmpty) {
			err = fmt.Errorf("%w\n%s", err, repairRemedy(named))
		}
		return nil, err
	}
	e := &examiner{ctx: ctx, dir: dir, displayDir: named, deep: true}
	if r.Problems > 0 {
		e.add("data/weir.db", fmt.Errorf("%d problems", r.Problems), e.rebuilder(home.StoreName))
	}
	if err := e.stores("evidence", "trust", "state", "blockstore"); err != nil {
		return nil, err
	}
	for _, d := range e.found {
		r.Damage = append(r.Damage, d.String())
	}
	return r, nil
}

// Check verifies everything in the ledger's store of a stopped node, and writes nothing. progress
// is told how many entries are done; problems is how many are told of.
//
// Errors: ErrRunning, ErrEmpty, that of ctx, those of the store.
func Check(ctx context.Context, dir string, problems int, progress func(done, total uint64)) (
	r *CheckReport, err error,
) {
	defer app.Recover(&err) // ctx may end while a page is read
	kv, err := home.OpenStore(dir, store.Options{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	if err := kv.Verify(ctx.Err); err != nil {
		return nil, err
	}
	f, err := ledger.RunFsck(stoppable{kv, ctx}, ledger.FsckOptions{
		Payload: replicated.CheckPayload, Progress: progress, Problems: problems,
		CacheBytes: toolCache,
	})
	if err != nil {
		return nil, err
	}
	indexed := uint64(0)
	if f.Problems == 0 && f.Checkpoints > 0 {
		if indexed, err = checkIndexes(stoppable{kv, ctx}, f); err != nil {
			return nil, err
		}
	}
	r = &CheckReport{
		Indexed: indexed,
		Oldest:  f.Oldest, Newest: f.Newest, Checkpoints: f.Checkpoints, Pages: f.Pages,
		Entries: f.Entries, StatePages: f.StatePages, Leaves: f.Leaves, Payloads: f.Payloads,
		Erased: f.Erased, HashBlocks: f.HashBlocks, Blocks: f.Blocks, Changes: f.Changes,
		Listed: f.Listed, Leftovers: f.Leftovers, Bytes: f.Bytes, Problems: f.Problems,
		First: []CheckProblem{}, Unjudged: append([]string{}, f.Unjudged...), Damage: []string{},
	}
	for _, p := range f.First {
		c := CheckProblem{Height: p.Height, Key: hex.EncodeToString(p.Key), Error: p.Err.Error()}
		if p.Unit != (ledger.Unit{}) {
			c.Unit = replicated.UnitName(p.Unit, nil)
		}
		r.First = append(r.First, c)
	}
	return r, nil
}

// checkIndexes compares the indexes of the newest checkpoint with their relations. It returns how
// many entries are right, and adds what is wrong to the report.
func checkIndexes(kv store.KV, f *ledger.Fsck) (uint64, error) {
	l, err := ledger.Open(kv, ledger.Options{ReadOnly: true, CacheBytes: toolCache})
	if err != nil {
		return 0, err
	}
	return replicated.CheckIndexes(l.Latest(), func(u ledger.Unit, key []byte, err error) {
		f.Problems++
		f.First = append(f.First, ledger.FsckProblem{Height: l.Height(), Unit: u, Key: key, Err: err})
	})
}

// toolCache is how much memory pages take in a tool.
const toolCache = 256 << 20
