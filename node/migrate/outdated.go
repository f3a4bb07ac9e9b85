package migrate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"weir/app"
	"weir/app/auth"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// A definition keeps the plan that its text had under the protocol version of its time. It is
// outdated if a later version binds that text to another plan, or runs the same plan differently.
// That needs no list of corrections, and errs only towards replacing a view whose rows then stay.

// reviewer finds the outdated definitions of a state.
type reviewer struct {
	*Migrator
	model    *model
	rules    protocol.Rules // of the version whose corrections count
	signer   auth.Member
	outdated map[uint32]bool // of each object that has been reviewed
	found    []api.OutdatedObject
}

// Outdated lists the views whose results the corrections up to a protocol version can change, and
// tells which of them a role can replace without loss. version may be ahead of the network's.
func (m *Migrator) Outdated(ctx context.Context, version uint32, role string) (
	*api.Outdated, error,
) {
	m.today = m.Fork.Snapshot()
	current := m.today.Rules().Version()
	if version = cmp.Or(version, current); version < current || version > protocol.Newest {
		return nil, tx.RejectSQL("22023", fmt.Sprintf("the protocol version must be %d to %d", current,
			protocol.Newest))
	}
	role = cmp.Or(role, m.Role)
	info, err := auth.LoadInfo(m.today.Reader(units.KindAuth), role)
	if err != nil {
		return nil, err
	}
	now := readDefinitions(m.today.Catalog, m.today.Reader)
	r := &reviewer{
		Migrator: m, model: now.model(schemaNames(now.cat)),
		rules:    protocol.For(version).In(m.today.Rules().Database()),
		signer:   auth.Member{Role: role, Rights: info.Rights, Org: info.Org},
		outdated: map[uint32]bool{}, found: []api.OutdatedObject{},
	}
	all, _ := now.cat.InOrder()
	for _, view := range all {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		// Plain views record no version. A view that is being replaced still has its old one.
		if view.Kind == catalog.PlainView ||
			view.Kind == catalog.View && m.today.Catalog.ByID(view.ID).DefinedUnder() < version {
			r.review(view.ID)
		}
	}
	r.listRemoved(all)
	out := &api.Outdated{Height: m.today.Height(), Objects: r.found}
	if bug := legacy.FailedRowsOnlyWarn; m.today.Rules().Has(bug) && !r.rules.Has(bug) {
		failedRows := func(id uint32) uint64 { return statusOf(m.today, id).ErrorCount }
		for _, view := range sysunits.KeepsWarning(m.today.Catalog, failedRows) {
			out.Incomplete = append(out.Incomplete, qualify(now.cat.SchemaName(view.Schema), view.Name))
		}
	}
	if bug := legacy.DependentsStopScripts; m.today.Rules().Has(bug) && !r.rules.Has(bug) {
		out.Unlinked = m.unlinkedTables()
	}
	if m.today.Rules().Has(legacy.NewObjectsArePublic) && !r.rules.Has(legacy.NewObjectsArePublic) {
		out.Closed, err = m.closedObjects()
	}
	return out, err
}

// review reports whether a view or a function is outdated, and lists it after what it uses.
func (r *reviewer) review(id uint32) bool {
	if outdated, reviewed := r.outdated[id]; reviewed {
		return outdated
	}
	r.outdated[id] = false
	o, stored := r.model.byID(id), r.today.Catalog.Object(id)
	if o == nil || !storesPlan(stored) {
		return false
	}
	text := replacement(o)
	next, err := r.bind(o, r.rules)
	outdated, obstacle := err != nil || r.differs(o, stored, next), ""
	for _, used := range next.Reads() {
		def := r.today.Catalog.Object(used)
		inlined := def.Function != nil || def.Relation != nil && def.Relation.Kind == catalog.PlainView
		if inlined && r.review(used) {
			if outdated = true; def.Function != nil {
				obstacle = "it calls " + r.model.byID(used).name + ", which must be replaced first"
			}
		}
	}
	if r.outdated[id] = outdated; !outdated {
		return false
	}
	switch {
	case err != nil:
		obstacle = fmt.Sprintf("version %d refuses to define it again: %v", r.rules.Version(), err)
	case stored.Function != nil:
		text, obstacle = r.functionReplacement(o, text), "replacing a function changes all that calls it"
	default:
		obstacle = cmp.Or(r.loss(stored.Relation, next.Relation), obstacle, r.redefined(o, next),
			r.refusal(o, text))
	}
	r.found = append(r.found, api.OutdatedObject{
		Name: o.name, Kind: o.kind, Owner: o.owner, SQL: text, Obstacle: obstacle,
	})
	return true
}

