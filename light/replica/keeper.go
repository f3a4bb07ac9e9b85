package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"weir/client/api"
	"weir/client/lightclient"
	"weir/client/ranges"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/stream/state"
)

// heights is of how many of the last heights the rows are still there.
const heights = 8

// Keeper has the rows of some units.
type Keeper struct {
	Nodes *lightclient.Nodes
	Dir   string // of the files
	Most  int64  // bytes in memory
	Log   *slog.Logger

	mu    sync.Mutex
	units map[proof.Unit]*Unit
}

// Unit has the rows of one.
type Unit struct {
	k     *Keeper
	unit  proof.Unit
	about string

	moving  sync.Mutex // held by whoever asks for changes
	rows    *rows
	file    *file       // nil: there is none
	loading atomic.Bool // rows are fetched from the first one on, which takes long
	full    atomic.Bool // they were too many
	bytes   atomic.Int64

	mu    sync.Mutex
	views []View // of the last heights, ascending
}

// View is the rows of a unit under one root.
type View struct {
	state.Version
	Root     proof.Hash
	from, to int64 // heights that are known to have this root
}

// Keep names the units whose rows are wanted, with what messages call them. Others are forgotten.
// One goroutine calls it. The lock is not held for files or for a unit that moves: whoever moves
// one wants it too.
func (k *Keeper) Keep(wanted map[proof.Unit]string) {
	k.mu.Lock()
	old := k.units
	k.mu.Unlock()
	next := map[proof.Unit]*Unit{}
	for u, about := range wanted {
		if next[u] = old[u]; next[u] == nil {
			next[u] = k.open(u, about)
		}
	}
	k.mu.Lock()
	k.units = next
	k.mu.Unlock()
	for name, u := range old {
		if next[name] == nil {
			u.forget()
		}
	}
	k.clean()
}

// clean removes files that only take room: of units that are not kept any more, and what a process
// has left that was killed.
func (k *Keeper) clean() {
	files, err := os.ReadDir(k.Dir)
	if err != nil {
		return // nothing was kept yet
	}
	names := map[string]bool{}
	for u := range k.units {
		names[filepath.Base(k.name(u))] = true
	}
	for _, f := range files {
		info, err := f.Info()
		if err == nil && !names[f.Name()] && time.Since(info.ModTime()) > time.Hour {
			_ = os.Remove(filepath.Join(k.Dir, f.Name())) // or the next time
		}
	}
}

func (k *Keeper) name(u proof.Unit) string { return filepath.Join(k.Dir, fmt.Sprintf("%x", u[:])) }

// open begins with what the file of a unit has.
func (k *Keeper) open(unit proof.Unit, about string) *Unit {
	u := &Unit{k: k, unit: unit, about: about, rows: &rows{}}
	f, r, err := open(k.name(unit))
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		k.Log.Warn("kept rows are fetched anew", "of", about, "why", err)
	default:
		u.file, u.rows = f, r
		u.bytes.Store(r.size())
		u.show()
	}
	return u
}

func (u *Unit) forget() {
	u.moving.Lock()
	defer u.moving.Unlock()
	u.drop()
}

// drop goes on without a file.
func (u *Unit) drop() {
	if u.file == nil {
		return
	}
	_ = u.file.Close() // it is not needed any more
	if u.file.first == 0 {
		_ = os.Remove(u.file.Name())
	}
	u.file = nil
}

// At returns the rows of a unit as of a header; ok is false if they are not there, or not yet.
func (k *Keeper) At(
	ctx context.Context, head *lightclient.Head, unit proof.Unit,
) (v View, ok bool) {
	k.mu.Lock()
	u := k.units[unit]
	k.mu.Unlock()
	if u == nil {
		return v, false
	}
	v, ok, later := u.at(head.State())
	if ok || !later || u.loading.Load() {
		return v, ok
	}
	if err := u.Follow(ctx, head); err != nil {
		return v, false // whoever asks gets the rows that he needs, or hears why not
	}
	v, ok, _ = u.at(head.State())
	return v, ok
}

// at finds the rows of a height; later reports whether it is above those that are there.
func (u *Unit) at(height int64) (v View, ok, later bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, v := range u.views {
		if v.from <= height && height <= v.to {
			return v, true, false
		}
	}
	n := len(u.views)
	return v, false, n > 0 && height > u.views[n-1].to
}

