package abcisim

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/verify/comet"
	"weir/ledger"
	"weir/node/subscribe"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/catalog"
)

// followFeeds opens a changefeed on a table or view, and lets some read up to the last height. Each
// read resumes at a random node.
func (l *life) followFeeds() {
	cat := l.Snapshot().Catalog
	def := drawOne(l.draw, slices.DeleteFunc(slices.Clone(cat.All()), func(r *catalog.Relation) bool {
		return r.System() || r.Kind != catalog.View && r.Kind != catalog.Table
	})...)
	if len(l.feeds) < 8 && l.readable(def) {
		scan := scanOf(def)
		l.feeds = append(l.feeds,
			&follower{def: def, cat: cat, scan: scan, rows: map[string]int{}, height: l.Height()})
	}
	l.feeds = slices.DeleteFunc(l.feeds, func(r *follower) bool {
		if cat.ByID(r.def.ID) == nil { // a plan has dropped it, and created it again
			return true
		}
		return l.readable(r.def) && (!r.begun || l.oneIn(3)) && (!l.follow(r) || l.oneIn(12))
	})
}

// follow compares the sum of a feed's changes with its relation, and reports whether it continues.
func (l *life) follow(r *follower) bool {
	r.on = drawOne(l.draw, l.nodes...)
	err := l.observed.reopen(r,
		subscribe.Request{After: r.height, Snapshot: !r.begun, UpTo: l.Height()})
	if err == nil {
		defer r.feed.Close()
	}
	var names []string
	for _, f := range r.scan.Fields {
		names = append(names, f.Name)
	}
	for err == nil {
		var p *subscribe.Chunk
		if p, err = r.feed.Next(l.t.Context()); err != nil {
			break
		}
		for i := range p.Rows.Len {
			var row []string
			for _, d := range p.Rows.Row(i) {
				row = append(row, textOf(d))
			}
			r.rows[strings.Join(row, ",")] += int(p.Rows.Weight(i))
		}
		if !p.Complete {
			continue
		}
		r.height, r.begun = p.Height, true
		rest := maps.Clone(r.rows)
		rows, _ := l.seen(r.def, p.Height).texts(names...)
		for _, row := range rows {
			rest[strings.Join(row, ",")]--
		}
		if maps.DeleteFunc(rest, func(_ string, n int) bool { return n == 0 }); len(rest) > 0 {
			l.fatalf("the changefeed of %s is off at height %d by %v", r.def.Name, p.Height, rest)
		}
		l.counts["comparisons of changefeeds"]++
	}
	if !errors.Is(err, io.EOF) && !l.mayEnd(r) {
		l.fatalf("the changefeed of %s ends after height %d: %v", r.def.Name, r.height, err)
	}
	return errors.Is(err, io.EOF)
}

// mayEnd reports whether a feed's relation has been suspended, or has lost one of the feed's
// columns, since the feed was last read. So it may if a table's column has changed its type.
func (l *life) mayEnd(r *follower) bool {
	for h := r.height; h <= l.Height(); h++ {
		now := l.seen(r.def, h).def.RowSpace()
		for _, f := range r.scan.Fields {
			if !slices.ContainsFunc(now,
				func(c catalog.Column) bool { return c.Name == f.Name && c.Type == f.Type }) {
				return true
			}
		}
	}
	return l.interruptedAt[r.def.ID] >= r.height
}

// prove verifies a proof of a view's rows.
func (l *life) prove() {
	name, _ := l.replaceable()
	def := l.def(name)
	if !l.readable(def) {
		return
	}
	text := fmt.Sprintf("SELECT * FROM %s.%s", l.Snapshot().Catalog.SchemaName(def.Schema), name)
	proven, err := CheckProof(l.Snapshot(), text, l.reading())
	if l.must(err); !proven {
		l.fatalf("%s cannot be proven", name)
	}
	l.counts["proofs"]++
}

// linkSource signs headers for the network itself, which imports from itself.
type linkSource struct {
	*signer
	anchor  comet.Anchor
	headers map[int64]comet.SignedHeader
}

// lifeLinks has the source of each link, and the columns to compare. The first is imported into a
// table, and gets replaced.
var lifeLinks = [][2]string{
	{"alpha_used", "month customer kwh"},
	{"alpha_daily", "window_end kwh"},
	{"alpha_wallet", "customer eur"},
}

// newSource returns the option with which a server trusts the present chain.
func (l *life) newSource() string {
	s := &linkSource{signer: newSigner(), headers: map[int64]comet.SignedHeader{}}
	s.chain = l.Domain().ChainID
	s.anchor = comet.Anchor{Header: s.signAt(l.Snapshot(), l.now.Unix()).Header, Next: s.set}
	l.source = s
	return fmt.Sprintf("trust '%d:%s'", s.anchor.Header.Height, s.anchor.Header.Hash())
}

