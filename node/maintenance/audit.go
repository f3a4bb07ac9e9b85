package maintenance

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/consensus"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
)

// AuditReport says how far the executed blocks agree with what the network agreed on.
type AuditReport struct {
	From    int64       `json:"from"` // state after this block was the start; 0: genesis
	To      int64       `json:"to"`   // last block that was executed
	Blocks  int64       `json:"blocks"`
	Txs     int64       `json:"transactions"`
	Bytes   int64       `json:"bytes"` // of transactions
	Seconds float64     `json:"seconds"`
	Fault   *AuditFault `json:"fault"` // nil: all agree
	// Skipped are the blocks that could not be executed again, because of an erasure.
	Skipped []AuditGap `json:"skipped"`
}

// AuditGap is a run of blocks that were not executed again: the first one read rows that were
// erased later, and the others depend on its outcome.
type AuditGap struct {
	From   int64  `json:"from"`
	To     int64  `json:"to"`
	Reason string `json:"reason"`
}

// AuditFault is the first height that does not agree.
type AuditFault struct {
	Height int64  `json:"height"`
	What   string `json:"what"`
	Want   string `json:"want"` // what the network agreed on
	Got    string `json:"got"`
	// Differences are between what was executed now and what this home's ledger has, if it keeps
	// the height.
	Differences []Difference `json:"differences"`
}

// AuditOptions say what to audit. Progress may be nil.
type AuditOptions struct {
	From, To int64 // heights; 0: the oldest checkpoint kept, and the last block
	Progress func(done, total uint64)
	// Then, if set, gets the state after the last block if all agree.
	Then func(*app.Snapshot) error
}

// Audit executes the stored blocks of a stopped node again, from its newest checkpoint at or below
// From, beside its ledger, which stays as it is. It compares every app hash and every hash of
// results with what the following header says, and every checkpoint of the ledger with the state
// executed. A block that read rows which were erased later cannot be executed again: the audit
// goes on from the next checkpoint, and reports the gap.
//
// Errors: ErrRunning, ErrEmpty, those of the stores. What does not agree is in the report.
func Audit(ctx context.Context, dir string, o AuditOptions) (r *AuditReport, err error) {
	a := &audit{home: dir, o: o, r: AuditReport{Skipped: []AuditGap{}}}
	defer func() { err = errors.Join(err, a.close()) }()
	if err := a.open(); err != nil {
		return nil, err
	}
	begin := time.Now()
	err = a.run(ctx)
	a.r.Seconds = time.Since(begin).Seconds()
	if err == nil && a.r.Fault == nil && o.Then != nil {
		err = o.Then(a.app.Snapshot())
	}
	if err != nil {
		return nil, err
	}
	return &a.r, nil
}

// audit is an audit under way.
type audit struct {
	home    string
	o       AuditOptions
	r       AuditReport
	genesis *home.Genesis
	chain   *consensus.Stores
	base    *store.Store
	live    *ledger.Ledger // of the home
	kept    []uint64       // its checkpoints
	app     *app.App       // executes

	stores, scratch closers // of the home; of app
}

// closers are called in reverse order.
type closers []func() error

func (c *closers) close() error {
	var errs []error
	for _, f := range slices.Backward(*c) {
		errs = append(errs, f())
	}
	*c = nil
	return errors.Join(errs...)
}

func (a *audit) close() error { return errors.Join(a.scratch.close(), a.stores.close()) }

// open opens the stores and makes the application beside them.
func (a *audit) open() (err error) {
	if a.chain, err = consensus.OpenStores(a.home); err != nil {
		return home.Running(a.home, err)
	}
	a.stores = append(a.stores, a.chain.Close)
	if a.base, err = home.OpenStore(a.home, store.Options{ReadOnly: true}); err != nil {
		return err
	}
	a.stores = append(a.stores, a.base.Close)
	a.live, err = ledger.Open(a.base, ledger.Options{ReadOnly: true, CacheBytes: toolCache})
	if err != nil {
		return err
	}
	if a.kept, err = ledger.Checkpoints(a.base); err != nil {
		return err
	}
	if a.genesis, err = home.ReadGenesis(a.home); err != nil {
		return err
	}
	if err := a.span(); err != nil {
		return err
	}
	return a.startAt(a.r.From)
}

// startAt makes an application that goes on from a checkpoint, in place of the one before.
func (a *audit) startAt(height int64) error {
	if err := a.scratch.close(); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "weir-audit")
	if err != nil {
		return err
	}
	a.scratch = append(a.scratch, func() error { return os.RemoveAll(dir) })
	top, err := store.OpenPebble("scratch", dir)
	if err != nil {
		return err
	}
	a.scratch = append(a.scratch, top.Close)
	a.app, err = app.New(app.Config{
		Domain: a.genesis.Domain, Founders: a.genesis.Founders, Store: store.NewOverlay(a.base, top),
		Below:      uint64(height) + 1,
		CacheBytes: toolCache, Beside: func(f func()) { go f() }, Each: home.Each,
		StateBytes: config.StateBytes(config.DefaultLedger(), config.Available()),
	})
	if err != nil {
		return err
	}
	a.scratch = append(a.scratch, a.app.Drain)
	if got := int64(a.app.Ledger().Height()); got != height {
		return fmt.Errorf("checkpoint %d is damaged; run weir fsck for details", height)
	}
	return nil
}

