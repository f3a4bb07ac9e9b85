package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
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

// maxViews is the number of recent versions of a unit that remain readable.
const maxViews = 8

// maxHeights is the number of recent heights at which one version remains readable.
const maxHeights = 1 << 14

// Keeper maintains the replicas of a set of units.
type Keeper struct {
	Nodes    *lightclient.Nodes
	Dir      string // for the replica files
	MaxBytes int64  // memory limit in bytes
	Log      *slog.Logger

	mu    sync.Mutex
	units map[proof.Unit]*Unit
}

// Unit is the replica of one unit.
type Unit struct {
	k     *Keeper
	unit  proof.Unit
	about string

	updateMu  sync.Mutex // held while fetching and applying changes
	rows      *rows
	file      *file       // nil if the replica is not being persisted
	confirmed bool        // by a header; no proof in the file covers its height
	loading   atomic.Bool // a full load, which is slow, is in progress
	abandoned atomic.Bool // abandoned for exceeding the memory limit
	bytes     atomic.Int64

	mu    sync.Mutex
	views []View // recent versions in ascending order of height
}

// View is an immutable version of a unit's rows.
type View struct {
	state.Version
	Root proof.Hash
	// The heights at which Root was verified, ascending. Between two of them, the rows may have
	// changed and changed back.
	heights []int64
}

// Keep sets the units to replicate, with their names for messages, and drops all others. It must be
// called from one goroutine only. It does not hold k.mu during file I/O or while waiting for a
// unit, because a unit's update also takes k.mu.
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

// clean removes stale files: those of units that are no longer replicated, and temporary files left
// by a killed process.
func (k *Keeper) clean() {
	files, err := os.ReadDir(k.Dir)
	if err != nil {
		return // the directory does not exist yet
	}
	names := map[string]bool{}
	for u := range k.units {
		names[filepath.Base(k.name(u))] = true
	}
	for _, f := range files {
		info, err := f.Info()
		if err == nil && !names[f.Name()] && time.Since(info.ModTime()) > time.Hour {
			_ = os.Remove(filepath.Join(k.Dir, f.Name())) // retried by the next call
		}
	}
}

func (k *Keeper) name(u proof.Unit) string { return filepath.Join(k.Dir, fmt.Sprintf("%x", u[:])) }

// open returns the replica of a unit, loaded from its file if possible.
func (k *Keeper) open(unit proof.Unit, about string) *Unit {
	u := &Unit{k: k, unit: unit, about: about, rows: &rows{}}
	f, r, err := open(k.name(unit))
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		k.Log.Warn("cannot load a local replica; fetching its rows again", "of", about, "why", err)
	default:
		u.file, u.rows = f, r
		u.bytes.Store(r.size())
	}
	return u
}

func (u *Unit) forget() {
	u.updateMu.Lock()
	defer u.updateMu.Unlock()
	u.closeFile()
}

// closeFile stops persisting the replica, and removes its file if that is incomplete.
func (u *Unit) closeFile() {
	if u.file == nil {
		return
	}
	_ = u.file.Close() // the file is no longer needed
	if u.file.baseSize == 0 {
		_ = os.Remove(u.file.Name())
	}
	u.file = nil
}

// At returns the rows of a unit as of a header, first updating the replica if necessary. ok is
// false if they are unavailable.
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
		return v, false // the caller fetches the rows itself and reports any error
	}
	v, ok, _ = u.at(head.State())
	return v, ok
}

// at returns the view for a height. later reports whether the height is above all views.
func (u *Unit) at(height int64) (v View, ok, later bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, v := range u.views {
		if _, ok := slices.BinarySearch(v.heights, height); ok {
			return v, true, false
		}
	}
	n := len(u.views)
	return v, false, n > 0 && height > slices.Max(u.views[n-1].heights)
}

// Follow updates all units to a header.
func (k *Keeper) Follow(ctx context.Context, head *lightclient.Head) error {
	k.mu.Lock()
	all := slices.Collect(maps.Values(k.units))
	k.mu.Unlock()
	var failed error
	for _, u := range all {
		if err := u.Follow(ctx, head); err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", u.about, err))
		}
	}
	return failed
}

