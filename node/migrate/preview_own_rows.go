package migrate

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"weir/app/execute"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/client/api"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// A member that cannot read all rows gets a preview of a world in which the others do not exist.
// The script runs behind a screen, on the rows that the member's own queries return, and is never
// committed. The views that it reaches are then evaluated as queries over those rows, with their
// old and their new definitions. No stored result, status or error of a hidden relation takes part,
// so the member could have computed all of it alone, whatever the script is.

type rowSet = [][]value.Datum

// ownRows is the state of such a preview. Its rows have all columns, including the hidden ones.
type ownRows struct {
	*previewer
	ctx   context.Context
	own   map[uint32]rowSet // what the caller can read today of each hidden relation that is needed
	frees []func()

	// These belong to the latest attempt.
	trial         *execute.Trial
	reached       map[uint32]bool // the relations that the script may change
	before, after *side
}

// side is the state before or after the script.
type side struct {
	cat      *catalog.Catalog
	computed map[uint32]rowSet
}

// reasonPartial marks a difference that is computed without hidden rows.
const reasonPartial = "from the rows that you can read"

// previewOwnRows returns the partial preview of a script, or nil if nothing hidden is involved.
func (p *previewer) previewOwnRows(ctx context.Context, sc *members.Script) (*api.Preview, error) {
	o := &ownRows{previewer: p, ctx: ctx, own: map[uint32]rowSet{}}
	defer func() {
		for _, free := range o.frees {
			free()
		}
	}()
	for { // only running the script shows which relations it needs
		out, err := o.attempt(sc)
		missing := o.missing()
		if rej := tx.AsReject(err); len(missing) == 0 && rej != nil && len(o.own) > 0 {
			failed := *rej
			failed.Detail = "The preview lacks the rows that you cannot read, which may be the cause."
			return nil, &failed
		} else if len(missing) == 0 {
			return out, err
		}
		for _, id := range missing {
			if _, err := o.visible(id); err != nil {
				return nil, err
			}
		}
	}
}

// missing returns the hidden objects that the latest attempt has found empty for want of own.
func (o *ownRows) missing() []uint32 {
	if o.trial == nil {
		return nil
	}
	return slices.DeleteFunc(o.trial.Lacking(), func(id uint32) bool {
		_, known := o.own[id]
		return known
	})
}

func (o *ownRows) attempt(sc *members.Script) (*api.Preview, error) {
	b := o.Fork.Begin()
	defer b.Abort()
	t, list, rej := b.PartialTrial(*sc, o.readable, o.own)
	if o.trial = t; rej == nil {
		rej = runAll(t, list)
	}
	if rej != nil {
		return nil, rej
	}
	before, after := o.today.Catalog, t.Catalog().Next()
	o.reached = map[uint32]bool{}
	o.before, o.after = &side{before, map[uint32]rowSet{}}, &side{after, map[uint32]rowSet{}}
	involved := len(t.Lacking()) > 0
	all, _ := after.InOrder()
	for _, r := range all {
		now := catalog.Object{Relation: r}
		o.reached[r.ID] = t.MayChange(r) || now.Derived() && o.reached[r.Of] || !now.Derived() &&
			now.MeaningToReaders() != before.Object(r.ID).MeaningToReaders() ||
			r.Kind != catalog.Table && slices.ContainsFunc(now.Reads(), func(id uint32) bool {
				return o.reached[id]
			})
		involved = involved || o.reached[r.ID] && hiddenBelow(after, r.ID, true, o.readable) != 0
	}
	if !involved || len(o.missing()) > 0 {
		return nil, nil
	}
	out := &api.Preview{Height: o.today.Height()}
	o.noteTrial(out, t)
	o.describe(out, readDefinitions(t.Catalog(), t.Unit), t.Unit)
	for _, r := range all {
		if o.reached[r.ID] && (compared(r) || r.Kind == catalog.Stream && t.MayChange(r)) {
			d, err := o.compareOwn(before.ByID(r.ID), r)
			if err != nil {
				return nil, err
			}
			out.Relations = append(out.Relations, d)
		}
	}
	for _, r := range before.All() {
		name := relationName(before, before.ByID(cmp.Or(r.Of, r.ID)))
		if _, lacks := o.own[r.ID]; lacks && !slices.Contains(out.Partial, name) {
			out.Partial = append(out.Partial, name)
		}
	}
	return out, nil
}

// errUnknown means that the rows of a relation cannot be told without committing, or without a
// hidden model.
var errUnknown = errors.New("the rows are unknown")

// compareOwn is compare for the caller's rows. was may be nil.
func (o *ownRows) compareOwn(was, now *catalog.Relation) (d api.RelationDifference, err error) {
	cat := o.after.cat
	before, after := versionOf(o.today.Catalog, was), versionOf(cat, now)
	d.Name, d.Kind = relationName(cat, now), catalog.Object{Relation: now}.Kind()
	d.ColumnsBefore, d.ColumnsAfter, d.Change = before.columns, after.columns, "hidden"
	if after.rows, err = o.shown(o.after, now); err == nil && was != nil {
		before.rows, err = o.shown(o.before, was)
	}
	if rej := tx.AsReject(err); rej != nil {
		d.Reason = "it cannot be computed " + reasonPartial + ": " + rej.Message
		return d, nil
	} else if errors.Is(err, errUnknown) {
		return d, nil
	} else if err != nil {
		return d, err
	}
	if was == nil || slices.Equal(keyOf(was), keyOf(now)) {
		d.Key = keyOf(now)
	}
	if err := o.match(&d, &before, &after); err != nil {
		return d, err
	}
	d.Reason = "the rows that you can read show no change"
	differs := d.Inserted+d.Deleted+d.Updated > 0 || !slices.Equal(before.columns, after.columns)
	if differs { // with the other rows, nothing is known to be unchanged
		d.Change, d.Reason = kindOfChange(was, now, true), reasonPartial
		d.Totals = totals(d.Key, &before, &after)
	}
	return d, nil
}

