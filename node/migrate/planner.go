package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/app"
	"weir/app/auth"
	"weir/app/execute"
	"weir/app/members"
	"weir/app/tx"
	"weir/client/api"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// goal is what a plan starts from, and has to reach.
type goal struct {
	snapshot         *app.Snapshot
	schemas          []string
	folder           *folder
	initial, desired *model
	stated, recorded []rename
}

// planner finds the statements of one transaction.
type planner struct {
	*goal
	block *execute.Block
	trial *execute.Trial
	role  string
	joint bool // the transaction is a script of role
	scope scope
	// script is a role whose script could run a statement that has been rejected, or "".
	script string

	now      *definitions // after the statements so far
	current  *model
	done     []step
	deferred []change
	// untried is set if done has one statement that is too large for a block. A session runs it in
	// several.
	untried bool
	parties []string
}

// scope selects the schemas whose changes a transaction makes. It defers the others.
type scope uint8

const (
	allSchemas scope = iota
	ownSchemas
	jointSchemas
)

// step is a change that the trial has accepted.
type step struct {
	change
	rebuilds []api.Rebuild
}

// failure is a change that the trial has rejected.
type failure struct {
	change
	rej *tx.Reject
}

// needsScript is the error of a plan that only a script of some role can run.
type needsScript struct{ role string }

func (e needsScript) Error() string { return "the plan needs a script of " + e.role }

// freeProposedNames lets the trial create the joint roles that open proposals would, so that a plan
// can be made again while its own proposal waits.
func (p *planner) freeProposedNames() {
	state := p.block.Members()
	for _, script := range members.Read(p.snapshot, &members.Scripts) {
		if key := kindRole + " " + quote(script[1].S); p.initial.byKey[key] == nil &&
			p.desired.byKey[key] != nil {
			state.Auth.Delete(auth.SubjectKey(script[0].I))
		}
	}
}

// plan plans one transaction. A script creates all objects as its joint role, so the schemas of an
// organisation and of a joint role may have to take turns.
func (g *goal) plan(ctx context.Context, fork *app.Fork, mayScan func(id uint32) bool) (
	*planner, error,
) {
	p, err := g.planIn(ctx, allSchemas, fork, mayScan)
	if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != "42501" || len(g.schemas) < 2 {
		return p, err
	}
	for _, part := range []scope{ownSchemas, jointSchemas} {
		if p, failed := g.planIn(ctx, part, fork, mayScan); failed == nil && len(p.done) > 0 {
			return p, nil
		} else if failed == nil {
			p.block.Abort()
		}
	}
	return nil, err
}

// planIn plans for the folder's role, or else a script, which can have several parties' rights.
func (g *goal) planIn(
	ctx context.Context, in scope, fork *app.Fork, mayScan func(id uint32) bool,
) (*planner, error) {
	p := &planner{goal: g, block: fork.Begin(), role: g.folder.role, scope: in}
	var rej *tx.Reject
	if p.trial, rej = p.block.Trial(p.role, mayScan); rej != nil {
		p.block.Abort()
		return nil, rej
	}
	p.freeProposedNames()
	var err error = needsScript{p.role}
	if !p.hasScripts() || !p.trial.Joint().Collective(p.role) {
		err = p.converge(ctx)
	}
	if needs, ok := errors.AsType[needsScript](err); ok {
		p.block.Abort()
		p = &planner{goal: g, block: fork.Begin(), role: needs.role, joint: true, scope: in}
		sc := members.Script{Role: p.role}
		key := kindRole + " " + quote(p.role)
		if g.initial.byKey[key] == nil && g.desired.byKey[key] != nil {
			sc.Text = g.desired.byKey[key].create
		}
		if p.trial, _, rej = p.block.ScriptTrial(sc, mayScan); rej != nil {
			err = rej
		} else {
			p.freeProposedNames()
			err = p.converge(ctx)
		}
	}
	if err != nil {
		p.block.Abort()
		return nil, err
	}
	return p, nil
}

