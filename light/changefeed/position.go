package changefeed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"weir/app/sysunits"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// position describes the relation as of a verified header.
type position struct {
	head    *lightclient.Head
	def     *catalog.Relation
	base    *catalog.Relation // the stream whose log holds the rows, or def itself
	root    proof.Hash        // root of the rows' unit, if hasRoot
	hasRoot bool              // false if unknown, or if the relation has never had a row
	visible []int             // indexes of the feed's columns

	first   []int              // those indexes in the feed's first definition
	moved   *subscribe.Columns // from that definition to def
	names   api.Names          // under which the feed can resume here
	schemas *catalog.Catalog   // the catalog that def came from

	catalog  *proof.Hash // root of the catalog that def came from; nil until fetched
	warnings []string    // about failed rows, whose counts are in the catalog
}

func (p *position) height() int64 { return p.head.State() }

func (p *position) columns() (out []api.Column) {
	for _, i := range p.visible {
		c := &p.def.Columns[i]
		out = append(out, api.Column{Name: c.Name, Type: c.Type.String()})
	}
	return out
}

// find resolves the feed's relation by name at a header.
func (w *follower) find(ctx context.Context, head *lightclient.Head) (*position, error) {
	s, err := w.StateAt(ctx, head)
	if err != nil {
		return nil, err
	}
	def, err := session.Find(ctx, s, w.feed.Relation)
	if err != nil {
		return nil, err
	}
	if def == nil {
		return nil, &api.Error{SQLState: "42P01", Message: fmt.Sprintf(
			"relation %q did not exist at block %d", w.feed.Relation, head.State())}
	}
	if def.Corrected() {
		return nil, &api.Error{
			SQLState: "0A000",
			Message:  fmt.Sprintf("the proven rows of %q would include the retracted ones", def.Name),
			Hint:     "Follow a materialized view over the stream, or SUBSCRIBE to it at a light node.",
		}
	}
	p := &position{head: head, def: def, base: def, schemas: s.Catalog()}
	if p.first, err = w.selected(def); err != nil {
		return nil, err
	}
	p.setColumns(subscribe.NewColumns(def, p.first))
	if def.Of != 0 && def.Log() {
		p.base = s.Catalog().ByID(def.Of)
	}
	return p, cmp.Or(p.readStatus(s, fmt.Sprintf("at block %d", head.State())),
		w.checkFresh(ctx, s, def))
}

// selected returns the indexes of the feed's columns in its first definition.
func (w *follower) selected(def *catalog.Relation) (out []int, err error) {
	shown, names := def.ShownColumns(), w.feed.Columns
	if names == nil {
		return shown, nil
	}
	if w.feed.Renamed != nil {
		names = w.feed.Renamed.Columns
	}
	for _, name := range names {
		at := slices.IndexFunc(shown, func(i int) bool { return def.Columns[i].Name == name })
		if at < 0 {
			return nil, relationChanged("55000", def, fmt.Sprintf("has no column %q", name))
		}
		out = append(out, shown[at])
	}
	return out, nil
}

func (p *position) setColumns(c *subscribe.Columns) {
	p.moved, p.visible = c, nil
	for _, i := range p.first {
		p.visible = append(p.visible, c.At[i])
	}
	p.names = api.Names{Relation: sql.Written(p.schemas, p.def), Columns: c.Names(p.first)}
}

// errFilling reports that a view cannot be read in a block, but will be in a later one.
var errFilling = errors.New("the view is being filled")

// checkFresh returns an error if the relation is stale both in s and in the newest state. The
// blocks of an outage that is over are delivered.
func (w *follower) checkFresh(ctx context.Context, s session.State, def *catalog.Relation) error {
	if status, _ := s.Status(def.ID); status.Imports().Stale == "" || api.AllowsStale(ctx) {
		return nil
	}
	now, err := w.Newest(ctx, 0)
	if err != nil || w.feed.UpTo > 0 && w.feed.UpTo <= now.Height() {
		return err
	}
	status, _ := now.Status(def.ID)
	if rej := sysunits.StaleLink(def, status.Imports().Stale); rej != nil {
		return &api.Error{SQLState: rej.SQLState, Message: rej.Message, Hint: rej.Hint}
	}
	return nil
}

