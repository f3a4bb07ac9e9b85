package migrate

import (
	"slices"
	"strings"

	"weir/app"
	"weir/app/auth"
	"weir/app/units"
	"weir/client/api"
	"weir/stream/catalog"
)

// result returns the plan with its consequences.
func (p *planner) result() *api.Plan {
	out := &api.Plan{
		Height: p.snapshot.Height(), Schemas: p.schemas, Role: p.role,
		Statements: []api.PlannedStatement{}, Affected: p.affected(), Cancels: cancels(p.trial),
		From: p.initial.digest(), Next: p.current.digest(), To: p.desired.digest(),
		Public: p.folder.publicAccess(p.desired),
	}
	for _, s := range p.done {
		out.Statements = append(out.Statements, api.PlannedStatement{
			SQL: s.sql, Object: s.object.name, Rebuilds: s.rebuilds, Loses: s.loses,
		})
	}
	for _, c := range p.deferred {
		out.Statements = append(out.Statements, api.PlannedStatement{
			SQL: c.sql, Object: c.object.name, Deferred: true, Loses: c.loses,
			Rebuilds: p.rebuilds(c, p.now.cat, p.now.cat),
		})
	}
	var rows int64
	for _, s := range out.Statements {
		for _, r := range s.Rebuilds {
			rows += r.Rows
		}
		out.Blocks = 1 + rows/int64(p.snapshot.Params().BackfillRows)
	}
	for _, party := range p.parties {
		a := api.Approval{Party: party}
		if j, _ := auth.LoadJoint(p.snapshot.Reader(units.KindAuth), party); j != nil {
			a.Members, a.Needed = j.Members, j.Approvals
		}
		out.Approvals = append(out.Approvals, a)
	}
	for _, s := range p.snapshot.Catalog.Successors() {
		if o := p.initial.byID(s.Of); o != nil {
			out.Unsettled = append(out.Unsettled, o.name)
		}
	}
	return out
}

// rowsOf estimates the rows of a relation. For a new view, it takes those of its inputs.
func (p *planner) rowsOf(cat *catalog.Catalog, id uint32) (n int64) {
	if r := p.snapshot.Catalog.ByID(id); r != nil && !r.Static() {
		return int64(p.snapshot.Env().Statistics.Rows(id))
	}
	if r := cat.ByID(id); r != nil {
		for _, in := range r.Inputs {
			n += p.rowsOf(cat, in)
		}
	}
	return n
}

// rebuilds returns what a change computes or checks, given the catalogs before and after it.
func (p *planner) rebuilds(c change, before, after *catalog.Catalog) (out []api.Rebuild) {
	if have := p.current.byKey[c.object.key()]; c.scans && have != nil {
		out = append(out, api.Rebuild{Name: have.name, Rows: p.rowsOf(after, have.id)})
	}
	for _, id := range after.Changed(before) {
		was, now := before.Upcoming(id).Relation, after.Upcoming(id).Relation
		if now == nil || now.Kind != catalog.View || was != nil && was.Storage == now.Storage {
			continue
		}
		r, inputs := api.Rebuild{Name: relationName(after, now)}, now.Inputs
		if s := after.ByID(catalog.SuccessorOf(id)); s != nil && s.Inherits() != nil {
			inputs = []uint32{id} // it is computed from the old view
		}
		for _, in := range inputs {
			r.Rows += p.rowsOf(after, in)
		}
		out = append(out, r)
	}
	for _, x := range after.Indexes(0) {
		if before.IndexByID(x.ID) == nil && before.ByID(x.Of) != nil && !c.scans {
			out = append(out, api.Rebuild{
				Name: qualify(after.SchemaName(x.Named().Schema), x.Name), Rows: p.rowsOf(after, x.Of),
			})
		}
	}
	return out
}

