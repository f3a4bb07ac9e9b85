package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"weir/app"
	"weir/consensus"
	"weir/ledger/store"
	"weir/node/config"
	"weir/node/home"
)

// auditCache is the size of the ledger's page cache during an audit.
const auditCache = 64 << 20

// AuditOptions say what Audit verifies.
type AuditOptions struct {
	Archive string
	Genesis []byte // the trust root; nil means the archive's own genesis file
	// Part, from 1, selects every Parts-th range. The assignment is stable when the archive grows.
	Part, Parts int
	Progress    func(done, total uint64) // in blocks; may be nil
}

// AuditReport is the outcome of one part of an audit.
type AuditReport struct {
	GenesisHash string       `json:"genesis_hash"`
	From        int64        `json:"archive_from"` // the archive's oldest state; 0 is the genesis
	To          int64        `json:"archive_to"`   // the last block whose outcome a header signs
	AllRanges   int          `json:"archive_ranges"`
	Ranges      []AuditRange `json:"ranges"`
	Erasures    []Erasure    `json:"erasures,omitempty"` // whose rows the archive keeps
}

// AuditRange is the history between two backups.
type AuditRange struct {
	From   int64       `json:"from"` // the state at which it starts
	To     int64       `json:"to"`
	Blocks int64       `json:"blocks"` // that were executed
	Txs    int64       `json:"transactions"`
	Header string      `json:"header,omitempty"` // HEIGHT:HASH of the header that signs its outcome
	Fault  *AuditFault `json:"fault"`            // nil if all hashes agree
}

// AuditFault is the first thing in a range that is missing, damaged or forged.
type AuditFault struct {
	What   string `json:"what"` // "block", "state" or "execution"
	Height int64  `json:"height"`
	File   string `json:"file,omitempty"`
	Reason string `json:"reason"`
}

func (f *AuditFault) Error() string {
	if f.File == "" {
		return fmt.Sprintf("%s of height %d: %s", f.What, f.Height, f.Reason)
	}
	return fmt.Sprintf("%s of height %d (%s): %s", f.What, f.Height, f.File, f.Reason)
}

type auditor struct {
	AuditOptions
	scratch     string // a home with only the genesis file and the ledger of one range
	index       *archiveIndex
	genesis     *home.Genesis
	verifier    *consensus.ArchiveVerifier
	done, total uint64
}

// Audit re-executes ranges of an archived history. Each starts from a backup whose app hash a
// signed header names, so ranges need nothing of each other. It never writes to the archive.
func Audit(ctx context.Context, o AuditOptions) (_ *AuditReport, err error) {
	o.Part, o.Parts = cmp.Or(o.Part, 1), cmp.Or(o.Parts, 1)
	if o.Part < 1 || o.Part > o.Parts {
		return nil, fmt.Errorf("there is no part %d of %d", o.Part, o.Parts)
	}
	a := &auditor{AuditOptions: o}
	if a.scratch, err = os.MkdirTemp("", "weir-audit"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(a.scratch)) }()
	if err := a.open(); err != nil {
		return nil, err
	}
	x := a.index
	r := &AuditReport{
		GenesisHash: fmt.Sprintf("%x", a.genesis.Domain.GenesisHash), From: x.States[0], To: x.Last - 1,
		Ranges: []AuditRange{}, Erasures: x.Erasures,
	}
	ends := append(slices.Clone(x.States[1:]), r.To)
	for i, from := range x.States {
		if from > r.To {
			break
		}
		if r.AllRanges++; i%o.Parts == o.Part-1 {
			r.Ranges = append(r.Ranges, AuditRange{From: from, To: min(ends[i], r.To)})
			a.total += uint64(min(ends[i], r.To) - from)
		}
	}
	if r.AllRanges == 0 {
		return nil, errors.New("the archive has no block after its first state yet: back up again")
	}
	for i := range r.Ranges {
		err := a.audit(ctx, &r.Ranges[i])
		if err = cmp.Or(ctx.Err(), err); err != nil && !errors.As(err, &r.Ranges[i].Fault) {
			return nil, err
		}
	}
	return r, nil
}

func (a *auditor) open() (err error) {
	if a.index, err = readIndex(a.Archive); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s has no %s: weir backup --blocks creates an archive", a.Archive, archiveFile)
	} else if err != nil {
		return err
	}
	path := filepath.Join(a.Archive, genesisFile)
	genesis, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if a.Genesis != nil && !bytes.Equal(a.Genesis, genesis) {
		return fmt.Errorf("%s is not the trusted genesis file: the archive is of another network", path)
	}
	if err := write(filepath.Join(a.scratch, "config", genesisFile), genesis); err != nil {
		return err
	}
	if a.genesis, err = home.ReadGenesis(a.scratch); err != nil {
		return err
	}
	newest := uint64(slices.Max(a.index.States))
	changes, err := loadValidators(a.Archive, newest)
	if err == nil && changes == nil {
		err = fs.ErrNotExist
	}
	if err == nil {
		a.verifier, err = consensus.NewArchiveVerifier(genesis, changes)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", heightPath(a.Archive, newest, validatorsExt), err)
	}
	return nil
}