func (l *life) createLinks() bool {
	l.block()
	l.mustExec("alpha", "CREATE SERVER self FOREIGN DATA WRAPPER weir OPTIONS ("+l.newSource()+")",
		"CREATE TABLE alpha_used_copy (network text, month date, customer int, kwh numeric, "+
			"PRIMARY KEY (network, month, customer)) FROM NETWORK self VIEW alpha.alpha_used",
		"CREATE STREAM alpha_daily_copy (network text, window_end timestamptz, kwh numeric) "+
			"FROM NETWORK self VIEW alpha.alpha_daily",
		"CREATE TABLE alpha_wallet_copy (network text, customer int, eur numeric, "+
			"PRIMARY KEY (network, customer)) FROM NETWORK self TABLE alpha.alpha_wallet")
	return true
}

func (l *life) trustSuccessor() {
	if l.source != nil {
		l.decide("ALTER SERVER self OPTIONS (SET " + l.newSource() + ")")
	}
}

func (l *life) linkTo(source string) *link.Link {
	return link.Of(l.Snapshot().Reader(units.KindLinks), l.def(source+"_copy").ID)[0]
}

// awaitsAcceptance reports whether a link has paused at a replacement because version 3 has kept no
// hash of its rows. They must equal the source's all the same.
func (l *life) awaitsAcceptance(k *link.Link) bool {
	return l.unhashedImports && k.State == link.Paused &&
		strings.Contains(k.Detail, "cannot be compared")
}

// relay imports the next piece of each link.
func (l *life) relay() {
	if l.source == nil {
		return
	}
	if k := l.linkTo("alpha_daily"); l.awaitsAcceptance(k) {
		l.mustExec("alpha", "ALTER STREAM alpha_daily_copy ADD FROM NETWORK self")
		l.counts["accepted sources"]++
	} else if k.State == link.Active && l.counts["accepted sources"] > 0 {
		l.unhashedImports = false // until then, another replacement needs another acceptance
	}
	l.unhashedImports = l.unhashedImports || !l.upgraded()
	snap, s := l.Snapshot(), l.source
	s.headers[l.Height()+1] = s.signAt(snap, snap.TimeMicros/1e6)
	signedBy := func(header int64) *ledger.Version {
		v, _ := l.App().Ledger().At(uint64(header - 1))
		return v
	}
	for _, entry := range lifeLinks {
		source, target := l.def(entry[0]), l.def(entry[0]+"_copy")
		i, rej := link.Begin(
			func(u ledger.Unit) link.Reader { return replicated.NewOverlay(snap.Version.Reader(u)) },
			target, "self", snap.TimeMicros)
		l.expect(rej, "")
		q := i.Request(drawOne(l.draw, 4, 100, 100), 1<<20)
		header := q.Pass
		if header == 0 || signedBy(header) == nil {
			header, q.Pass = l.Height()+1, 0
		}
		def, err := link.Definition(signedBy(header), source.ID)
		l.must(err)
		base := func() *ledger.Version { return signedBy(q.Base) }
		m, err := link.Prove(signedBy(header), base, def, q)
		l.must(err)
		if m.Chain.Final = s.headers[header]; q.Anchor {
			m.Chain.Anchor = &s.anchor
		}
		b := m.Encode()
		l.SignAs("alpha")
		l.submit(l.Sign([]*weirv1.Operation{tx.ImportOp(target.ID, "self", b)}, b),
			"import "+source.Name, func(r tx.Result) {
				l.expect(r.Rejected, "")
				l.counts["imports"]++
			})
	}
}

// checkLinks compares each active link with its source, at the height that its header signs. Only
// a source that cannot be read may pause it.
func (l *life) checkLinks() {
	for _, entry := range lifeLinks {
		if l.source == nil || l.Snapshot().Catalog.Find("alpha.alpha_used_copy") == nil {
			return
		}
		k, source := l.linkTo(entry[0]), l.def(entry[0])
		switch {
		case k.Detail == "the source was replaced": // by version 3; it must continue after the upgrade
		case k.State == link.Paused && l.seen(source, k.Height-1).live && !l.awaitsAcceptance(k):
			l.fatalf("the link to %s is paused: %s", source.Name, k.Detail)
		case k.State == link.Active:
			got := l.sumsOf(l.def(source.Name+"_copy"), l.Height(), entry[1])
			if want := l.sumsOf(source, k.Height-1, entry[1]); !got.equal(want) {
				l.fatalf("the copy of %s differs: %s", source.Name, difference(got.lines(), want.lines()))
			}
			l.counts["comparisons of links"]++
		}
	}
}

func (l *life) laggingLink() string {
	for _, entry := range lifeLinks {
		if l.source != nil && l.linkTo(entry[0]).State != link.Active {
			return "the link to " + entry[0]
		}
	}
	return ""
}
