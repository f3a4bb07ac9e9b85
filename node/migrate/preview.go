package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"weir/app"
	"weir/app/auth"
	"weir/app/execute"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// The default and the maximum number of example rows of each relation in a preview.
const (
	DefaultPreviewRows = 20
	MaxPreviewRows     = 10_000
)

// previewer is the state of one preview.
type previewer struct {
	*Migrator
	limit int
	// written has the relations that the transactions have changed directly.
	written map[uint32]bool
	out     *api.Preview
}

// Preview makes a change on the fork, and returns how the result differs from the real state.
func (m *Migrator) Preview(ctx context.Context, r *api.PreviewRequest) (*api.Preview, error) {
	m.today = m.Fork.Snapshot()
	p := &previewer{
		m, cmp.Or(r.Limit, DefaultPreviewRows), map[uint32]bool{}, &api.Preview{Height: m.today.Height()},
	}
	switch {
	case p.limit < 0 || p.limit > MaxPreviewRows:
		return nil, tx.RejectSQL("22023", fmt.Sprintf("a preview shows at most %d rows of each relation",
			MaxPreviewRows))
	case r.Proposal != 0 && r.SQL == "" && r.Files == nil:
		return p.previewProposal(ctx, r)
	case r.SQL != "" && r.Proposal == 0 && r.Files == nil:
		return p.previewSQL(ctx, cmp.Or(r.Role, p.Role), r.SQL)
	case r.Files != nil && r.Proposal == 0 && r.SQL == "":
		return p.result(ctx, p.apply(ctx, &r.Application))
	}
	return nil, tx.RejectSQL("22023", "a preview needs exactly one of proposal, sql and files")
}

// result compares the fork with the real state, unless making the change has failed with err.
func (p *previewer) result(ctx context.Context, err error) (*api.Preview, error) {
	if err != nil {
		return nil, err
	}
	fork := p.Fork.Snapshot()
	p.describe(p.out, readDefinitions(fork.Catalog, fork.Reader), fork.Reader)
	p.out.Effects = append(p.out.Effects, p.committedEffects()...)
	p.out.Relations, err = p.relations(ctx)
	return p.out, err
}

// commit applies a trial, unless that would compute a new view or index from hidden rows.
func (p *previewer) commit(ctx context.Context, b *execute.Block, t *execute.Trial) error {
	before, after := p.Fork.Snapshot().Catalog, t.Catalog()
	var scanned []uint32
	for _, id := range after.Changed(before) {
		o := after.Upcoming(id)
		if r := o.Relation; r != nil && !o.Data() && r.Sequence == nil &&
			o.MeaningToReaders() != before.Upcoming(id).MeaningToReaders() {
			scanned = append(scanned, o.Reads()...)
		}
	}
	for _, x := range after.Indexes(0) {
		if before.IndexByID(x.ID) == nil {
			scanned = append(scanned, x.Of)
		}
	}
	for _, id := range scanned {
		if hidden := hiddenBelow(after, id, false, p.readable); hidden != 0 {
			return execute.RejectHidden(after, hidden)
		}
	}
	maps.Copy(p.written, t.Changed())
	p.noteTrial(p.out, t)
	t.Apply()
	return p.settle(ctx, b)
}

// readsScripts reports whether the caller is an organisation or an approver.
func (p *previewer) readsScripts() bool {
	def := p.today.Catalog.Lookup(members.Scripts.Name)
	return def == nil || p.readable(def.ID)
}

func (p *previewer) previewProposal(ctx context.Context, r *api.PreviewRequest) (
	*api.Preview, error,
) {
	if !p.readsScripts() { // the result shows what the script defines and writes
		return nil, tx.RejectSQL("42501", "permission denied: only organisations and roles "+
			"with may_approve can preview a proposal")
	}
	b := p.Fork.Begin()
	s := b.Members()
	sc, uses, lapsed := s.Script(r.Proposal), s.Joint().Load(r.Proposal), s.CheckNotLapsed(r.Proposal)
	_, open := auth.LoadProposals(s.Auth)
	// The state of a proposal can lag behind its lapse. Without UsesOnly, the trial checks that.
	if r.UsesOnly && lapsed == nil && slices.Contains(open, r.Proposal) {
		unwritten := func(uint32) bool { return false }
		lapsed = joint.Lapsed(r.Proposal, s.Joint().Outdated(p.today.Catalog, r.Proposal, unwritten))
	}
	switch b.Abort(); {
	case lapsed != nil:
		return nil, lapsed
	case sc == nil || !slices.Contains(open, r.Proposal):
		return nil, tx.RejectSQL("55000", fmt.Sprintf("proposal %d is not a script that has yet to run",
			r.Proposal))
	case r.UsesOnly:
		p.out.Uses = usedObjects(p.today.Catalog, uses)
		return p.out, nil
	}
	return p.previewScript(ctx, sc)
}