// storesPlan reports whether an object was bound when it was defined. Other functions are bound at
// each call, or are WebAssembly.
func storesPlan(o catalog.Object) bool {
	if f := o.Function; f != nil {
		return f.Kind() != catalog.TableFunction && !f.IsRoutine() && f.Module() == nil && !f.IsModel()
	}
	return o.Relation.Kind == catalog.View || o.Relation.Kind == catalog.PlainView
}

// replacement returns the statement that replaces a view or a function by its own text.
func replacement(o *object) string {
	if o.isView() {
		return defineView(o, "CREATE OR REPLACE", nil, "")
	}
	return o.part(classDefinition, "").alter
}

// bind returns the definition that the text of a view or a function has under some rules. Only a
// materialized view is bound as a replacement, because that keeps some of its properties. The
// others are bound as new objects, so that their users cannot make them fail.
func (r *reviewer) bind(o *object, rules protocol.Rules) (catalog.Object, error) {
	cat, text := r.today.Catalog.Next(), replacement(o)
	if o.relation == nil {
		cat, text = cat.Clone(), o.create
		cat.DropFunction(o.id)
	} else if o.kind != kindMaterializedView {
		copied := *o
		copied.name = qualify(o.schema, "outdated view")
		text = defineView(&copied, "CREATE", nil, "")
	}
	raws, err := sql.Parse(text)
	if err != nil {
		return catalog.Object{}, err
	}
	st, err := sql.Bind(raws[0], cat, sql.Options{Rules: rules, Role: o.owner})
	switch st := st.(type) {
	case *sql.CreateView:
		return catalog.Object{Relation: st.Relation}, err
	case *sql.CreatePlainView: // the order of its rows is resolved, or refused, only when it is read
		if raws, err = sql.Parse("TABLE " + o.name); err == nil {
			_, err = sql.Bind(raws[0], r.today.Catalog, sql.Options{Rules: rules, Role: o.owner})
		}
		return catalog.Object{Relation: st.Relation}, err
	case *sql.CreateFunction:
		return catalog.Object{Function: st.Function}, err
	}
	return catalog.Object{}, err
}

// differs reports whether a stored definition can have other results than next.
func (r *reviewer) differs(o *object, stored, next catalog.Object) bool {
	if stored.Function != nil {
		return !bytes.Equal(stored.Function.Body, next.Function.Body)
	}
	view := stored.Relation
	switch {
	case view.Kind == catalog.View && runsDifferently(r.today, view):
		return true
	case r.samePlan(view, next.Relation):
		return false
	case view.Kind == catalog.PlainView:
		return true
	}
	// The stored plan also differs if it has inherited operators, or if an input has changed since.
	then := r.asDefined(o)
	return then == nil || !r.samePlan(then, next.Relation)
}

// asDefined returns the definition that the text of a view has today under the version of the view,
// or nil if that refuses it.
func (r *reviewer) asDefined(o *object) *catalog.Relation {
	version := r.today.Catalog.ByID(o.id).DefinedUnder()
	then, err := r.bind(o, protocol.For(version).In(r.rules.Database()))
	if err != nil {
		return nil
	}
	return then.Relation
}

// samePlan compares the plans of two views, whatever their codecs and the schema versions of their
// inputs.
func (r *reviewer) samePlan(a, b *catalog.Relation) bool {
	cat := r.today.Catalog.Next()
	encode := func(view *catalog.Relation) []byte {
		p, err := plan.Decode(view.Plan)
		if err != nil { // versions 1 and 2 accepted invalid text
			return view.Plan
		}
		return plan.EncodeAs(plan.NewestCodec, plan.Transform(p, func(n plan.Node) plan.Node {
			if scan, ok := n.(*plan.Scan); ok && cat.ByID(scan.Relation) != nil {
				return sql.CurrentScan(scan, cat.ByID(scan.Relation))
			}
			return n
		}))
	}
	return bytes.Equal(encode(a), encode(b))
}

// runsDifferently reports whether a materialized view can meet a correction that operators apply by
// its age. Before version 3, they normalise equal values, and count a row with a long key or value
// as failed.
func runsDifferently(s *app.Snapshot, view *catalog.Relation) (found bool) {
	if status, _ := s.Status(view.ID); !view.LongKeys() && status.ErrorCount > 0 {
		return true
	}
	p, err := plan.Decode(view.Plan)
	if err != nil || view.ExactValues() {
		return err != nil
	}
	plan.Walk(p, func(n plan.Node) {
		found = found ||
			slices.ContainsFunc(n.Schema(), func(f plan.Field) bool { return f.Type.Variable() })
	})
	return found
}
