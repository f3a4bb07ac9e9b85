package changefeed

import (
	"context"
	"fmt"

	"weir/app/units"
	"weir/client/api"
	"weir/client/lightclient"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// point is a relation as of a verified header.
type point struct {
	head  *lightclient.Head
	def   *catalog.Relation
	of    *catalog.Relation // the stream whose log has the rows, or def
	root  proof.Hash        // of the rows, if they are known to have one
	there bool              // they have: a relation that never had a row has none
	shown []int             // the columns of the feed

	catalog *proof.Hash // the root of what def was read from; nil: not asked for yet
}

func (p *point) height() int64 { return p.head.State() }

func (p *point) columns() (out []api.Column) {
	for _, i := range p.shown {
		c := &p.def.Columns[i]
		out = append(out, api.Column{Name: c.Name, Type: c.Type.String()})
	}
	return out
}

// find looks a name up.
func (w *follower) find(ctx context.Context, head *lightclient.Head) (*point, error) {
	s, err := w.StateAt(ctx, head)
	if err != nil {
		return nil, err
	}
	def := s.Catalog().Find(w.feed.Relation)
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
	p := &point{head: head, def: def, of: def}
	for i, c := range def.Columns {
		if !c.Hidden {
			p.shown = append(p.shown, i)
		}
	}
	if def.Of != 0 && def.Log() {
		p.of = s.Catalog().ByID(def.Of)
	}
	status, _ := s.Status(def.ID)
	return p, alive(def, status, fmt.Sprintf("at block %d", head.State()))
}

// alive refuses a view that has no rows to show. Its errors always are there.
func alive(def *catalog.Relation, s catalog.Status, when string) error {
	switch {
	case def.Kind != catalog.View || s.State == catalog.Live:
		return nil
	case s.State == catalog.Backfilling:
		return &api.Error{
			SQLState: "55000",
			Message:  fmt.Sprintf("materialized view %q was still being filled %s", def.Name, when),
			Hint:     "Begin again once it answers.",
		}
	}
	return &api.Error{
		SQLState: "55000",
		Message:  fmt.Sprintf("materialized view %q was suspended %s: %s", def.Name, when, s.Reason),
		Hint:     "Begin again with a snapshot when it has been resumed.",
	}
}

// move finds the relation as of a later header. It must be the same one, with the same columns.
func (w *follower) move(ctx context.Context, head *lightclient.Head) (*point, error) {
	s, err := w.StateAt(ctx, head)
	if err != nil {
		return nil, err
	}
	old, cat := w.at.def, s.Catalog()
	when := fmt.Sprintf("at block %d", head.State())
	if head.State() > w.at.height()+1 {
		when = fmt.Sprintf("between blocks %d and %d", w.at.height(), head.State())
	}
	p := &point{head: head, def: cat.ByID(old.ID), of: w.at.of, shown: w.at.shown}
	switch {
	case p.def == nil && cat.Find(w.feed.Relation) != nil:
		return nil, ended("42P01", old, "was dropped and made anew "+when)
	case p.def == nil:
		return nil, &api.Error{
			SQLState: "42P01", Message: fmt.Sprintf("relation %q was dropped %s", old.Name, when),
		}
	case p.def.Stored() && p.def.Kind != catalog.Table && units.RowsOf(p.def) != units.RowsOf(old):
		return nil, ended("55000", old, "was replaced "+when)
	case !w.sameColumns(p.def):
		return nil, ended("55000", old, "has got other columns "+when)
	}
	if p.def.Log() {
		if p.of = cat.ByID(p.of.ID); p.of == nil {
			return nil, ended("42P01", old, "has lost its stream "+when)
		}
	}
	status, _ := s.Status(p.def.ID)
	return p, alive(p.def, status, when)
}

func ended(state string, def *catalog.Relation, what string) error {
	return &api.Error{
		SQLState: state, Message: fmt.Sprintf("relation %q %s", def.Name, what),
		Hint: "Begin again with a snapshot, and a new state file.",
	}
}

// sameColumns reports whether the columns of the feed are where they were. Others may have come.
func (w *follower) sameColumns(now *catalog.Relation) bool {
	for _, i := range w.at.shown {
		if i >= len(now.Columns) {
			return false
		}
		a, b := &w.at.def.Columns[i], &now.Columns[i]
		if a.Name != b.Name || a.Type != b.Type || b.Hidden {
			return false
		}
	}
	return true
}
