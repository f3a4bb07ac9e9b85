package private

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtversion "github.com/cometbft/cometbft/proto/tendermint/version"
	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/auth"
	"weir/app/registry"
	"weir/app/tx"
	"weir/ledger/comet"
)

// Blocks with odd heights have transactions. The header of the empty block after each is derived at
// once, since it proves that block, but the empty block is executed only in the next round.

// The network's proposers cannot see how much work an entry is, so the derivation paces itself. A
// round starts only while the unpaid work is below maxUnpaid. Work is paid as soon as all members
// have executed it, and otherwise by the passing of time, so that none of them has a veto.
const (
	maxUnpaid     = 8_000_000 // about one full block
	workPerMicro  = 1
	blockBaseWork = 1000
	// A skipped entry costs skippedWork, and a unit for each bytesPerWork.
	skippedWork, bytesPerWork = 10, 256
	// maxSkippedWork ends the turns of a member in a block.
	maxSkippedWork = 50_000
)

// pay accounts for the time that has passed, and for what the members have acknowledged.
func (p *Position) pay(micros int64) {
	acked := int64(math.MaxInt64)
	for _, m := range p.Members {
		if !m.Observer {
			acked = min(acked, m.Acked)
		}
	}
	p.Paid = min(p.Spent, max(p.Paid+micros*workPerMicro, acked))
}

// round executes the pending empty block, and then one with the waiting transactions.
func (f *Follower) round(src *source) error {
	epoch, block := src.Epoch(f.db.ID, f.at.Epoch), &derivedBlock{epoch: f.at.Epoch}
	var err error
	switch s := f.app.Snapshot(); {
	case s == nil:
		block.header, err = f.begin(epoch)
	case s.Height() < f.at.Newest:
		if err := f.executeEmpty(); err != nil {
			return err
		}
		fallthrough
	default:
		err = f.fill(src, block)
	}
	if err != nil {
		return err
	}
	setSigners(block.header, epoch)
	news := f.news(src, epoch)
	f.at.Mirrored, f.at.Ticked, f.at.Started = f.at.Network, false, false
	f.at.Spent += skippedWork * int64(len(news.Changes))
	return f.execute(block, news)
}

// news returns what the next block must learn from the network. For an organisation that is new to
// the database, that is its whole identity.
func (f *Follower) news(src *source, epoch *comet.Database) *registry.News {
	news := &registry.News{Name: f.db.Name, Roster: rosterOf(epoch)}
	f.addForLinks(news, src)
	news.Changes = src.Changes(registry.AllNodes, f.at.Mirrored, f.at.Network)
	for _, org := range news.All() {
		m, after := f.at.Members[org], int64(0)
		if m.Mirrored {
			after = f.at.Mirrored
		}
		news.Changes = append(news.Changes, src.Changes(org, after, f.at.Network)...)
		m.Mirrored = true
		f.at.Members[org] = m
	}
	return news
}

func rosterOf(e *comet.Database) registry.Roster {
	r := registry.Roster{Members: e.Orgs()}
	for _, m := range e.Members {
		if m.Observer {
			r.Observers = append(r.Observers, m.Org)
		}
	}
	return r
}

// Genesis returns the application state with which a database begins. Its first block brings the
// keys and the other roles.
func Genesis(db *registry.Database, first *comet.Database) ([]byte, error) {
	g := auth.Genesis{ProtocolVersion: db.Protocol, Parameters: auth.ParametersOf(db.Protocol)}
	if g.Parameters.TxBytes = db.TxBytes; db.Wasm {
		g.Parameters.Wasm = 1
	}
	for _, org := range first.Orgs() {
		g.Roles = append(g.Roles, auth.Role{Name: org, Rights: []string{"CREATE", "GOVERN"}})
	}
	return json.Marshal(g)
}

// begin installs the genesis state, and returns the first header.
func (f *Follower) begin(first *comet.Database) (*types.Header, error) {
	state, err := Genesis(f.db, first)
	if err != nil {
		return nil, err
	}
	h := &types.Header{
		Version: cmtversion.Consensus{Block: comet.BlockProtocol, App: uint64(f.db.Protocol)},
		ChainID: first.ChainID(), Height: 1, Time: time.UnixMicro(first.Since).UTC(),
	}
	res, err := f.app.InitChain(context.Background(), &abci.RequestInitChain{
		ChainId: h.ChainID, AppStateBytes: state, Time: h.Time, InitialHeight: 1,
	})
	if err == nil {
		h.AppHash = res.AppHash
	}
	return h, err
}

// successor returns the header after h, as that of an empty block.
func successor(h *types.Header, appHash []byte, results []*abci.ExecTxResult) *types.Header {
	next := *h
	next.Height, next.Time, next.LastBlockID = h.Height+1, h.Time.Add(time.Microsecond), blockID(h)
	next.AppHash, next.LastResultsHash, next.DataHash = appHash, types.NewResults(results).Hash(), nil
	return &next
}

// blockID stands for a block that has no parts.
func blockID(h *types.Header) types.BlockID {
	hash := h.Hash()
	return types.BlockID{Hash: hash, PartSetHeader: types.PartSetHeader{Total: 1, Hash: hash}}
}