// audit executes one range. What is wrong with the archive is returned as an *AuditFault.
func (a *auditor) audit(ctx context.Context, r *AuditRange) (err error) {
	blocks := &segmentReader{dir: a.Archive, index: a.index}
	b, err := a.block(blocks, max(r.From+1, a.genesis.Initial), nil)
	if err != nil {
		return err
	}
	data := filepath.Join(a.scratch, stagingDir)
	if err := errors.Join(os.RemoveAll(data), os.Mkdir(data, 0o700)); err != nil {
		return err
	}
	if r.From > 0 {
		if err := a.restore(ctx, uint64(r.From), b.Header.AppHash); err != nil {
			path := heightPath(a.Archive, uint64(r.From), manifestExt)
			return &AuditFault{"state", r.From, path, err.Error()}
		}
	}
	kv, err := store.Open(store.BackendPebble, storeName, data, store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, kv.Close()) }()
	machine, err := newMachine(a.genesis, kv)
	if err != nil {
		return &AuditFault{"state", r.From, "", "it cannot be opened: " + err.Error()}
	}
	defer func() { err = errors.Join(err, machine.Drain()) }()
	if r.From == 0 {
		if _, err := machine.InitChain(ctx, a.verifier.InitChain()); err != nil {
			return err
		}
	}
	for b.Header.Height <= r.To && ctx.Err() == nil {
		next, err := a.block(blocks, b.Header.Height+1, b)
		if err == nil {
			err = execute(ctx, machine, b, next)
		}
		if err != nil {
			return err
		}
		r.Blocks, r.Txs, b = r.Blocks+1, r.Txs+int64(len(b.Request.Txs)), next
		if a.done++; a.Progress != nil {
			a.Progress(a.done, a.total)
		}
	}
	r.Header = fmt.Sprintf("%d:%X", b.Header.Height, b.Request.Hash)
	return nil
}

// newMachine opens the state machine on a restored ledger.
func newMachine(g *home.Genesis, kv *store.Store) (*app.App, error) {
	return app.New(app.Config{
		Domain: g.Domain, Founders: g.Founders, Store: kv, CacheBytes: auditCache,
		Beside: func(f func()) { go f() }, Each: home.Each,
		StateBytes: config.StateBytes(config.DefaultLedger(), config.Available()),
	})
}

func (a *auditor) block(
	from *segmentReader, height int64, previous *consensus.ArchivedBlock,
) (b *consensus.ArchivedBlock, err error) {
	record, err := from.read(height)
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("the file is missing")
	}
	if err == nil {
		b, err = a.verifier.Verify(record, height, previous)
	}
	if err != nil {
		return nil, &AuditFault{"block", height, from.path, err.Error()}
	}
	return b, nil
}

// restore builds the ledger of a backup that must have the given app hash.
func (a *auditor) restore(ctx context.Context, height uint64, appHash []byte) error {
	m, err := readManifest(a.Archive, height)
	if err != nil {
		return err
	}
	if !bytes.Equal(m.AppHash[:], appHash) {
		return fmt.Errorf("its app hash is %x, but the validators signed %x", m.AppHash, appHash)
	}
	o := RestoreOptions{From: a.Archive, Home: a.scratch}
	_, err = o.build(ctx, m, store.BackendPebble)
	return err
}

// execute runs a block, and compares its outcome with the next header.
func execute(ctx context.Context, machine *app.App, b, next *consensus.ArchivedBlock) error {
	res, err := machine.FinalizeBlock(ctx, b.Request)
	if err == nil {
		_, err = machine.Commit(ctx, nil)
	}
	if err != nil {
		return fmt.Errorf("executing block %d: %w", b.Header.Height, err)
	}
	compare := func(what string, got, want []byte) error {
		if bytes.Equal(got, want) {
			return nil
		}
		return &AuditFault{"execution", b.Header.Height, "", fmt.Sprintf(
			"the %s is %x, but the validators signed %x", what, got, want)}
	}
	return cmp.Or(compare("app hash", res.AppHash, next.Header.AppHash),
		compare("results hash", consensus.ResultsHash(res), next.Header.LastResultsHash))
}
