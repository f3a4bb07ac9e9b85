package ddl

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Hints for a new query that needs rows which have expired.
const (
	hintNeedsRows = "The new query cannot be computed from what the old one keeps. " +
		"FROM WINDOW applies it to later windows only. " + HintReplace
	hintLaterWindow = "Choose a later one. Or add FROM RETAINED: the new query then sees only the " +
		"rows that are kept, and earlier results stay."
)

// inherit returns the definition with which a view is replaced. If the statement has a cutover, or
// a rebuild would lose rows, its plan contains a part of the old one, whose state it will inherit.
// same is set if the existing columns are then known to keep their values.
func (d *Runner) inherit(s *sql.CreateView) (def *catalog.Relation, same bool, _ *tx.Reject) {
	cat := d.s.Catalog()
	old, lossy := cat.ByID(s.Relation.ID), d.checkRetained(s.Relation, s.Retained, HintReplace)
	needed := s.Cutover != nil || lossy != nil
	// A view above may depend on same.
	if !d.s.X.Rules.Supports(feature.InheritedState) ||
		!needed && (s.Retained || !slices.ContainsFunc(cat.Next().Dependents(old.ID), d.mayLoseRows)) {
		return s.Relation, false, lossy
	}
	var g *plan.Graft
	rej := d.checkInheritable(old, s.Relation)
	if rej == nil && s.Cutover != nil {
		rej = d.checkCutover(old, s)
	}
	if rej == nil {
		rej = d.s.Planning(func(m *cost.Meter) { g = d.graft(m, old, s) })
	}
	switch {
	case !needed && (g == nil || !g.Same || g.Outdated(s.Plan)):
		return s.Relation, false, nil
	case rej != nil && s.Cutover != nil:
		return nil, false, rej
	case rej != nil:
		lossy.Detail = "The new query cannot take over the state of the old one: " + rej.Message + "."
		return nil, false, lossy
	case g == nil:
		lossy.Hint = hintNeedsRows
		return nil, false, lossy
	}
	def = grafted(cat, old, s, g)
	if err := cmp.Or(plan.Check(g.Plan), engine.CanRun(g.Plan)); err != nil {
		return nil, false, statement.QueryRefused(err)
	}
	if s.Cutover == nil && g.Outdated(s.Plan) {
		d.Notices = append(d.Notices, tx.Notice{
			SQLState: "01000",
			Message: "materialized view " + quote(old) + " keeps operators from before protocol " +
				"version 4, with their meaning, such as rounding numerics to 38 digits",
			Hint: "They hold the results of expired rows. FROM WINDOW gives later windows the new one.",
		})
	}
	return def, g.Same, d.s.PayRestart(old, def, def) // both circuits are compiled again
}

// checkInheritable checks that the state of a view is up to date, and in the format of next.
func (d *Runner) checkInheritable(old, next *catalog.Relation) *tx.Reject {
	rej := tx.RejectSQL("55000", "")
	switch {
	case !d.running(old):
		rej.Message = "materialized view " + quote(old) + " is not live"
	case d.s.Catalog().ReadsNext(old):
		rej.Message = "an input of materialized view " + quote(old) + " is being replaced"
	case !old.ExactValues() || old.PlanCodec != next.PlanCodec:
		rej.Message = "materialized view " + quote(old) + " is from before protocol version 3"
	default:
		return nil
	}
	return rej
}

// graft finds the part of the old plan that the new one can use, or returns nil.
func (d *Runner) graft(m *cost.Meter, old *catalog.Relation, s *sql.CreateView) *plan.Graft {
	was := plan.Transform(d.decodeRunning(m, old), d.currentScan)
	if s.Cutover != nil {
		return s.Cutover.Graft(was, s.Plan)
	}
	size := plan.Size(was) + plan.Size(s.Plan)
	m.PayCompile(s.Plan)
	m.PaySearch(size * size)
	complete := func(g *plan.Graft) bool {
		return g != nil && (g.Changed == 0 && !g.Leftovers || d.s.X.Status[old.ID].ErrorCount == 0)
	}
	var g *plan.Graft
	if s.Relation.Reshapes(old) {
		m.PaySearch(size * size * len(old.Columns))
		g = plan.GraftColumns(was, s.Plan, s.Relation.Places(old, false), m.PayExpr)
	} else {
		g = plan.GraftRows(was, s.Plan, m.PayExpr)
	}
	if complete(g) {
		return g
	}
	if old.Options.Get(catalog.OptionCutover) != "" {
		return nil // an aggregate of it may have seen only the rows of its own periods
	}
	if g = plan.GraftGroups(was, s.Plan, d.hasLost, m.PayExpr); complete(g) {
		return g
	}
	return nil
}