// withLosses notes the losses of a change that depend on the rows, or on the plan's first state.
func (p *planner) withLosses(c change) change {
	o, was := c.object, p.initial.byKey[c.object.key()]
	if have := p.current.byKey[o.key()]; have != nil && p.initial.byID(have.id) != nil {
		was = p.initial.byID(have.id) // it may have been renamed
	}
	incomplete := func(id uint32) bool { return hasLostRows(p.snapshot, id) }
	var loses string
	switch {
	case o.kind == "sequence" && c.sql == removal(o).sql &&
		slices.ContainsFunc(p.done, func(s step) bool { return s.carries == o.id }):
		c.loses = ""
	case c.loses == "" && c.sql == removal(o).sql && o.relation != nil &&
		slices.ContainsFunc(o.relation.Inputs, incomplete):
		loses = "what " + o.name + " has computed from expired or erased rows"
	case was == nil:
	case c.numbers != "" && p.rowsOf(p.snapshot.Catalog, was.id) > 0:
		loses = "the numbering of " + o.name + "." + quote(c.numbers) +
			", whose new sequence can repeat its values until you call setval"
	case o.isView() && c.defines && hidesMore(was, o):
		loses = losesPrivacy(o)
	}
	all := []string{c.loses, loses}
	if o.isView() && c.sql == removal(o).sql && p.desired.byKey[o.key()] != nil &&
		o.relation.Options.Get(catalog.OptionCutover) != "" {
		all = append(all, losesFormulas(o))
	}
	c.loses = strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), ", and ")
	return c
}

// hidesMore reports whether a view has a means of hiding rows that its new definition lacks.
func hidesMore(was, now *object) bool {
	return was.isView() && slices.ContainsFunc(was.parts, func(p part) bool {
		hides := p.class == classOption && p.name == catalog.OptionInvoker ||
			p.loses == losesPrivacy(was)
		other := now.part(p.class, p.name)
		return hides && (other == nil || other.body != p.body)
	})
}

func hasLostRows(s *app.Snapshot, id uint32) bool {
	if s.Catalog.ByID(id) == nil {
		return false
	}
	of := s.Catalog.Source(id)
	status, _ := s.Status(of.ID)
	return of.Kind == catalog.Stream && len(status.CompleteFrom) > 0 ||
		of.ID != id && (of.Options.Get(catalog.OptionGap) == catalog.GapPruned || of.ErasedHeight() > 0)
}

// affected lists the views above the relations whose meaning changes, and the feeds and links of
// those relations.
func (p *planner) affected() (out []api.Affected) {
	before, after := p.snapshot.Catalog, p.trial.Catalog()
	stops, listed := map[string]string{}, map[uint32]bool{}
	for _, s := range p.done {
		if s.stops != "" {
			stops[s.object.name] = s.stops
		}
	}
	for _, c := range p.deferred {
		if c.stops != "" {
			stops[c.object.name] = c.stops
		}
	}
	var above []*catalog.Relation
	for _, o := range p.initial.objects {
		was, now := before.Upcoming(o.id), after.Upcoming(o.id)
		if o.relation == nil || o.relation.Static() && !o.isView() {
			continue
		}
		reason := stops[o.name]
		if now.Exists() && reason == "" {
			reason = stops[nameOf(after, now)]
		}
		if reason == "" && was.MeaningToReaders() == now.MeaningToReaders() {
			continue
		}
		a := api.Affected{Kind: "feed", Name: o.name, Owner: o.owner, Effect: "they continue"}
		if reason != "" {
			a.Effect, a.Stops = "they stop, because "+reason, true
		}
		if out = append(out, a); o.relation.Linked() {
			a.Kind, a.Effect, a.Stops = "link", "it continues to import", !now.Exists()
			if a.Stops {
				a.Effect = "it ends"
			}
			out = append(out, a)
		}
		if listed[o.id] = true; o.isView() {
			above = append(above, before.Users(o.id)...)
		}
	}
	for _, r := range above {
		if !listed[r.ID] && after.ByID(r.ID) != nil {
			listed[r.ID] = true
			out = append(out, api.Affected{
				Kind: "view", Name: relationName(before, r), Owner: r.Owner,
				Effect: "its rows follow those of its inputs",
			})
		}
	}
	return out
}