// pending compares the trial's definitions with the folder. Renames come first, and one at a time.
func (p *planner) pending() ([]change, error) {
	p.now = readDefinitions(p.trial.Catalog(), p.trial.Unit)
	p.current = p.now.model(p.schemas)
	if c := nextRename(p.stated, p.recorded, p.current, p.desired); c != nil {
		return []change{*c}, nil
	}
	d := &differ{
		now: p.now, current: p.current, folder: p.folder, desired: p.desired,
		party: p.trial.Joint().Party,
	}
	return d.diff()
}

// converge tries changes until none is left, or the rest must wait for another transaction.
func (p *planner) converge(ctx context.Context) error {
	for {
		changes, err := p.pending()
		if err != nil {
			return err
		}
		done := len(p.done)
		within := slices.DeleteFunc(slices.Clone(changes), p.outOfScope)
		failures, err := p.tryAll(ctx, within)
		switch {
		case err != nil:
			return err
		case len(p.done) > done:
		case len(changes) == 0 || p.postpone(changes, failures) ||
			len(within) < len(changes) && p.awaitOthers(changes, failures):
			var rej *tx.Reject
			if p.parties, rej = p.trial.End(); rej == nil {
				return nil
			}
			if p.deferred = nil; !p.dropReader(rej) && p.script == "" {
				return rej
			}
		case !p.makeWay(failures) && p.script == "":
			return p.stuck(failures)
		}
		if p.script != "" { // to drop what is in the way
			return needsScript{p.script}
		}
	}
}

func (p *planner) outOfScope(c change) bool {
	joint := p.desired.byKey[kindRole+" "+quote(c.object.schema)] != nil ||
		c.object.schemaOwner != "" && p.trial.Joint().Collective(c.object.schemaOwner)
	return p.scope == ownSchemas && joint || p.scope == jointSchemas && !joint
}

// awaitOthers defers the remaining changes, if those that have failed may only lack the objects or
// the grants of the other schemas.
func (p *planner) awaitOthers(changes []change, failures []failure) bool {
	for _, f := range failures {
		if f.rej.SQLState != "42501" && !slices.Contains(missingObject, f.rej.SQLState) {
			return false
		}
	}
	for _, c := range changes {
		p.deferred = append(p.deferred, p.withLosses(c))
	}
	return true
}

// dropReader drops the view that keeps a replaced one from changing its columns or its key, which
// is checked only at the end of a transaction. It reports whether it has.
func (p *planner) dropReader(rej *tx.Reject) bool {
	done := len(p.done)
	_, reader, _ := strings.Cut(rej.Message, " because ")
	for _, o := range p.current.objects {
		if rej.SQLState == "2BP01" && o.isView() &&
			strings.Contains(reader, txt.Quote(o.schema+"."+o.bare)) {
			for _, view := range p.obstacles(o, change{}) {
				_ = p.try(removal(view)) // otherwise the rejection is reported
			}
		}
	}
	return len(p.done) > done
}

// maxRepeats is how often a plan can have the same statement, as when it drops a view again.
const maxRepeats = 2

// tryAll tries each change, unless its table or an object that it reads has had a failure.
func (p *planner) tryAll(ctx context.Context, changes []change) (failures []failure, _ error) {
	waits := map[string]bool{}
	for _, c := range changes {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		key := c.object.key()
		if !c.removes && (waits[key] && c.object.kind == "table" ||
			slices.ContainsFunc(c.object.reads, func(in string) bool { return waits[in] })) {
			waits[key] = waits[key] || !c.detail
			continue
		}
		if !p.joint && c.object.kind == kindRole {
			return nil, needsScript{c.object.bare}
		}
		rej := p.try(c)
		if rej != nil && c.retry != nil && c.retry(rej) != nil {
			c = *c.retry(rej)
			rej = p.try(c)
		}
		if rej == nil {
			continue
		}
		if p.script != "" {
			return nil, needsScript{p.script}
		}
		if c.carries != 0 {
			return nil, p.stuck([]failure{{c, rej}})
		}
		failures = append(failures, failure{c, rej})
		waits[key] = waits[key] || !c.removes && !c.detail
	}
	return failures, nil
}

func (g *goal) hasScripts() bool { return g.snapshot.Catalog.Lookup(members.Scripts.Name) != nil }