// span chooses the heights: from a checkpoint, or from genesis if all blocks are stored.
func (a *audit) span() error {
	if a.o.From == 0 && len(a.kept) > 0 {
		a.r.From = int64(a.kept[0])
	}
	found := a.o.From == 0 && len(a.kept) > 0
	for _, h := range a.kept {
		if int64(h) <= a.o.From {
			a.r.From, found = int64(h), true
		}
	}
	if a.r.To = a.chain.Height(); a.o.To > 0 {
		a.r.To = min(a.r.To, a.o.To)
	}
	switch first := max(a.r.From+1, a.genesis.Initial); {
	case !found && a.chain.Base() > a.genesis.Initial:
		return fmt.Errorf(
			"there is no checkpoint at or below height %d, and blocks are stored only from %d on",
			a.o.From, a.chain.Base())
	case first < a.chain.Base():
		return fmt.Errorf("block %d is needed, but blocks are stored only from %d on", first,
			a.chain.Base())
	case a.chain.Height() == 0:
		return errors.New("this home has no blocks yet")
	case a.r.To < first && a.o.Then == nil:
		return fmt.Errorf("there are no blocks from %d to %d", first, a.r.To)
	default:
		a.r.Blocks = a.r.To - first + 1
	}
	return nil
}

func (a *audit) run(ctx context.Context) error {
	first := a.r.To - a.r.Blocks + 1
	blocks := uint64(a.r.Blocks)
	if a.o.Progress == nil {
		a.o.Progress = func(_, _ uint64) {}
	}
	a.r.Blocks = 0
	if a.r.From == 0 {
		g, err := consensus.Genesis(a.home)
		if err != nil {
			return err
		}
		if _, err := a.app.InitChain(ctx, g); err != nil {
			return err
		}
	} else if hash := a.app.Ledger().AppHash(); !a.agrees(a.r.From, hash[:], nil) {
		return nil
	}
	for h := first; h <= a.r.To; h++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		ok, err := a.block(ctx, h)
		if errors.Is(err, eventlog.ErrErased) {
			h, ok, err = a.skip(h, err)
		}
		if err != nil {
			return fmt.Errorf("block %d: %w", h, err)
		}
		if !ok {
			a.r.To = h
			return nil
		}
		a.o.Progress(uint64(h-first)+1, blocks)
	}
	return nil
}

// skip goes from a block that read erased rows to the next checkpoint, whose height it returns, and
// compares that with its header; false: the report has a fault.
func (a *audit) skip(h int64, cause error) (to int64, ok bool, err error) {
	gap := AuditGap{From: h, To: a.r.To, Reason: cause.Error()}
	if rej := tx.AsReject(cause); rej != nil {
		gap.Reason = rej.Message
	}
	i, _ := slices.BinarySearch(a.kept, uint64(h))
	resumes := i < len(a.kept) && int64(a.kept[i]) <= a.r.To
	if resumes {
		gap.To = int64(a.kept[i])
	}
	a.r.Skipped = append(a.r.Skipped, gap)
	if !resumes {
		return gap.To, true, nil
	}
	if err := a.startAt(gap.To); err != nil {
		return gap.To, false, err
	}
	hash := a.app.Ledger().AppHash()
	return gap.To, a.agrees(gap.To, hash[:], nil), nil
}

// block executes one block and compares; false: the report has a fault.
func (a *audit) block(ctx context.Context, h int64) (bool, error) {
	req, err := a.chain.Request(h)
	if err != nil {
		return false, err
	}
	res, err := a.app.FinalizeBlock(ctx, req)
	if err != nil {
		return false, err
	}
	if _, err := a.app.Commit(ctx, nil); err != nil {
		return false, err
	}
	a.r.Blocks++
	a.r.Txs += int64(len(req.Txs))
	for _, raw := range req.Txs {
		a.r.Bytes += int64(len(raw))
	}
	if !a.agrees(h, res.AppHash, consensus.ResultsHash(res)) {
		return false, a.name(h)
	}
	if _, ok := slices.BinarySearch(a.kept, uint64(h)); !ok {
		return true, nil
	}
	v, err := a.live.At(uint64(h))
	if err != nil {
		return false, err
	}
	if hash := v.AppHash(); !bytes.Equal(hash[:], res.AppHash) {
		a.fault(h, "app hash of this home's checkpoint", res.AppHash, hash[:])
		return false, a.name(h)
	}
	return true, nil
}

// agrees compares with what the network agreed on.
func (a *audit) agrees(h int64, appHash, results []byte) bool {
	wantHash, wantResults, err := a.chain.Agreed(h)
	switch {
	case err != nil && h > 0 && h < a.chain.Height():
		a.fault(h, "app hash, since the next header cannot be read", nil, appHash)
	case err != nil:
		return true // the last block, whose outcome nobody has signed yet
	case !bytes.Equal(wantHash, appHash):
		a.fault(h, "app hash", wantHash, appHash)
	case results != nil && !bytes.Equal(wantResults, results):
		a.fault(h, "results hash", wantResults, results)
	default:
		return true
	}
	return false
}

func (a *audit) fault(h int64, what string, want, got []byte) {
	a.r.Fault = &AuditFault{
		Height: h, What: what, Want: hex.EncodeToString(want), Got: hex.EncodeToString(got),
		Differences: []Difference{},
	}
}

// name finds what is different between the executed state (A) and the home's ledger (B).
func (a *audit) name(h int64) error {
	if err := a.app.Drain(); err != nil { // the checkpoint of h may be under way
		return err
	}
	found, err := ledger.Diff(a.app.Ledger(), a.live, uint64(h), uint64(h), 1)
	if errors.Is(err, ledger.ErrOutside) {
		return nil
	}
	if err != nil {
		return err
	}
	d, err := describe(a.app.Ledger(), a.live, uint64(h), uint64(h), found)
	if err == nil {
		a.r.Fault.Differences = d.Differences
	}
	return err
}
