package node_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"time"

	"weir/app"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/units"
	"weir/client/verify/comet"
	"weir/ledger"
	"weir/node/submit"
)

// selfLinked is a sqldiff.Original. It has no consensus, so it signs its own headers.
type selfLinked struct {
	address string
	app     *app.App
	gateway *submit.Gateway
	key     ed25519.PrivateKey
	anchor  comet.Anchor
	last    comet.Header
}

func newSelfLinked(address string, a *app.App, gateway *submit.Gateway) *selfLinked {
	s := &selfLinked{address: address, app: a, gateway: gateway}
	s.key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	s.anchor.Next = comet.Set{{Key: [32]byte(s.key[32:]), Power: 1}}
	s.anchor.Header = s.header(a.Snapshot()).Header
	return s
}

// header returns the header that signs the newest state. Two for one height would be a fork.
func (s *selfLinked) header(snap *app.Snapshot) comet.SignedHeader {
	if s.last.Height <= snap.Height() {
		validators, root, at := s.anchor.Next.Hash(), snap.AppHash(), time.UnixMicro(snap.TimeMicros)
		s.last = comet.Header{
			VersionBlock: comet.BlockProtocol, VersionApp: uint64(snap.Rules().Version()),
			ChainID: "source", Height: snap.Height() + 1, AppHash: root[:],
			Time:           comet.Time{Seconds: at.Unix(), Nanos: int32(at.Nanosecond())},
			ValidatorsHash: validators[:], NextValidatorsHash: validators[:],
		}
	}
	hash := s.last.Hash()
	c := comet.Commit{
		Height:  s.last.Height,
		BlockID: comet.BlockID{Hash: hash[:], PartsTotal: 1, PartsHash: hash[:]},
		Signatures: []comet.CommitSig{
			{Flag: comet.FlagCommit, Address: s.anchor.Next[0].Address(), Time: s.last.Time},
		},
	}
	c.Signatures[0].Signature = [64]byte(ed25519.Sign(s.key, c.SignBytes(s.last.ChainID, 0)))
	return comet.SignedHeader{Header: s.last, Commit: c}
}

func (s *selfLinked) Address() string { return s.address }

func (s *selfLinked) Trust() string {
	return fmt.Sprintf("%d:%s", s.anchor.Header.Height, s.anchor.Header.Hash())
}

func (s *selfLinked) Model(version string) []byte {
	cat := s.app.Snapshot().Catalog
	for _, f := range cat.Functions("") {
		if m := f.Model(); m != nil && m.Hash.String() == version {
			return cat.Blob(m.Hash).Bytes()
		}
	}
	return nil
}

// Relay imports one message for each link, which holds all rows of such small relations.
func (s *selfLinked) Relay(ctx context.Context) (rows int, err error) {
	for _, l := range link.All(s.app.Snapshot().Reader(units.KindLinks)) {
		if l.State == link.Dropped {
			continue
		}
		if err := s.relay(ctx, l); err != nil {
			return 0, err
		}
		rows += int(link.Of(s.app.Snapshot().Reader(units.KindLinks), l.Relation)[0].Rows - l.Rows)
	}
	return rows, nil
}

func (s *selfLinked) relay(ctx context.Context, l *link.Link) error {
	snap := s.app.Snapshot()
	i, rej := link.Begin(
		func(u ledger.Unit) link.Reader { return replicated.NewOverlay(snap.Version.Reader(u)) },
		snap.Catalog.ByID(l.Relation), l.Server, snap.TimeMicros)
	if rej != nil {
		return rej
	}
	q := i.Request(link.MaxRows, 1<<20)
	schema, _ := snap.Catalog.SchemaNamed(q.Schema)
	def, err := link.Definition(snap.Version, snap.Catalog.Within(schema).Lookup(q.Name).ID)
	if err != nil {
		return err
	}
	m, err := link.Prove(snap.Version, func() *ledger.Version { return nil }, def, q)
	if err != nil {
		return err
	}
	if m.Chain.Final = s.header(snap); q.Anchor {
		m.Chain.Anchor = &s.anchor
	}
	return s.gateway.Import(ctx, "", l.Relation, l.Server, m.Encode(), 1_000_000)
}
