package bind

import (
	"maps"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
)

// noteRoutines sets Info.CallsRoutines and Info.Routines, and Info.Sets for a query whose routines
// may write. It looks at the bound statement, since defaults and views bring calls with them.
func (b *binder) noteRoutines(st statement.Statement) {
	info := &b.info
	if !b.rules.Supports(feature.Routines) || !b.hasVolatile && !b.catalog.HasFunctions() {
		return
	}
	called := map[uint32]bool{}
	st.Common().Parts = info.Parts
	statement.MapExprs(st, func(e expr.Expr) expr.Expr {
		expr.Walk(e, func(e expr.Expr) bool {
			if id := expr.RoutineOf(e); id != 0 {
				called[id] = true
			}
			return true
		})
		return e
	}, func(n plan.Node) plan.Node { return n })
	if info.CallsRoutines = len(called) > 0; info.CallsRoutines {
		b.hasVolatile, info.Recalls = true, true
		if _, query := st.(*statement.Select); query && !info.Sets && b.routine == nil {
			info.Sets = b.reachesWrite(slices.Sorted(maps.Keys(called)), nil)
		}
	}
	info.Routines = info.CallsRoutines || b.mayFireTriggers(st)
	if info.Routines && b.routine == nil { // their statements are not bound yet, and may read any
		info.ReadsSettings = true
		for _, name := range slices.Sorted(maps.Keys(b.opts.Caller.GetSettings())) {
			b.useSetting(name, 1)
		}
	}
}

// reachesWrite reports whether a routine that writes can be reached from some objects, or from any
// function or plain view with one of some names.
func (b *binder) reachesWrite(ids []uint32, names []string) bool {
	return b.reaches(ids, names, func(_ uint32, r *catalog.Routine) bool {
		return r != nil && r.Writes
	})
}

// reaches is reachesWrite for any test of an object, whose r is nil unless it is interpreted. Names
// are bound later, so it considers all schemas.
func (b *binder) reaches(
	ids []uint32, names []string, test func(id uint32, r *catalog.Routine) bool,
) bool {
	var named map[string][]uint32
	seen := map[uint32]bool{}
	for len(ids)+len(names) > 0 {
		if named == nil && len(names) > 0 {
			named = b.callableByName()
		}
		for _, name := range names {
			ids = append(ids, named[name]...)
		}
		b.Pay(1 + len(names))
		if names = nil; len(ids) == 0 {
			break
		}
		id := ids[0]
		if ids = ids[1:]; seen[id] {
			continue
		}
		seen[id] = true
		switch o := b.catalog.Object(id); {
		case o.Function != nil && o.Function.Interpreted():
			r := b.routineOf(o.Function)
			if names = r.Names; test(id, r) {
				return true
			}
		case test(id, nil):
			return true
		case o.Function != nil, o.Relation != nil && o.Relation.Kind == catalog.PlainView:
			b.Pay(columnTicks)
			ids = append(ids, o.Reads()...)
		}
	}
	return false
}

func (b *binder) callableByName() map[string][]uint32 {
	out := map[string][]uint32{}
	for _, f := range b.catalog.Functions("") {
		out[f.Name] = append(out[f.Name], f.ID)
	}
	for _, r := range b.catalog.All() {
		if r.Kind == catalog.PlainView {
			out[r.Name] = append(out[r.Name], r.ID)
		}
	}
	return out
}

// compileBody compiles a routine, checks the syntax of its SQL, and sets its Writes, Names and
// Dynamic.
func (b *binder) compileBody(f *catalog.Function, r *catalog.Routine) (*plpgsql.Unit, error) {
	r.Dynamic = b.rules.Supports(feature.DynamicExecute)
	r.RefusesLongNames = !b.rules.Supports(feature.CutNames)
	u, err := plpgsql.Compile(f, r, b.Meter)
	for i := 0; err == nil && i < len(u.Fragments); i++ {
		if fragment := &u.Fragments[i]; fragment.SQL != "" {
			err = b.scanFragment(fragment, r)
		}
	}
	if err != nil {
		e := *b.asError(err)
		e.Position = 0
		return nil, &e
	}
	r.Dynamic = slices.ContainsFunc(u.Fragments, func(f plpgsql.Fragment) bool { return f.Dynamic })
	r.Writes = r.Writes || r.Dynamic && r.Volatility == "volatile" // see checkDynamic for the others
	slices.Sort(r.Names)
	r.Names = slices.Compact(r.Names)
	return u, nil
}

// writingFunctions lists the built-in functions whose effects only a block can have.
var writingFunctions = append([]string{"setval", "pg_notify"}, lockFunctions...)

// scanFragment parses a fragment of r, and adds to its Writes and Names.
func (b *binder) scanFragment(f *plpgsql.Fragment, r *catalog.Routine) error {
	raw, err := parseFragment(f, b.opts)
	if err != nil {
		return err
	}
	if b.customSet(raw.Tree) != nil { // it needs no block
		r.Names = append(r.Names, setConfig)
		return nil
	}
	call, calls := raw.Tree.(*ast.CallStmt)
	if r.Writes = r.Writes || !calls && !raw.ReadOnly(); calls {
		r.Names = append(r.Names, LastPart(call.Funccall.Funcname))
	}
	// Tokens find every name, also in the clauses that Weir cuts from the syntax tree.
	b.Pay(len(f.SQL))
	tokens, _ := parse.Tokens(f.SQL)
	for _, t := range tokens {
		if t.Kind == parse.Word && !t.Reserved || t.Kind == parse.Quoted {
			// The caller of a definer may be unable to lease values of its sequences.
			r.Names, r.Writes = append(r.Names, t.Text), r.Writes ||
				slices.Contains(writingFunctions, t.Text) || r.Definer && t.Text == "nextval"
		}
	}
	return nil
}