// scriptFor returns the role whose script could have the rights that a statement lacks, or "".
func (p *planner) scriptFor(c change, rej *tx.Reject) string {
	if p.joint || !p.hasScripts() {
		return ""
	}
	if rej.Needs == "" { // outside a script, a schema does not name its owner
		owner := c.object.schemaOwner
		if rej.SQLState == "42501" && owner != "" && p.trial.Joint().Collective(owner) {
			return owner
		}
		return ""
	}
	if p.trial.Joint().Collective(rej.Needs) {
		return rej.Needs
	}
	if len(p.desired.objects) > 0 && p.desired.objects[0].kind == kindRole {
		return p.desired.objects[0].bare
	}
	return ""
}

func (p *planner) try(c change) *tx.Reject {
	repeats := 0
	for _, s := range p.done {
		if s.sql == c.sql {
			repeats++
		}
	}
	if repeats == maxRepeats {
		return tx.RejectSQL("0A000", "the statement succeeds, but leaves a difference to the folder")
	}
	if !c.removes && c.object.kind != kindMaterializedView && p.readsReshaped(c.object) {
		// It would be bound to the old columns.
		return tx.RejectSQL("55000", "a view that it reads has yet to get its new columns")
	}
	raws, err := sql.Parse(c.sql)
	if err != nil {
		return tx.RejectSQL("42601", err.Error())
	}
	before := p.trial.Catalog()
	if rej := p.trial.Try(&raws[0]); rej != nil {
		p.script = cmp.Or(p.script, p.scriptFor(c, rej))
		return rej
	}
	p.done = append(p.done, step{p.withLosses(c), p.rebuilds(c, before, p.trial.Catalog())})
	return nil
}

// postpone defers the remaining changes, if one has failed for a reason that the end of the
// transaction removes.
func (p *planner) postpone(changes []change, failures []failure) bool {
	for _, f := range failures {
		large := f.rej.SQLState == "54000" || f.rej.SQLState == "25001"
		switch {
		case large && len(p.done) == 0 && !p.joint:
			p.untried = true
			p.done = []step{{f.change, p.rebuilds(f.change, p.now.cat, p.now.cat)}}
		case len(p.done) > 0 && (large || f.object.kind == kindRole), p.awaitsSwitch(f):
		default:
			continue
		}
		for _, c := range changes {
			if !p.untried || c.object != f.object || !strings.HasPrefix(f.sql, c.sql) {
				p.deferred = append(p.deferred, p.withLosses(c))
			}
		}
		return true
	}
	return false
}

// readsReshaped reports whether an object reads a view that is about to get other columns or
// another key.
func (p *planner) readsReshaped(o *object) bool {
	cat := p.trial.Catalog()
	return slices.ContainsFunc(cat.Successors(), func(s *catalog.Relation) bool {
		old := cat.ByID(s.Of)
		return slices.Contains(o.reads, "relation "+relationName(cat, old)) &&
			(s.Reshapes(old) || len(s.Columns) > len(old.Columns))
	})
}

// awaitsSwitch reports whether a change may have failed because a view still has its old query:
// the object itself, one that it reads, or one that uses it.
func (p *planner) awaitsSwitch(f failure) bool {
	have, cat := p.current.byKey[f.object.key()], p.trial.Catalog()
	if !f.removes && f.object.kind != kindMaterializedView && p.readsReshaped(f.object) {
		return true
	}
	if have == nil || !slices.Contains([]string{"55000", "2BP01", "0A000"}, f.rej.SQLState) {
		return false
	}
	return slices.ContainsFunc(cat.Successors(), func(s *catalog.Relation) bool {
		old := cat.ByID(s.Of)
		return old.ID == have.id || old.Options.Calls(have.id) ||
			have.relation != nil && slices.Contains(cat.Users(have.id), old) ||
			namespace(have.kind) == kindType && slices.Contains(cat.TypedBy(have.relation), old)
	})
}