// shown returns the shown columns of a relation.
func (o *ownRows) shown(s *side, r *catalog.Relation) (rowSet, error) {
	q, err := o.bind(s.cat, "TABLE "+relationName(s.cat, r))
	if err != nil {
		return nil, err
	}
	return o.evaluate(s, r, q)
}

// evaluate runs the query of a relation. It leaves only those scans in the plan whose relations the
// caller can read in full, and the script does not change.
func (o *ownRows) evaluate(s *side, of *catalog.Relation, q plan.Node) (_ rowSet, err error) {
	if slices.ContainsFunc(s.cat.Functions(""), func(f *catalog.Function) bool {
		return !o.readable(f.ID) && uses(s.cat, of.ID, f.ID)
	}) {
		return nil, errUnknown
	}
	q, rej := writeset.ReplaceScans(q, func(id uint32) (rows rowSet, replace bool) {
		replace = !o.readable(id) || o.reached[id] || o.today.Catalog.ByID(id) == nil
		if replace && err == nil {
			rows, err = o.rows(s, s.cat.ByID(id))
		}
		return rows, replace
	})
	if err != nil {
		return nil, err
	} else if rej != nil {
		return nil, rej
	}
	return o.run(q)
}

// uses reports whether an object is another, or depends on it.
func uses(cat *catalog.Catalog, id, other uint32) bool {
	return hiddenBelow(cat, id, true, func(below uint32) bool { return below != other }) != 0
}

func (o *ownRows) run(q plan.Node) (rowSet, error) {
	rows, free, err := o.Query(o.ctx, o.today, q)
	if err == nil {
		o.frees = append(o.frees, free)
	}
	return rows, err
}

// rows returns all columns of a relation.
func (o *ownRows) rows(s *side, r *catalog.Relation) (rows rowSet, err error) {
	if rows, done := s.computed[r.ID]; done {
		return rows, nil
	}
	changed := o.reached[r.ID] && s == o.after
	if !changed && (r.Kind != catalog.View || !o.reached[r.ID]) {
		if rows, err = o.visible(r.ID); err != nil || len(rows) > 0 || r.Kind != catalog.View {
			return rows, err
		}
	}
	switch r.Kind {
	case catalog.View:
		var q plan.Node
		if q, err = plan.DecodeLinked(r.Plan, s.cat.Blob); err == nil {
			rows, err = o.evaluate(s, r, unhidden(q))
		}
	case catalog.Table:
		var q plan.Node
		if q, err = o.bind(s.cat, "TABLE "+relationName(s.cat, r)); err == nil {
			var rej *tx.Reject
			if rows, rej = o.trial.Query(q); rej != nil {
				return nil, rej
			}
			rows = widened(r, r.ShownColumns(), rows)
		}
	default:
		err = errUnknown
	}
	if err == nil {
		s.computed[r.ID] = rows
	}
	return rows, err
}

// unhidden returns a query that shows all columns of q.
func unhidden(q plan.Node) plan.Node {
	out := &plan.Project{Input: q}
	for i, f := range q.Schema() {
		out.Exprs = append(out.Exprs, expr.Column{Index: i, T: f.Type})
		out.Names, out.Hide = append(out.Names, f.Name), append(out.Hide, false)
	}
	return out
}

// visible returns what the caller's own query gets of a relation today, which is nothing if it may
// not read all shown columns.
func (o *ownRows) visible(id uint32) (rowSet, error) {
	if rows, known := o.own[id]; known {
		return rows, nil
	}
	r, rows := o.today.Catalog.ByID(id), rowSet(nil)
	if r != nil && !r.Static() {
		from := " FROM " + relationName(o.today.Catalog, r)
		columns, list := r.ShownColumns(), "SELECT *"
		for i, c := range r.Columns {
			if !c.Hidden || !r.Log() {
				continue
			}
			if _, err := o.BindOwn("SELECT " + quote(c.Name) + from); err == nil {
				columns, list = append(columns, i), list+", "+quote(c.Name)
			}
		}
		if q, err := o.BindOwn(list + from); err == nil {
			if rows, err = o.run(q); err != nil {
				return nil, err
			}
			rows = widened(r, columns, rows)
		}
	}
	if !o.readable(id) {
		o.own[id] = rows
	}
	return rows, nil
}

// widened puts the given columns of rows in their places among all columns of a relation. The
// others are NULL, except that the position of the row stands in for its hidden number.
func widened(r *catalog.Relation, columns []int, rows rowSet) rowSet {
	out := make(rowSet, len(rows))
	for i, row := range rows {
		out[i] = make([]value.Datum, len(r.Columns))
		if c := r.RowNumber(); c >= 0 {
			out[i][c] = value.NewInt8(int64(i))
		}
		for j, c := range columns {
			out[i][c] = row[j]
		}
	}
	return out
}

// fillHidden replaces the hidden relations of an exact preview with those of a partial one.
func fillHidden(exact, partial *api.Preview) {
	for i, d := range exact.Relations {
		at := slices.IndexFunc(partial.Relations, func(p api.RelationDifference) bool {
			return p.Name == d.Name
		})
		if d.Change == "hidden" && at >= 0 {
			exact.Relations[i], exact.Partial = partial.Relations[at], partial.Partial
		}
	}
}
