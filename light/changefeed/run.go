package changefeed

import (
	"context"
	"errors"
	"math"
	"net/http"
	"sync"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// Who is behind asks for several blocks at once.
const (
	// RunMax is how many, in one request.
	RunMax = 64
	// HeadersMax is how many of their headers are asked for at a time.
	HeadersMax = 8
)

// moved is a step of one block that is proven: where it leads, and what it changes.
type moved struct {
	to      *point
	changes []proof.Change
	rows    []logproof.Batch
}

// run delivers the next blocks that a node proves with one answer, up to a height. There are none
// if anything is in the way: the first of them is asked for alone then, which finds out what.
func (w *follower) run(ctx context.Context, upTo int64) (some bool, err error) {
	if w.feed.UpTo > 0 {
		upTo = min(upTo, w.feed.UpTo)
	}
	n := min(upTo-w.at.height(), RunMax)
	if w.alone || w.scan || w.given > 0 || w.feed.Every != 1 || n < 2 {
		return false, nil
	}
	all, err := w.ready(ctx, int(n))
	if e, ok := errors.AsType[*api.Error](err); ok && e.Status == http.StatusBadRequest {
		w.alone = true // nodes of an earlier release
	}
	if err != nil {
		if w.nobody() { // all have lied, the last of them here
			return false, err
		}
		return false, nil
	}
	for i := range all {
		if err := w.give(all[i].to, all[i].add); err != nil {
			return true, err
		}
	}
	return len(all) > 0, nil
}

func (m *moved) add(out *lines) error {
	if !m.to.def.Stored() {
		return m.to.addRows(m.rows, out)
	}
	rows, err := newEntries(m.to, m.to, out)
	for i := 0; i < len(m.changes) && err == nil; i++ {
		err = rows.add(&m.changes[i])
	}
	return err
}

// heads gets the headers that sign the next states.
func (w *follower) heads(ctx context.Context, n int) ([]*lightclient.Head, error) {
	heads, errs := make([]*lightclient.Head, n), make([]error, n)
	var all sync.WaitGroup
	room := make(chan struct{}, HeadersMax)
	for i := range n {
		room <- struct{}{}
		all.Go(func() {
			heads[i], errs[i] = w.Follower.At(ctx, w.at.height()+1+int64(i))
			<-room
		})
	}
	all.Wait()
	return heads, errors.Join(errs...)
}

// ready gets the next steps that a node proves with one answer, verified.
func (w *follower) ready(ctx context.Context, n int) (all []moved, err error) {
	at := w.at
	if at.catalog == nil {
		s := &side{head: at.head, unit: units.System(units.KindCatalog), end: lowest}
		if err := w.first(ctx, s); err != nil {
			return nil, err
		}
		at.catalog = &s.root
	}
	heads, err := w.heads(ctx, n)
	if err != nil {
		return nil, err
	}
	q := &ranges.Request{
		Height: heads[0].State(), Further: uint8(len(heads) - 1), Trees: []ranges.Tree{{
			Unit: units.System(units.KindCatalog), Lo: lowest, Hi: highest,
			Known: &ranges.Known{Height: at.height(), Root: *at.catalog},
		}},
	}
	var known *ranges.Known
	if at.there {
		known = &ranges.Known{Height: at.height(), Root: at.root}
	}
	if at.def.Stored() {
		q.Trees = append(q.Trees, ranges.Tree{
			Unit: units.RowsOf(at.def), Lo: lowest, Hi: highest, Known: known,
		})
	} else {
		q.Logs = question(at.to(heads[0]).since(at.height())).Logs
		q.Logs[0].Known = known
	}
	err = w.askAll(ctx, q, func(a *ranges.Answer) error {
		if len(a.Further) >= len(heads) {
			return refusal.New(refusal.Malformed, "there are more heights than were asked for")
		}
		all = nil
		at := w.at
		for i, one := range append([]ranges.Answer{*a}, a.Further...) {
			next, err := at.step(heads[i], &one)
			if err != nil {
				return err
			}
			if next == nil {
				break
			}
			all, at = append(all, *next), next.to
		}
		return nil
	})
	return all, err
}

// to is the same relation as of another header.
func (p *point) to(head *lightclient.Head) *point {
	next := *p
	next.head = head
	return &next
}

// step verifies what leads to the next state. It is nil if the answer does not say.
func (p *point) step(head *lightclient.Head, a *ranges.Answer) (*moved, error) {
	if len(a.Parts) != 2 || a.Parts[0].Kind == ranges.Gone {
		return nil, nil
	}
	hash := proof.Hash(head.Header.AppHash)
	catalog, err := (&part{&a.Parts[0], a.Units, hash}).root(units.System(units.KindCatalog))
	if err != nil {
		return nil, err
	}
	if catalog != *p.catalog {
		return nil, nil
	}
	m, rows := &moved{to: p.to(head)}, &part{&a.Parts[1], a.Units, hash}
	if p.def.Stored() {
		return m.table(p, rows)
	}
	return m.stream(p, rows)
}

func (m *moved) table(from *point, p *part) (_ *moved, err error) {
	now := m.to.side()
	switch {
	case p.Kind == ranges.Absent && !from.there:
		return m, p.absent(now.unit)
	case from.there && (p.Kind == ranges.Unchanged || p.Kind == ranges.Changes):
		m.changes, err = now.difference(from.side(), p)
		m.to.root = now.root
		return m, err
	}
	return nil, nil
}

func (m *moved) stream(from *point, p *part) (_ *moved, err error) {
	unit := units.Log(from.of.ID)
	if p.Kind == ranges.Absent {
		m.to.there = false
		return m, p.absent(unit)
	}
	if p.Kind != ranges.Unchanged && (p.Kind != ranges.Batches || p.Last != math.MaxInt64) {
		return nil, nil
	}
	if m.to.root, err = p.root(unit); err != nil {
		return nil, err
	}
	m.to.there = true
	if p.Kind == ranges.Unchanged {
		if !from.there || m.to.root != from.root {
			return nil, refusal.New(refusal.Proof, "there are changes")
		}
		return m, nil
	}
	s, err := logrows.New(from.of)
	if err == nil {
		m.rows, err = rowsOf(p, s, m.to.since(from.height()))
	}
	return m, err
}