// makeWay takes the last resort for the first failure that has one, and reports whether it has.
func (p *planner) makeWay(failures []failure) bool {
	done := len(p.done)
	for _, f := range failures {
		have := p.current.byKey[f.object.key()]
		if have == nil || !slices.Contains([]string{"2BP01", "0A000", "42P16", "42P13"}, f.rej.SQLState) {
			continue
		}
		if f.setsAside && p.try(setAside(p.current, have)) != nil && p.freeName(have) {
			_ = p.try(setAside(p.current, have)) // otherwise the failure is reported
		}
		for _, user := range have.parts { // they come back with the column's new type
			if (user.class == classPolicy || user.class == classTrigger) && f.column != "" &&
				strings.Contains(user.body, "\x00"+f.column+"\x00") {
				_ = p.try(change{sql: user.drop, object: have, removes: true})
			}
		}
		for _, k := range have.parts { // tables that refer to each other
			if k.class == classConstraint && !k.inline && f.sql == removal(have).sql {
				_ = p.try(change{sql: k.drop, object: have, removes: true})
			}
		}
		if f.dropsViews {
			for _, view := range p.obstacles(have, f.change) {
				_ = p.try(removal(view))
			}
		}
		if len(p.done) > done {
			return true
		}
	}
	return false
}

// freeName drops the defaults and constraints of domains, and the triggers, that call a function
// and so keep it from being renamed. It reports whether it has. They come back with its new
// definition.
func (p *planner) freeName(function *object) bool {
	done, call := len(p.done), qualify(function.schema, function.bare)+"("
	for _, o := range p.current.objects {
		for _, user := range o.parts {
			if o.kind == kindDomain && user.drop != "" && strings.Contains(user.body, call) ||
				user.class == classTrigger && strings.Contains(user.body, normalise(call)) {
				_ = p.try(change{sql: user.drop, object: o, removes: true}) // or the failure is reported
			}
		}
	}
	return len(p.done) > done
}

// obstacles returns the views that must be created anew for a change, each before its inputs. It
// returns none if one of them is not the folder's, or has FROM WINDOW or FROM HEIGHT there, which a
// new view would ignore.
func (p *planner) obstacles(o *object, c change) (views []*object) {
	cat, inTheWay := p.now.cat, map[uint32]bool{}
	all, _ := cat.InOrder()
	for _, r := range all {
		reads := catalog.Object{Relation: r}.Reads()
		switch {
		case r.Kind != catalog.View && r.Kind != catalog.PlainView:
			inTheWay[r.ID] = inTheWay[r.Of]
			continue
		case r.ID == o.id:
			inTheWay[r.ID] = !c.removes
		case c.column != "":
			inTheWay[r.ID] = scanned(cat, r)[o.name+"."+quote(c.column)] != ""
		default:
			inTheWay[r.ID] = slices.ContainsFunc(reads, func(id uint32) bool {
				return id == o.id || cat.ByID(id) != nil && cat.ByID(id).Of == o.id
			})
		}
		if inTheWay[r.ID] = inTheWay[r.ID] ||
			slices.ContainsFunc(reads, func(id uint32) bool { return inTheWay[id] }); !inTheWay[r.ID] {
			continue
		}
		view := p.current.byID(r.ID)
		if view == nil {
			return nil
		}
		if want := p.desired.byKey[view.key()]; want != nil && p.folder.from[want.id] != "" {
			return nil
		}
		views = append(views, view)
	}
	slices.Reverse(views)
	return views
}

// stuck returns the failure that has most likely caused the others.
func (p *planner) stuck(failures []failure) error {
	f := failures[max(0, slices.IndexFunc(failures, func(f failure) bool {
		return !f.removes && !slices.Contains(missingObject, f.rej.SQLState)
	}))]
	for _, blocked := range failures { // such as the primary key that another is to replace
		if blocked.removes && slices.Contains([]string{"0A000", "2BP01"}, blocked.rej.SQLState) &&
			blocked.object.key() == f.object.key() {
			f = blocked
			break
		}
	}
	first, _, more := strings.Cut(f.sql, "\n")
	if more {
		first += " ..."
	}
	return &api.Error{
		SQLState: f.rej.SQLState, Hint: strings.TrimSpace(f.rej.Detail + " " + f.rej.Hint),
		Message: fmt.Sprintf("%s: %s", first, f.rej.Message),
	}
}
