package routine

import (
	"cmp"
	"slices"

	"weir/app/ddl"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/plan"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// MaxDepth limits the nesting of calls and triggers; exceeding it is SQLSTATE 54001.
const MaxDepth = 256

// executor runs the routines of one statement of a transaction. It implements writeset.Routines.
type executor struct {
	charges int // calls of host.Charge
	s       *writeset.State
	defs    *ddl.Runner
	// writable is false for a query that was found not to write, and may be running on one node only.
	writable bool
	context                   // of the routine that is running, or else of the statement
	cache    map[any]any      // see cache.go
	cached   *catalog.Catalog // the catalog for which cache holds
	reads    map[uint32]int   // see Reads
	steps    int              // instructions that do not yet add up to a unit of work
	// policyResults has the results that callForPolicy keeps.
	policyResults map[policyCall][]value.Datum
	// failed is set by an error that no handler may catch.
	failed bool
}

// context is what a routine passes on to those that it calls.
type context struct {
	path     []string
	settings value.Settings
	// fixed is set inside a definer or a trigger, unless a SET clause has chosen the path. Each
	// routine then uses its own path.
	fixed bool
	// private is set inside a definer or a trigger, where temporary relations hide nothing.
	private         bool
	depth, triggers int
	// author is the owner of the innermost routine, or else the role of the client's statement.
	author string
	// stored is set inside any code but the DO blocks of the client's statement.
	stored bool
	// statement describes the innermost statement or expression that is running.
	statement []*sql.Info
}

// Attach lets s run the routines and triggers of a statement, until detach is called. defs runs
// their DDL.
func Attach(s *writeset.State, defs *ddl.Runner, stmt sql.Statement) (detach func()) {
	if !s.X.Rules.Supports(feature.Routines) || s.Budget == nil {
		return func() {}
	}
	info := stmt.Common()
	x := &executor{s: s, defs: defs, context: context{
		path: info.Path, settings: info.Settings, author: s.Member.Role, statement: []*sql.Info{info},
	}}
	switch stmt.(type) {
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge, *sql.Truncate:
		x.writable = true
	default:
		x.writable = info.Sets
	}
	end := x.attach(usesRelations(stmt))
	return func() {
		end()
		s.EndStatement()
	}
}

// usesRelations reports whether a statement holds plans or writers over the present definitions
// while its routines run.
func usesRelations(stmt sql.Statement) bool {
	q, ok := stmt.(*sql.Select)
	return !ok || len(q.Parts) > 0 || q.CallsRoutines && len(plan.Inputs(q.Plan)) > 0
}

// attach makes x run the routines of the write set. active counts a statement in State.Active.
func (x *executor) attach(active bool) (detach func()) {
	s := x.s
	routines, count := s.Routines, s.Active
	if s.Routines = x; active {
		s.Active++
	}
	return func() { s.Routines, s.Active = routines, count }
}

// Reads implements writeset.Routines.
func (x *executor) Reads(relation uint32) int { return x.reads[relation] }

// Running implements writeset.Routines.
func (x *executor) Running() bool { return x.depth > 0 }

// Call implements writeset.Routines.
func (x *executor) Call(id uint32, args []value.Datum, types []value.Type, result value.Type) (
	[]value.Datum, *value.Error,
) {
	var c *compiled
	var err *value.Error
	switch id {
	case catalog.TriggerDepthRoutine:
		return []value.Datum{value.NewInt4(int32(x.triggers))}, nil
	case catalog.KeyRoutine:
		if key := x.s.CurrentKey(args[0].Bool()); key != "" {
			return []value.Datum{value.NewText(key)}, nil
		}
		return nil, nil
	case sql.NotifyRoutine, sql.AdvisoryLockRoutine, sql.LockTableRoutine:
		return x.callBuiltin(id, args)
	case sql.IdentifierRoutine:
		return x.single(x.identifier(args[0].S, args[1], args[2].Bool(), result.Kind == value.Int8))
	case sql.SetConfigRoutine:
		return x.single(x.setConfig(args[0], args[1], args[2].Bool()))
	case sql.CurrentSettingRoutine:
		return x.single(x.currentSetting(args[0].S, args[1].Bool()))
	case sql.CatalogRoutine:
		rows, rej := x.listCatalog(args[0].S)
		return rows, x.fail(rej)
	case catalog.PolicyRoutine:
		return x.callForPolicy(args, types, result)
	case catalog.DoRoutine:
		c, err = x.compileDo(args[0].S)
	default:
		c, err = x.compile(id)
	}
	if err != nil {
		return nil, err
	}
	set := c.f.Kind() == catalog.SetFunction
	if c.f.Strict && slices.ContainsFunc(args, value.Datum.IsNull) {
		if set {
			return nil, nil
		}
		return []value.Datum{value.NullDatum}, nil
	}
	f := bytecode.NewFrame(c.Program)
	for i, p := range c.r.Parameters {
		f.Types[i] = bytecode.Type{Type: p.Type, Of: p.Of}
		if r := x.s.Catalog().ByID(p.Of); r != nil && p.Type.Kind == value.Record && !p.Mode.Input() {
			f.Types[i].Type, _ = r.RowType() // its columns may have changed
		}
	}
	for i, k := range c.r.Passed(c.f) {
		f.Values[k], f.Types[k].Type = args[i], types[i]
	}
	f.Types[c.Result] = bytecode.Type{Type: result, Of: c.r.ResultOf}
	if err := x.run(&host{executor: x, compiled: c}, f); err != nil || set {
		return f.Emitted, err
	}
	if c.r.Returns == catalog.ReturnsVoid && c.r.Language == catalog.PLpgSQL { // NULL in SQL
		return []value.Datum{value.NewText("")}, nil
	}
	return f.Values[c.Result : c.Result+1], nil
}

// single returns the result of a built-in routine.
func (x *executor) single(d value.Datum, rej *tx.Reject) ([]value.Datum, *value.Error) {
	return []value.Datum{d}, x.fail(rej)
}

// run executes a routine with its own rights, search path and settings.
func (x *executor) run(h *host, f *bytecode.Frame) *value.Error {
	s, r := x.s, h.r
	if x.depth >= MaxDepth {
		return value.Errorf(value.StateTooDeep,
			"calls and triggers exceed the fixed limit of %d levels of nesting", MaxDepth)
	}
	passed, rej := x.findArguments(r, f)
	if rej != nil {
		return x.fail(rej)
	}
	caller, outer, settings := x.context, s.Rights(), s.MarkSettings()
	defer func() { x.context = caller }()
	if h.f.ID != 0 {
		x.author, x.stored = h.f.Owner, true
	}
	var table *catalog.Relation
	chooser := x.author // the owner of a table chooses its triggers
	if x.depth++; h.firing != nil {
		x.triggers, table, chooser = x.triggers+1, h.firing.Table, h.firing.Table.Owner
		if h.firing.InAction {
			x.triggers++
		}
	}
	if h.f.ID == 0 {
		s.EnterBlock()
	} else if rej := s.EnterRoutine(h.f, r.Definer, table); rej != nil {
		return rej.ScalarError()
	}
	x.separate(outer)
	if r.Definer || h.firing != nil {
		x.fixed, x.private = true, true
	}
	if h.setPath != nil {
		x.path, x.fixed = h.setPath, false
	} else if (x.fixed || r.Atomic) && h.ownPath != nil { // a DO block has none
		x.path = h.ownPath
	}
	if rej := cmp.Or(x.applyClauses(r.Settings), x.nameArguments(passed, f)); rej != nil {
		return s.Leave(outer, r.Definer, x.fail(rej))
	}
	if r.Volatility != "volatile" {
		h.snapshot = s.Snapshot()
	}
	h.bound = make([]*bound, len(h.Fragments))
	var priced bytecode.Host = h
	if s.HasPrograms() {
		priced = quickHost{h}
	}
	if err := s.Leave(outer, r.Definer, bytecode.Run(h.Program, f, priced)); err != nil {
		return err
	}
	return x.fail(x.returnSettings(settings, r.Settings, &caller, x.author, chooser))
}

// separate keeps the caller from choosing what the names in another party's code mean, and the time
// zone and formats of a collective's code. outer has the rights from before the code was entered.
func (x *executor) separate(outer writeset.Rights) {
	now := x.s.Rights()
	if now.Confined() || now.Collective() != "" {
		x.fixed, x.private = true, true
	}
	if role := now.Collective(); role != "" && role != outer.Collective() {
		x.settings = value.Settings{}
	}
}

// fail converts the rejection of a nested statement to the error that a routine sees.
func (x *executor) fail(rej *tx.Reject) *value.Error {
	if rej == nil {
		return nil
	}
	x.failed = x.failed || rej.Private
	return rej.ScalarError()
}