// Follow updates the unit to a header.
func (u *Unit) Follow(ctx context.Context, head *lightclient.Head) error {
	u.updateMu.Lock()
	defer u.updateMu.Unlock()
	if u.abandoned.Load() || u.confirmed && u.rows.complete() && u.rows.height >= head.State() {
		return nil
	}
	if u.file != nil && u.file.needsRewrite() {
		u.restart() // existing views keep the old rows
	}
	defer u.loading.Store(false)
	for first := true; first || !u.rows.complete(); first = false {
		u.loading.Store(!u.rows.complete())
		if err := u.fetch(ctx, head); err != nil {
			if !u.rows.complete() {
				u.restart() // the load cannot resume under a later header's root
			}
			return err
		}
		u.bytes.Store(u.rows.size())
		if u.k.size() > u.k.MaxBytes {
			u.giveUp()
			return nil
		}
	}
	u.confirmed = true
	u.publish()
	return nil
}

// restart discards the rows, so that the next update fetches all of them.
func (u *Unit) restart() {
	u.closeFile()
	u.rows = &rows{}
	u.bytes.Store(0)
}

// giveUp abandons a replica that exceeds the memory limit. Statements then fetch the rows that they
// need.
func (u *Unit) giveUp() {
	u.abandoned.Store(true)
	u.restart()
	_ = os.Remove(u.k.name(u.unit)) // the file may not exist
	u.mu.Lock()
	u.views = nil
	u.mu.Unlock()
	u.k.Log.Warn(fmt.Sprintf("%s is not replicated: its rows would take more than %d MiB, the "+
		"limit of --replica-memory", u.about, u.k.MaxBytes>>20))
}

// publish makes the current rows readable at their height.
func (u *Unit) publish() {
	u.mu.Lock()
	defer u.mu.Unlock()
	r := u.rows
	if n := len(u.views); n > 0 && u.views[n-1].Root == r.root {
		heights := append(u.views[n-1].heights, r.height)
		u.views[n-1].heights = heights[max(0, len(heights)-maxHeights):]
		return
	}
	u.views = append(u.views, View{r.runs.Version(), r.root, []int64{r.height}})
	if len(u.views) > maxViews {
		u.views = append([]View(nil), u.views[1:]...)
	}
}

// fetch requests the changes, or the next rows of a full load, from any node.
func (u *Unit) fetch(ctx context.Context, head *lightclient.Head) error {
	q := ranges.Request{Height: head.State(), Trees: []ranges.Tree{u.rows.request(u.unit)}}
	body := q.Append(nil)
	return u.k.Nodes.Ask(ctx, func(ctx context.Context, n *lightclient.Node) error {
		b, err := n.Client.Ask(ctx, http.MethodPost, api.PathRanges, body)
		if err != nil {
			return err
		}
		err = ranges.Check(b, func(a *ranges.Answer) error { return u.accept(a, head) })
		return lightclient.AsInvalidResponse(err, "rows of "+u.about, head.State(), b)
	})
}

// accept verifies a response, applies it and appends it to the file.
func (u *Unit) accept(a *ranges.Answer, head *lightclient.Head) error {
	if len(a.Parts) != 1 {
		return refusal.New(refusal.Incomplete, "the response has %d parts for 1 range", len(a.Parts))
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
	newFile := p.Kind == ranges.Rows && (u.rows.end == nil || u.rows.complete())
	if err := u.rows.accept(p, root, head.State()); err != nil {
		return err
	}
	u.write(p, newFile)
	return nil
}

// write persists a proof for the next start. If that fails, the replica continues without a file.
func (u *Unit) write(p *ranges.Part, newFile bool) {
	if p.Kind == ranges.Unchanged {
		return
	}
	name := u.k.name(u.unit)
	var err error
	if newFile {
		u.closeFile()
		u.file, err = create(name)
	}
	if err == nil && u.file != nil {
		err = u.file.add(p, u.rows)
	}
	if err == nil && u.file != nil && u.file.baseSize == 0 && u.rows.complete() {
		u.file.baseSize = u.file.size
		err = os.Rename(u.file.Name(), name)
	}
	if err != nil {
		u.k.Log.Warn("cannot save a local replica for the next start", "of", u.about, "err", err)
		u.closeFile()
	}
}

// size returns the approximate memory use of all replicas.
func (k *Keeper) size() (n int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, u := range k.units {
		n += u.bytes.Load()
	}
	return n
}