// corrected reports whether a view has failed rows in s that it no longer has in the newest state.
func (w *follower) corrected(ctx context.Context, s session.State, view uint32) bool {
	unreadable := func(s session.State) bool {
		status, _ := s.Status(view)
		return status.State == catalog.Live && status.Rows == catalog.Unreadable
	}
	if !unreadable(s) {
		return false
	}
	now, err := w.Newest(ctx, 0)
	return err == nil && !unreadable(now)
}

// readStatus sets the warnings, or returns an error if a query could not read the relation in s.
func (p *position) readStatus(s session.State, when string) error {
	status, _ := s.Status(p.def.ID)
	if err := checkLive(p.def, status, when); err != nil {
		return err
	}
	read := []uint32{p.def.ID}
	failed := sysunits.Failures(read, s.Catalog(), sysunits.Concerning(read, s.Catalog(), s.Status))
	if rej := sysunits.Incomplete(failed, status.Rows == catalog.Unreadable, s.Catalog()); rej != nil {
		return session.ClientError(rej)
	}
	for _, n := range sysunits.Warnings(failed, s.Catalog()) {
		p.warnings = append(p.warnings, n.Message+". "+n.Hint)
	}
	return nil
}

// checkLive returns an error for a view that is being backfilled or is suspended. The relation with
// a view's errors is always readable.
func checkLive(def *catalog.Relation, s catalog.Status, when string) error {
	switch {
	case def.Kind != catalog.View || s.State == catalog.Live && !s.Loading:
		return nil
	case s.State != catalog.Suspended:
		return &api.Error{
			SQLState: "55000",
			Message:  fmt.Sprintf("materialized view %q was still being filled %s", def.Name, when),
			Hint:     "Start again when the backfill has finished.",
		}
	}
	return &api.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("materialized view %q was suspended %s: %s", def.Name, when, s.Reason),
		Hint:     "Start again with a snapshot when the view has been resumed.",
	}
}

// move resolves the relation at a later header. It fails unless this is still the same relation,
// and has the feed's columns.
func (w *follower) move(ctx context.Context, head *lightclient.Head) (*position, error) {
	s, err := w.StateAt(ctx, head)
	if err != nil {
		return nil, err
	}
	old, cat := w.at.def, s.Catalog()
	when := fmt.Sprintf("at block %d", head.State())
	if head.State() > w.at.height()+1 {
		when = fmt.Sprintf("between blocks %d and %d", w.at.height(), head.State())
	}
	named, err := session.Find(ctx, s, w.feed.Relation)
	if err != nil {
		return nil, err
	}
	p := &position{head: head, def: cat.ByID(old.ID), base: w.at.base, first: w.at.first, schemas: cat}
	switch {
	case p.def == nil && cat.Named(catalog.Name{Schema: old.Schema, Name: old.Name}) != nil:
		return nil, relationChanged("42P01", old, "was dropped and recreated "+when)
	case p.def == nil:
		return nil, &api.Error{
			SQLState: "42P01", Message: fmt.Sprintf("relation %q was dropped %s", old.Name, when),
		}
	case named != nil && named.ID != old.ID: // a restart would continue with the other relation
		return nil, relationChanged("55000", named, "was replaced "+when)
	}
	moved, err := w.at.moved.Next(p.def, when)
	if err == nil {
		err = moved.CheckLabels(w.at.schemas, cat, when)
	}
	if err != nil {
		return nil, err
	}
	p.setColumns(moved)
	last := w.feed.UpTo > 0 && head.State()+w.feed.Every > w.feed.UpTo
	st, _ := s.Status(old.ID)
	if !last && (st.Filling() || w.corrected(ctx, s, old.ID)) {
		return nil, errFilling
	}
	if p.def.Log() {
		if p.base = cat.ByID(p.base.ID); p.base == nil {
			return nil, relationChanged("42P01", old, "lost its stream "+when)
		}
	}
	return p, cmp.Or(p.readStatus(s, when), w.checkFresh(ctx, s, p.def))
}

func relationChanged(state string, def *catalog.Relation, what string) error {
	return &api.Error{
		SQLState: state, Message: fmt.Sprintf("relation %q %s", def.Name, what),
		Hint: "Start again with a snapshot and a new state file.",
	}
}