func (p *previewer) previewSQL(ctx context.Context, role, text string) (*api.Preview, error) {
	if info, err := auth.LoadInfo(p.today.Reader(units.KindAuth), role); err != nil || info.Joint() {
		return p.previewScript(ctx, &members.Script{Role: role, Text: text})
	}
	rules := protocol.Rules{}.In(p.today.Rules().Database())
	list, err := sql.ParseAs(text, sql.Options{Rules: rules})
	if err != nil {
		return nil, statement.Refused(err)
	} else if len(list) == 0 {
		return nil, tx.RejectSQL("42601", "the script has no statement")
	}
	b := p.Fork.Begin()
	t, rej := b.Trial(role, p.mayScan)
	if rej != nil {
		return nil, rej
	}
	return p.result(ctx, p.runAndCommit(ctx, b, t, list))
}

// previewScript previews the script of a collective: exactly as far as the caller may know the
// outcome, and otherwise for its own rows.
func (p *previewer) previewScript(ctx context.Context, sc *members.Script) (*api.Preview, error) {
	var partial *api.Preview
	var partialErr error
	if p.readsScripts() && slices.ContainsFunc(p.today.Catalog.All(), func(r *catalog.Relation) bool {
		return !r.System() && !p.readable(r.ID)
	}) {
		partial, partialErr = p.previewOwnRows(ctx, sc) // first, since it leaves the fork as it is
	}
	b := p.Fork.Begin()
	t, list, rej := b.ScriptTrial(*sc, p.mayScan)
	if rej != nil {
		return nil, rej
	}
	exact, err := p.result(ctx, p.runAndCommit(ctx, b, t, list))
	if rej := tx.AsReject(err); rej != nil && rej.Hint == execute.HintHidden &&
		(partial != nil || partialErr != nil) {
		return partial, partialErr
	}
	if err == nil && partial != nil {
		fillHidden(exact, partial)
	}
	return exact, err
}

func (p *previewer) runAndCommit(
	ctx context.Context, b *execute.Block, t *execute.Trial, list []sql.Raw,
) error {
	if rej := runAll(t, list); rej != nil {
		return rej
	}
	return p.commit(ctx, b, t)
}

// runAll executes statements, and ends their transaction.
func runAll(t *execute.Trial, list []sql.Raw) *tx.Reject {
	for i := range list {
		if rej := t.Try(&list[i]); rej != nil {
			return rej
		}
	}
	_, rej := t.End()
	return rej
}

// apply does on the fork what weir apply does on the network.
func (p *previewer) apply(ctx context.Context, a *api.Application) error {
	for waited := false; ; {
		plan, err := p.plan(ctx, a)
		switch {
		case err != nil:
			return err
		case plan.untried:
			return tx.RejectSQL("54000", "this statement needs more than one block, and cannot be "+
				"previewed: "+plan.done[0].sql)
		case waited && len(plan.done) == 0:
			return tx.RejectSQL("55000", "this statement waits for a view whose new query is suspended: "+
				plan.deferred[0].sql)
		}
		if err := p.commit(ctx, plan.block, plan.trial); err != nil || len(plan.deferred) == 0 {
			return err
		}
		waited = true
	}
}

// maxIdleBlocks is how many blocks without progress end the wait for a backfill, which can pause
// while its view repays a debt.
const maxIdleBlocks = 1000

// settle commits a block, and then empty ones until all backfills have ended.
func (p *previewer) settle(ctx context.Context, b *execute.Block) error {
	for idle := 0; ; b = p.Fork.Begin() {
		if err := cmp.Or(p.Fork.Commit(b), p.Charge(p.Fork.Bytes())); err != nil {
			return err
		}
		if idle++; b.Summary().FillRows > 0 {
			idle = 0
		}
		s := p.Fork.Snapshot()
		if idle > maxIdleBlocks || !slices.ContainsFunc(s.Catalog.All(), func(r *catalog.Relation) bool {
			return r.Kind == catalog.View && statusOf(s, r.ID).State == catalog.Backfilling
		}) {
			return ctx.Err()
		}
	}
}

// statusOf returns the status of a relation. One that is being replaced is not live yet.
func statusOf(s *app.Snapshot, id uint32) catalog.Status {
	status, _ := s.Status(id)
	if next, replaced := s.Status(catalog.SuccessorOf(id)); replaced {
		if status = next; next.State == catalog.Live {
			status.State = catalog.Backfilling
		}
	}
	return status
}

