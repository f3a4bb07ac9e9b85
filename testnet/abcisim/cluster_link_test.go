package abcisim

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"weir/app"
	"weir/app/link"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/units"
	"weir/consensus"
	"weir/ledger"
	"weir/node/evidence"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/oracle"
	"weir/stream/value"
)

// A cluster imports three of its own relations. Links thus follow headers that real validators have
// signed, through their changes, and the cluster knows what each copy must contain.
const linkServer = "self"

var linkSchema = []string{
	"CREATE STREAM events_copy (network text, id bigint) FROM NETWORK self STREAM events",
	"CREATE TABLE accounts_copy (network text, id int, balance int, generation int, " +
		"note text, PRIMARY KEY (network, id)) FROM NETWORK self TABLE accounts",
	"CREATE TABLE balances_copy (network text, balance int, n bigint) FROM NETWORK self VIEW balances",
}

var linkSources = []string{"events", "accounts", "balances"}

// relay occasionally lets a random replica relay a link. Replicas lag, so messages overlap.
func (c *cluster) relay() error {
	r := c.replicas[c.rng.IntN(len(c.replicas))]
	if c.rng.IntN(16) > 0 || !r.running() || c.version() < 3 || len(c.world.setup) > 0 {
		return nil
	}
	if c.nodes[0].app.Snapshot().Catalog.Lookup("events_copy") == nil {
		head := c.chain[len(c.chain)-1].request
		server := fmt.Sprintf("CREATE SERVER %s FOREIGN DATA WRAPPER weir OPTIONS (trust '%d:%X')",
			linkServer, head.Height, head.Hash)
		c.offer(c.signed(c.world.owner, append([]string{server}, linkSchema...)...))
		return nil
	}
	return r.guarded(func() error {
		raw, err := c.importFrom(r, linkSources[c.rng.IntN(len(linkSources))])
		if raw != nil {
			c.offer(raw)
		}
		return err
	})
}

// importFrom returns the transaction that imports the next piece of a relation, or nil if the
// replica lacks the headers or the state to prove one.
func (c *cluster) importFrom(r *replica, source string) ([]byte, error) {
	snap := r.app.Snapshot()
	if snap == nil || snap.Catalog.Lookup(source+"_copy") == nil {
		return nil, nil
	}
	target := snap.Catalog.Lookup(source + "_copy")
	i, rej := link.Begin(
		func(u ledger.Unit) link.Reader { return replicated.NewOverlay(snap.Version.Reader(u)) },
		target, linkServer, snap.TimeMicros)
	if rej != nil {
		return nil, rej
	}
	q := i.Request(2+c.rng.IntN(2*accounts), 1<<20)
	signedBy := func(header int64) *ledger.Version {
		v, _ := r.app.Ledger().At(uint64(header - 1))
		return v
	}
	header := q.Pass
	if header == 0 || signedBy(header) == nil {
		header, q.Pass = snap.Height(), 0
	}
	v := signedBy(header)
	if v == nil || header <= q.Trust && q.Anchor {
		return nil, nil
	}
	prover := evidence.Prover{App: r.app, Chain: r.process.machine.Node, Initial: 1}
	chain, whole, err := prover.LinkHeaders(context.Background(), q, header)
	if err != nil {
		if r.forgetful || errors.Is(err, consensus.ErrNoBlock) { // it has joined later
			err = nil
		}
		return nil, err
	}
	m := &link.Message{}
	if whole {
		def, err := link.Definition(v, snap.Catalog.Lookup(source).ID)
		if err != nil {
			return nil, err
		}
		base := func() *ledger.Version { return signedBy(q.Base) }
		if m, err = link.Prove(v, base, def, q); err != nil {
			return nil, fmt.Errorf("%s cannot prove %s: %w", r.name, source, err)
		}
	}
	m.Chain = chain
	b := m.Encode()
	ops := []*weirv1.Operation{tx.ImportOp(target.ID, linkServer, b)}
	raw := c.signedOps(c.world.owner, smallWork, ops, b)
	c.effects[string(raw)] = func() { c.counts["imports"]++ }
	return raw, nil
}

// linkOf returns the link that copies a relation, or nil.
func linkOf(snap *app.Snapshot, source string) *link.Link {
	target := snap.Catalog.Lookup(source + "_copy")
	if target == nil {
		return nil
	}
	return link.Of(snap.Reader(units.KindLinks), target.ID)[0]
}

// checkLinks checks that an active link has copied the state that its header signs, and that the
// rows of a stream arrive in order and once.
func (c *cluster) checkLinks() error {
	snap := c.nodes[0].app.Snapshot()
	for _, source := range linkSources {
		l := linkOf(snap, source)
		if l == nil || l.State == link.Waiting || l.State == link.Copying && source != "events" {
			continue
		}
		if l.State == link.Paused {
			if seen := c.feeds.heights[l.Height-2][snap.Catalog.Lookup(source).ID]; !seen.live {
				continue
			}
			return fmt.Errorf("the link to %s is paused: %s", source, l.Detail)
		}
		got, want := c.rowsAt(snap.Height(), source+"_copy"), c.rowsAt(l.Height-1, source)
		if l.State == link.Copying {
			want = want[:min(len(got), len(want))]
		}
		width := len(snap.Catalog.Lookup(source).Columns)
		if diff := differ(columnsOf(got, 1, width), columnsOf(want, 0, width)); diff != "" {
			return fmt.Errorf("the copy of %s as of header %d: %s", source, l.Height, diff)
		}
	}
	return nil
}

func columnsOf(rows [][]value.Datum, first, n int) (out []oracle.Row) {
	for _, row := range rows {
		out = append(out, oracle.Row{Vals: row[first : first+n], Weight: 1})
	}
	return out
}

// linksHave reports whether all links that exist have imported the state of a height.
func (c *cluster) linksHave(height int64) bool {
	return !slices.ContainsFunc(linkSources, func(source string) bool {
		l := linkOf(c.nodes[0].app.Snapshot(), source)
		return l != nil && (l.State != link.Active || l.Height <= height)
	})
}