func setSigners(h *types.Header, epoch *comet.Database) {
	hash := epoch.Set().Hash()
	h.ValidatorsHash, h.NextValidatorsHash = hash[:], hash[:]
	h.ProposerAddress = make([]byte, comet.AddressSize)
}

func (f *Follower) executeEmpty() error {
	h, epoch, err := f.blocks.header(f.at.Newest)
	if err != nil {
		return err
	}
	return f.execute(&derivedBlock{header: h, epoch: epoch}, nil)
}

// fill gives a block its transactions and its header. Members take turns, and a different one
// begins in each round, so that even the largest transaction gets in.
func (f *Follower) fill(src *source, b *derivedBlock) error {
	last, _, err := f.blocks.header(f.at.Newest)
	if err != nil {
		return err
	}
	orgs, filling := slices.Sorted(maps.Keys(f.at.Members)), f.app.NewFilling()
	first := int(last.Height / 2 % int64(len(orgs)))
	turns, skipped := slices.Concat(orgs[first:], orgs[:first]), map[string]int64{}
	for ; len(turns) > 0; turns = turns[1:] {
		org := turns[0]
		work, again, err := f.takeTurn(src, org, filling, b)
		if err != nil {
			return err
		}
		f.at.Spent += work
		if skipped[org] += work; again && skipped[org] < maxSkippedWork {
			turns = append(turns, org)
		}
	}
	appHash := f.app.Snapshot().AppHash()
	b.header, b.txs = successor(last, appHash[:], nil), filling.Txs
	b.header.DataHash = types.ToTxs(b.txs).Hash()
	if now := time.UnixMicro(f.at.Time).UTC(); now.After(b.header.Time) {
		b.header.Time = now
	}
	return nil
}

// takeTurn offers the next transaction of a member to a block. It returns the work of skipping it,
// if it was, and whether the member can have another turn.
func (f *Follower) takeTurn(src *source, org string, filling *app.Filling, b *derivedBlock) (
	skipped int64, again bool, _ error,
) {
	m := f.at.Members[org]
	if m.Queued == 0 {
		return 0, false, nil
	}
	e, err := src.nextTransaction(org, &m.Queue)
	if err != nil {
		return 0, false, err
	}
	raw, fault := f.key(e.epoch).open(e)
	full, before := false, len(filling.Txs)
	if fault == nil {
		if full, err = filling.Add(org, raw); tx.AsReject(err) != nil {
			fault = errors.New("an invalid transaction") // the reason could quote it
		} else if err != nil {
			return 0, false, err
		}
	}
	if len(filling.Txs) > before {
		b.places = append(b.places, m.Queue)
	} else if !full {
		skipped = skippedWork + int64(len(e.data)/bytesPerWork)
	}
	if !full {
		m.Queued--
		m.Queue.Entry++
	}
	if f.at.Members[org] = m; fault != nil {
		f.at.blame(org, fault)
	}
	return skipped, !full, nil
}

// nextTransaction moves a cursor on to the next transaction of an organisation, which must exist.
func (s *source) nextTransaction(org string, at *cursor) (*entry, error) {
	for ; ; *at = (cursor{Leaf: at.Leaf + 1}) {
		if _, known := s.decoded[at.Leaf]; !known {
			if lf, err := s.leaf(at.Leaf); err != nil {
				return nil, err
			} else if lf.Role != org {
				continue
			}
		}
		list, err := s.entries(at.Leaf)
		if err != nil {
			return nil, err
		}
		for ; at.Entry < len(list); at.Entry++ {
			if e := &list[at.Entry]; e.org == org && e.kind == kindTransaction {
				return e, nil
			}
		}
		delete(s.decoded, at.Leaf) // a long queue must not be held in memory
	}
}

// execute executes and commits a block. Its records are written first, so they are durable whenever
// a checkpoint of the block is.
func (f *Follower) execute(b *derivedBlock, news *registry.News) error {
	h := b.header
	res, did, err := f.app.FinalizeDerived(&abci.RequestFinalizeBlock{
		Txs: b.txs, Height: h.Height, Time: h.Time, Hash: h.Hash(),
	}, news)
	if err != nil {
		return fmt.Errorf("block %d: %w", h.Height, err)
	}
	f.at.Spent += blockBaseWork + int64(did.TxWork+did.Budgeted+did.Work+did.FillRows)
	var next *types.Header
	if news != nil {
		next = successor(h, res.AppHash, res.TxResults)
		f.at.Newest = next.Height
		f.at.Busy = did.FillRows > 0 || !did.Idle && len(b.txs) == 0
	}
	if f.app.Erasing() {
		f.at.Erased = h.Height
	}
	if err := f.blocks.save(b, res.TxResults, next, f.at); err != nil {
		return err
	}
	if f.app.Checkpointing() {
		if err := f.blocks.saveCheckpoint(h.Height, res.AppHash, f.at); err != nil {
			return err
		}
	}
	committed, err := f.app.Commit(context.Background(), &abci.RequestCommit{})
	if err != nil {
		return err
	}
	return f.blocks.prune(committed.RetainHeight)
}