// currentScan converts a scan to the current schema version of its relation, because a plan reads
// each relation under one version. Its output stays the same.
func (d *Runner) currentScan(n plan.Node) plan.Node {
	scan, ok := n.(*plan.Scan)
	if !ok {
		return n
	}
	return sql.CurrentScan(scan, d.s.Catalog().ByID(scan.Relation))
}

// hasLost reports whether a relation has lost rows to retention or erasure.
func (d *Runner) hasLost(id uint32) bool {
	return d.checkRetained(&catalog.Relation{Inputs: []uint32{id}}, false, "") != nil
}

// grafted returns the new definition of a view with a grafted plan.
func grafted(
	cat *catalog.Catalog, old *catalog.Relation, s *sql.CreateView, g *plan.Graft,
) *catalog.Relation {
	def := *s.Relation
	def.Plan, def.Inputs = plan.EncodeAs(def.PlanCodec, g.Plan), plan.Inputs(g.Plan)
	def.PlanHash = sha256.Sum256(def.Plan)
	if s.Cutover != nil {
		def.Uses = usesOfBoth(cat, old, s.Relation)
	}
	cat.NoteInputViews(&def)
	def.Options = def.Options.WithBlobs(plan.Blobs(g.Plan)).WithInheritance(catalog.Inheritance{
		From: uint32(g.From), To: uint32(g.To), Changed: uint32(g.Changed), Groups: g.Groups,
		Partial: s.Retained,
	})
	if s.Cutover != nil {
		def.Options = def.Options.With(catalog.OptionCutover, "on")
	}
	return &def
}

// usesOfBoth returns the Uses of a view that runs the queries of two definitions. If only one has a
// plain view, the inputs of the other must be listed, or that view would hide them from REVOKE; see
// noteNamed.
func usesOfBoth(cat *catalog.Catalog, a, b *catalog.Relation) []uint32 {
	uses := slices.Concat(a.Uses, b.Uses)
	switch x, y := usesPlainView(cat, a), usesPlainView(cat, b); {
	case x && !y:
		uses = append(uses, b.Inputs...)
	case y && !x:
		uses = append(uses, a.Inputs...)
	}
	return slices.Compact(slices.Sorted(slices.Values(uses)))
}

// checkCutover checks that the rows of the old and the new query fit into one view, and that the
// new one has all the rows that it needs.
func (d *Runner) checkCutover(old *catalog.Relation, s *sql.CreateView) *tx.Reject {
	def, c := s.Relation, s.Cutover
	name := def.Columns[c.Column].Name
	if c.Column >= len(old.ShownColumns()) || def.Reshapes(old) { // only a pending query has it
		return d.checkNoSuccessor(old)
	}
	if !sameShape(old, def) {
		rej := tx.RejectSQL("42P16", "the new query of "+quote(def)+
			" must have the key, the hidden columns and the watermarks of the old one")
		rej.Detail = "The view will have rows of both."
		return rej
	}
	var bound, until, from value.Datum
	separable, known, misaligned, checked := false, false, false, false
	rej := d.s.Planning(func(m *cost.Meter) {
		m.PayCompile(s.Plan)
		was := plan.Transform(d.decodeRunning(m, old), d.currentScan)
		separable = len(def.Key) == 0 || slices.Contains(def.Key, c.Column) || followsKey(was, old, s)
		until, from, misaligned = c.Misaligned(was, s.Plan, m.PayExpr)
		checked = d.s.X.Rules.Has(legacy.UncheckedCutover) ||
			c.Comparable(was, s.Plan, d.streamOf, m.PayExpr)
		bound, known = plan.Losses{Of: d.hasLost, Latest: d.latestLost}.Bound(s.Plan, c.Column)
	})
	switch {
	case rej != nil:
	case !separable:
		rej = tx.RejectSQL("42P16", "column \""+name+"\" is not part of the key of "+quote(def))
		rej.Detail = "The old and the new query could both have a row for one key."
	case misaligned:
		rej = tx.RejectSQL("22023", "the windows of the old and the new query of "+quote(def)+
			" do not meet at "+value.Format(c.First))
		rej.Detail = "The old query would take the rows before " + value.Format(until) +
			", and the new one those from " + value.Format(from) + "."
		rej.Hint = "Choose a time at which a window begins in both queries, or a second after it " +
			"if the column is the end of a window."
	case !checked:
		rej = tx.RejectSQL("0A000", "cannot check that the periods of the old and the new query of "+
			quote(def)+" meet")
		rej.Detail = "They compute \"" + name + "\" from different columns, or in ways that cannot be " +
			"compared, so rows could count twice or not at all."
		rej.Hint = "Compute it as the old query does. Or create the new query under another name, and " +
			"unite both in a plain view."
	case !s.Retained && (!known || !bound.IsNull() && bound.I >= c.First.I):
		rej = d.checkRetained(def, false, hintLaterWindow)
		rej.Detail = "It is not known which values of \"" + name + "\" the lost rows belong to."
		if known {
			rej.Detail = "The lost rows can belong to values of \"" + name + "\" up to " +
				value.Format(bound) + "."
		}
	}
	return rej
}