// definitions returns the definitions that differ, and the ids of their objects.
func (p *previewer) definitions(today, changed *definitions) (
	out []api.DefinitionChange, listed map[uint32]bool,
) {
	describe := func(d *definitions, s *app.Snapshot) *model {
		names := slices.AppendSeq(schemaNames(d.cat), maps.Keys(d.joint)) // a role may lack its schema
		slices.Sort(names[1:])
		return d.model(slices.Compact(names)).withEarlierQueries(d.cat, s)
	}
	before, after := describe(today, p.today), describe(changed, p.Fork.Snapshot())
	listed = map[uint32]bool{}
	list := func(o *object, c api.DefinitionChange) {
		out, listed[o.id] = append(out, c), true
		for _, seq := range slices.Concat(today.cat.Owned(o.id), changed.cat.Owned(o.id)) {
			listed[seq.ID] = true
		}
	}
	paired, sole := map[*object]bool{}, soleOwner(p.today)
	for _, o := range after.objects {
		c := api.DefinitionChange{Name: o.name, Kind: o.kind, After: o.sql(sole)}
		was := before.byKey[o.key()]
		if renamed := before.byID(o.id); o.id != 0 && renamed != nil {
			was = renamed
		}
		if was != nil && !paired[was] {
			c.Before, paired[was] = was.sql(sole), true
		}
		if c.Before != c.After {
			list(o, c)
		}
	}
	for _, o := range before.objects {
		if !paired[o] {
			list(o, api.DefinitionChange{Name: o.name, Kind: o.kind, Before: o.sql(sole)})
		}
	}
	return out, listed
}

// logSize returns the number of batches that a stream has had.
func logSize(s *app.Snapshot, id uint32) uint64 {
	if log := s.Version.Log(units.Log(id)); log != nil {
		return log.Size()
	}
	return 0
}

// compared reports whether a preview compares the rows of a relation whenever a change reaches it.
// A stream can be far too long for that, and is compared only if it gains or retracts rows.
func compared(r *catalog.Relation) bool {
	return !r.System() &&
		(r.Kind == catalog.Table || r.Kind == catalog.View || r.Kind == catalog.PlainView)
}

// writesToStream reports whether the change inserts or retracts rows of r, which may be nil.
func (p *previewer) writesToStream(r *catalog.Relation) bool {
	fork := p.Fork.Snapshot()
	return r != nil && r.Kind == catalog.Stream && (logSize(p.today, r.ID) != logSize(fork, r.ID) ||
		r.Corrected() && p.written[fork.Catalog.CorrectionsOf(r).ID])
}

// relations compares the streams, tables and views that the change can have reached.
func (p *previewer) relations(ctx context.Context) (out []api.RelationDifference, _ error) {
	before, after := p.today.Catalog, p.Fork.Snapshot().Catalog
	reached, hidden, paired := maps.Clone(p.written), map[uint32]bool{}, map[uint32]bool{}
	add := func(was, now *catalog.Relation, hide bool) error {
		if !compared(cmp.Or(now, was)) && !p.writesToStream(now) {
			return nil
		}
		d, err := p.compare(ctx, was, now, hide)
		out = append(out, d)
		return err
	}
	all, _ := after.InOrder()
	for _, r := range all {
		o, was := catalog.Object{Relation: r}, before.ByID(r.ID)
		if id, ok := before.SchemaNamed(after.SchemaName(r.Schema)); was == nil && ok {
			if was = before.Named(catalog.Name{Schema: id, Name: r.Name}); was != nil &&
				after.ByID(was.ID) != nil {
				was = nil // only one that was dropped has been created anew
			}
		}
		if was != nil {
			paired[was.ID] = true
		}
		reached[r.ID] = reached[r.ID] || o.Derived() && reached[r.Of] || !o.Derived() &&
			after.Upcoming(r.ID).MeaningToReaders() != before.Object(r.ID).MeaningToReaders()
		reached[r.ID] = reached[r.ID] || p.writesToStream(r)
		// A view reveals more of its inputs to one who chooses the rows of some of them.
		hidden[r.ID] = !p.readable(r.ID) || was != nil && !p.readable(was.ID) ||
			r.Kind == catalog.PlainView && hiddenBelow(after, r.ID, false, p.readable) != 0
		for _, in := range o.Reads() {
			if r.Kind != catalog.Table && after.ByID(in) != nil {
				reached[r.ID] = reached[r.ID] || reached[in]
				hidden[r.ID] = hidden[r.ID] || !p.readable(in) ||
					hidden[in] && (reached[in] || after.ByID(in).Kind == catalog.PlainView)
			}
		}
		// A change of privileges can suspend a view, or let it catch up.
		revoked := func(s *app.Snapshot) bool {
			return statusOf(s, r.ID).Reason == replicated.ReasonRevoked
		}
		reached[r.ID] = reached[r.ID] || revoked(p.today) != revoked(p.Fork.Snapshot())
		if reached[r.ID] {
			if err := add(was, r, hidden[r.ID]); err != nil {
				return nil, err
			}
		}
	}
	for _, r := range before.All() {
		if !paired[r.ID] {
			if err := add(r, nil, hiddenBelow(before, r.ID, false, p.readable) != 0); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}