// Follow brings all units to a header.
func (k *Keeper) Follow(ctx context.Context, head *lightclient.Head) error {
	k.mu.Lock()
	var all []*Unit
	for _, u := range k.units {
		all = append(all, u)
	}
	k.mu.Unlock()
	var failed error
	for _, u := range all {
		if err := u.Follow(ctx, head); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", u.about, err))
		}
	}
	return failed
}

// Follow brings a unit to a header.
func (u *Unit) Follow(ctx context.Context, head *lightclient.Head) error {
	u.moving.Lock()
	defer u.moving.Unlock()
	if u.full.Load() || u.rows.whole() && u.rows.height >= head.State() {
		return nil
	}
	if u.file != nil && u.file.long() {
		u.restart() // the views have the rows that were there
	}
	defer u.loading.Store(false)
	for first := true; first || !u.rows.whole(); first = false {
		u.loading.Store(!u.rows.whole())
		if err := u.ask(ctx, head); err != nil {
			if !u.rows.whole() {
				u.restart() // a later header has another root
			}
			return err
		}
		u.bytes.Store(u.rows.size())
		if u.k.size() > u.k.Most {
			u.giveUp()
			return nil
		}
	}
	u.show()
	return nil
}

// restart fetches all rows the next time.
func (u *Unit) restart() {
	u.drop()
	u.rows = &rows{}
	u.bytes.Store(0)
}

// giveUp leaves the rows to statements, which fetch what they need.
func (u *Unit) giveUp() {
	u.full.Store(true)
	u.restart()
	_ = os.Remove(u.k.name(u.unit)) // if there is one
	u.mu.Lock()
	u.views = nil
	u.mu.Unlock()
	u.k.Log.Warn(fmt.Sprintf("%s is not kept: the rows would take more than %d MiB, the limit of "+
		"--keep-memory", u.about, u.k.Most>>20))
}

// show makes the rows those of their height.
func (u *Unit) show() {
	u.mu.Lock()
	defer u.mu.Unlock()
	r := u.rows
	if n := len(u.views); n > 0 && u.views[n-1].Root == r.root {
		u.views[n-1].to = r.height
		return
	}
	u.views = append(u.views, View{r.runs.Version(), r.root, r.height, r.height})
	if len(u.views) > heights {
		u.views = append([]View(nil), u.views[1:]...)
	}
}

// ask gets changes, or the next rows, from any node.
func (u *Unit) ask(ctx context.Context, head *lightclient.Head) error {
	q := ranges.Request{Height: head.State(), Trees: []ranges.Tree{u.rows.question(u.unit)}}
	body := q.Append(nil)
	return u.k.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		err = ranges.Check(b, func(a *ranges.Answer) error { return u.take(a, head) })
		return lightclient.Judge(err, "rows of "+u.about, head.State(), b)
	})
}

// take verifies an answer, applies it and writes it down.
func (u *Unit) take(a *ranges.Answer, head *lightclient.Head) error {
	if len(a.Parts) != 1 {
		return refusal.New(refusal.Incomplete, "%d of 1 questions are answered", len(a.Parts))
	}
	p := &a.Parts[0]
	if p.Kind == ranges.Gone || p.Kind == ranges.Absent {
		return &api.Error{SQLState: "55000", Message: "this node does not have the rows"}
	}
	units, err := proof.DecodeUnits(a.Units)
	if err != nil {
		return refusal.New(refusal.Proof, "the proof of units: %v", err)
	}
	root, err := units.Root(proof.Hash(head.Header.AppHash), u.unit)
	if err != nil {
		return refusal.New(refusal.Proof, "the root: %v", err)
	}
	anew := p.Kind == ranges.Rows && (u.rows.end == nil || u.rows.whole())
	if err := u.rows.take(p, root, head.State()); err != nil {
		return err
	}
	u.write(p, anew)
	return nil
}

// write keeps a proof for the next start. Without a file the rows are fetched anew then.
func (u *Unit) write(p *ranges.Part, anew bool) {
	if p.Kind == ranges.Unchanged {
		return
	}
	name := u.k.name(u.unit)
	var err error
	if anew {
		u.drop()
		u.file, err = create(name)
	}
	if err == nil && u.file != nil {
		err = u.file.add(p, u.rows)
	}
	if err == nil && u.file != nil && u.file.first == 0 && u.rows.whole() {
		u.file.first = u.file.size
		err = os.Rename(u.file.Name(), name)
	}
	if err != nil {
		u.k.Log.Warn("cannot keep rows for the next start", "of", u.about, "err", err)
		u.drop()
	}
}

// size is about how much memory all rows take.
func (k *Keeper) size() (n int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, u := range k.units {
		n += u.bytes.Load()
	}
	return n
}