// streamOf returns the stream of a relation with its on-time or late rows, and otherwise id.
func (d *Runner) streamOf(id uint32) uint32 {
	if def := d.s.Catalog().ByID(id); def.Events() || def.Kind == catalog.Late {
		return cmp.Or(def.Of, id)
	}
	return id
}

// sameShape reports whether the rows of old, with NULL in the added columns, satisfy what def
// promises its readers.
func sameShape(old, def *catalog.Relation) bool {
	shown, added := len(old.ShownColumns()), len(def.ShownColumns())-len(old.ShownColumns())
	moved := func(cols []int) (out []int) {
		for _, c := range cols {
			if c >= shown {
				c += added
			}
			out = append(out, c)
		}
		return slices.Sorted(slices.Values(out))
	}
	frozen := moved(old.Frozen)
	return slices.Equal(moved(old.Key), slices.Sorted(slices.Values(def.Key))) &&
		(old.AppendOnly || !def.AppendOnly) &&
		!slices.ContainsFunc(def.Frozen, func(c int) bool { return !slices.Contains(frozen, c) }) &&
		slices.EqualFunc(old.Columns[shown:], def.Columns[shown+added:],
			func(a, b catalog.Column) bool { return a.Name == b.Name && a.Type == b.Type })
}

// followsKey reports whether both queries copy their key and the column of the cutover from the
// same columns of one stream, whose rows never change. A key then belongs to one query only.
func followsKey(was plan.Node, old *catalog.Relation, s *sql.CreateView) bool {
	from, to := append([]int{s.Cutover.Column}, old.Key...), []int{s.Cutover.Column}
	for i, col := range append(to, s.Relation.Key...) {
		a, x := plan.Origin(was, from[i])
		b, y := plan.Origin(s.Plan, col)
		if a == nil || b == nil || a.Relation != b.Relation || a.Columns[x] != b.Columns[y] ||
			a.Stored {
			return false
		}
	}
	return true
}

// latestLost implements plan.Losses.Latest. A stream rejects event times that are more than
// max_ahead_ms after block time.
func (d *Runner) latestLost(scan *plan.Scan, col int) value.Datum {
	def := d.s.Catalog().ByID(scan.Relation)
	if !def.Events() {
		return value.NullDatum
	}
	stream := cmp.Or(def.Of, def.ID)
	at, kind := d.s.X.LastLostArrival(stream, d.s.Now), scan.Fields[col].Type.Kind
	col = scan.Columns[col]
	marks := func(w catalog.Watermark) bool { return w.Column == col }
	if len(d.s.ErasedFrom(stream)) > 0 {
		at = d.s.Now
	}
	switch {
	case col == len(def.Columns)+catalog.HiddenHeight:
		return value.NewInt8(d.s.Height)
	case col == len(def.Columns)+catalog.HiddenTime:
		return value.NewInt(kind, at)
	case slices.ContainsFunc(def.Watermarks, marks):
		return value.NewInt(kind, at+1000*int64(d.s.X.Params.MaxAheadMS))
	}
	return value.NullDatum
}
