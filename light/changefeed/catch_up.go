package changefeed

import (
	"context"
	"errors"
	"math"
	"sync"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/app/units"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
)

// A feed that is behind requests several blocks at once.
const (
	// RunMax is the maximum number of blocks in one request.
	RunMax = 64
	// HeadersMax is the maximum number of their headers that are fetched concurrently.
	HeadersMax = 8
)

// provenStep is a verified step of one block: its resulting position and its changes.
type provenStep struct {
	to      *position
	changes []proof.Change
	rows    []logproof.Batch
}

// catchUp delivers as many blocks, up to upTo, as a node proves in one response, and reports
// whether there were any. On any obstacle it delivers none. The caller then requests the next block
// on its own, which reveals the cause.
func (w *follower) catchUp(ctx context.Context, upTo int64) (advanced bool, err error) {
	if w.feed.UpTo > 0 {
		upTo = min(upTo, w.feed.UpTo)
	}
	n := min(upTo-w.at.height(), RunMax)
	if w.scan || w.delivered > 0 || w.filling > w.at.height() ||
		w.feed.Every != 1 || n < 2 {
		return false, nil
	}
	all, err := w.fetchSteps(ctx, int(n))
	if err != nil {
		if w.allExcluded() { // the last remaining node was just excluded
			return false, err
		}
		return false, nil
	}
	for i := range all {
		if err := w.emit(all[i].to, all[i].add); err != nil {
			return true, err
		}
	}
	return len(all) > 0, nil
}

func (m *provenStep) add(out *changeBuffer) error {
	if !m.to.def.Stored() {
		return m.to.addRows(m.rows, out)
	}
	rows, err := newEntryDecoder(m.to, m.to, out)
	for i := 0; i < len(m.changes) && err == nil; i++ {
		err = rows.add(&m.changes[i])
	}
	return err
}

// heads fetches the headers that sign the next n states.
func (w *follower) heads(ctx context.Context, n int) ([]*lightclient.Head, error) {
	heads, errs := make([]*lightclient.Head, n), make([]error, n)
	var all sync.WaitGroup
	slots := make(chan struct{}, HeadersMax)
	for i := range n {
		slots <- struct{}{}
		all.Go(func() {
			heads[i], errs[i] = w.Follower.At(ctx, w.at.height()+1+int64(i))
			<-slots
		})
	}
	all.Wait()
	return heads, errors.Join(errs...)
}

// fetchSteps fetches and verifies up to n steps in one request.
func (w *follower) fetchSteps(ctx context.Context, n int) (all []provenStep, err error) {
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
	if at.hasRoot {
		known = &ranges.Known{Height: at.height(), Root: at.root}
	}
	if at.def.Stored() {
		q.Trees = append(q.Trees, ranges.Tree{
			Unit: units.RowsOf(at.def), Lo: lowest, Hi: highest, Known: known,
		})
	} else {
		q.Logs = logRequest(at.to(heads[0]).since(at.height())).Logs
		q.Logs[0].Known = known
	}
	err = w.requestAll(ctx, q, func(a *ranges.Answer) error {
		if len(a.Further) >= len(heads) {
			return refusal.New(refusal.Malformed, "the response has more heights than were requested")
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

// to returns a copy of the position at another header.
func (p *position) to(head *lightclient.Head) *position {
	next := *p
	next.head = head
	return &next
}

// step verifies the step to the next state. It returns nil if the response is insufficient, for
// example because the catalog has changed.
func (p *position) step(head *lightclient.Head, a *ranges.Answer) (*provenStep, error) {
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
	m, rows := &provenStep{to: p.to(head)}, &part{&a.Parts[1], a.Units, hash}
	if p.def.Stored() {
		return m.table(p, rows)
	}
	return m.stream(p, rows)
}

func (m *provenStep) table(from *position, p *part) (_ *provenStep, err error) {
	now := m.to.side()
	switch {
	case p.Kind == ranges.Absent && !from.hasRoot:
		return m, p.absent(now.unit)
	case from.hasRoot && (p.Kind == ranges.Unchanged || p.Kind == ranges.Changes):
		m.changes, err = now.difference(from.side(), p)
		m.to.root = now.root
		return m, err
	}
	return nil, nil
}

func (m *provenStep) stream(from *position, p *part) (_ *provenStep, err error) {
	unit := units.Log(from.base.ID)
	if p.Kind == ranges.Absent {
		m.to.hasRoot = false
		return m, p.absent(unit)
	}
	if p.Kind != ranges.Unchanged && (p.Kind != ranges.Batches || p.Last != math.MaxInt64) {
		return nil, nil
	}
	if m.to.root, err = p.root(unit); err != nil {
		return nil, err
	}
	m.to.hasRoot = true
	if p.Kind == ranges.Unchanged {
		if !from.hasRoot || m.to.root != from.root {
			return nil, refusal.New(refusal.Proof, "there are changes")
		}
		return m, nil
	}
	s, err := logrows.New(from.base)
	if err == nil {
		m.rows, err = rowsOf(p, s, m.to.since(from.height()))
	}
	return m, err
}
