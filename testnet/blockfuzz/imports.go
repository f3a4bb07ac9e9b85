package blockfuzz

import (
	"crypto/ed25519"
	"fmt"
	"time"

	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/client/verify/comet"
	"weir/ledger"
	weirv1 "weir/proto/weir/v1"
)

// A network imports from itself, under headers that a single validator signs here. The sizes in a
// program thus determine what is imported.
const server = "self"

var (
	validatorKey = ed25519.NewKeyFromSeed([]byte("the validator of a linked source"))
	validators   = comet.Set{{Key: [32]byte(validatorKey.Public().(ed25519.PublicKey)), Power: 1}}
	anchor       = comet.Anchor{Header: header(1, genesisTime, [32]byte{}), Next: validators}
	createServer = fmt.Sprintf(
		"CREATE SERVER IF NOT EXISTS %s FOREIGN DATA WRAPPER weir OPTIONS (trust '1:%s');",
		server, anchor.Header.Hash())
)

func header(height int64, now time.Time, appHash [32]byte) comet.Header {
	set := validators.Hash()
	return comet.Header{
		VersionBlock: comet.BlockProtocol, VersionApp: 3, ChainID: server, Height: height,
		Time: comet.Time{Seconds: now.Unix()}, AppHash: appHash[:],
		ValidatorsHash: set[:], NextValidatorsHash: set[:],
	}
}

func signed(h comet.Header) comet.SignedHeader {
	hash := h.Hash()
	c := comet.Commit{
		Height: h.Height, BlockID: comet.BlockID{Hash: hash[:], PartsTotal: 1, PartsHash: hash[:]},
		Signatures: []comet.CommitSig{
			{Flag: comet.FlagCommit, Address: validators[0].Address(), Time: h.Time},
		},
	}
	c.Signatures[0].Signature = [64]byte(ed25519.Sign(validatorKey, c.SignBytes(h.ChainID, 0)))
	return comet.SignedHeader{Header: h, Commit: c}
}

// relay adds the transaction that imports the next piece of a relation into its copy. It does
// nothing if earlier steps have made that impossible.
func (r *run) relay(s Step) {
	name := names[s.Rel]
	if s.Kind == "imported stream" {
		name = "s"
	}
	snap := r.app.Snapshot()
	source, target := snap.Catalog.Lookup(name), snap.Catalog.Lookup("copy_of_"+name)
	i, rej := link.Begin(
		func(u ledger.Unit) link.Reader { return replicated.NewOverlay(snap.Version.Reader(u)) },
		target, server, snap.TimeMicros)
	if rej != nil || source == nil {
		return
	}
	q := i.Request(link.MaxRows, 1<<20)
	m, err := link.Prove(snap.Version, func() *ledger.Version { return nil }, source, q)
	if err != nil {
		return
	}
	if m.Chain.Final = signed(header(r.height+1, r.now, snap.AppHash())); q.Anchor {
		m.Chain.Anchor = &anchor
	}
	b := m.Encode()
	r.pending = append(r.pending, &body{
		ops: []*weirv1.Operation{tx.ImportOp(target.ID, server, b)}, payloads: [][]byte{b},
		sql: true, bytes: len(b),
	})
}
