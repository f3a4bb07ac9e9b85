package bind

import (
	"bytes"
	"errors"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// createFunction binds CREATE FUNCTION. If it replaces the body of an existing function, it also
// rebinds all definitions that have inlined the old body.
func (b *binder) createFunction(s *ast.CreateFunctionStmt) (statement.Statement, error) {
	bound, err := b.defineFunction(s)
	if err != nil {
		return nil, err
	}
	st := bound.(*statement.CreateFunction)
	old := b.catalog.FunctionByID(st.Replaces)
	if keepComment(st.Function, old); old != nil && old.IsModel() {
		return nil, b.errorf(b.raw.Offset, stateWrongObject, "%q is a model", old.Name)
	}
	return st, b.rebindCallers(st)
}

// rebindCallers adds to st the definitions that call the function that it replaces.
func (b *binder) rebindCallers(st *statement.CreateFunction) error {
	old, f := b.catalog.FunctionByID(st.Replaces), *st.Function
	unloaded := st.Module != nil && f.Body == nil // see Options.LoadModules
	if old == nil || !b.rules.Supports(feature.FunctionDependencies) || unloaded {
		return nil
	}
	changed := b.withCallers([]uint32{old.ID})
	if slices.ContainsFunc(changed, f.Options.Calls) {
		return b.unsupported(b.raw.Offset, "a function that calls itself is",
			"Use WITH RECURSIVE, or LANGUAGE plpgsql.")
	}
	uncommented := func(o catalog.Options) catalog.Options { return o.With(catalog.OptionComment, "") }
	if old.SameMeaning(&f) &&
		(slices.Equal(uncommented(old.Options), uncommented(f.Options)) || !b.isCompiledInto(old)) {
		return nil
	}
	b.Pay(b.catalog.Len())
	next := b.catalog.Clone()
	next.CreateFunction(&f)
	for _, id := range changed[1:] {
		caller, err := b.rebindFunction(next, next.FunctionByID(id))
		if err != nil {
			return b.callerError(err, "function "+next.FunctionByID(id).Signature())
		}
		next.MoveFunction(caller)
		st.Callers = append(st.Callers, caller)
	}
	for _, r := range b.functionUsers(changed) {
		if r.Kind == catalog.Successor {
			r = b.catalog.ByID(r.Of)
		}
		follower, err := b.rebindRelation(next, r, changed)
		if err != nil {
			if errors.Is(err, errExpanded) {
				r, err = b.expanders(r)[0], b.calledByView()
			}
			return b.callerError(err, b.dependent(r))
		}
		st.Followers = append(st.Followers, follower)
	}
	return b.checkTemporaryCallers(changed)
}

// callerError adapts an error in a definition that calls the replaced function.
func (b *binder) callerError(err error, user string) error {
	e := *b.asError(err)
	e.Position, e.Detail = 0, "The function is called by "+user+"."
	return &e
}

// rebindFunction returns a copy of a function whose body is bound again against cat.
func (b *binder) rebindFunction(cat *catalog.Catalog, old *catalog.Function) (
	*catalog.Function, error,
) {
	st, err := b.rebindDefinition(cat, old.SQL, old.Options, func(sub *binder) (
		statement.Statement, error,
	) {
		s := sub.raw.Tree.(*ast.CreateFunctionStmt)
		if old.Kind() == catalog.TableFunction || old.Module() != nil {
			return sub.rebindDefaults(s, *old)
		}
		if r := sub.routineOf(old); r != nil {
			sub.along(r.Path)
		}
		s.Replace = true
		s.FuncName = ast.NewNodeList(ast.NewString(cat.SchemaName(old.Schema)), ast.NewString(old.Name))
		return sub.defineFunction(s)
	})
	if err != nil {
		return nil, err
	}
	f, now := *old, st.(*statement.CreateFunction).Function
	if f.Body = now.Body; now.IsRoutine() && !old.IsRoutine() {
		return nil, b.unsupported(0, "a replacement after which a function cannot inline this one is",
			"Drop that function first.")
	}
	f.SetDefaults(now.Defaults())
	return &f, nil
}

// rebindRelation returns a new definition of a relation that inlines the current bodies of the
// given functions.
func (b *binder) rebindRelation(cat *catalog.Catalog, old *catalog.Relation, functions []uint32) (
	*catalog.Relation, error,
) {
	if u := indexCalling(old, functions...); u != nil {
		return nil, b.unsupported(0, "replacing a function that an index calls is",
			"Drop the index "+parse.QuoteIdent(u.Name)+" first, and recreate it afterwards.")
	}
	switch old.Kind {
	case catalog.View:
		return nil, b.calledByView()
	case catalog.Table, catalog.Stream:
		sub := newBinder(b.raw, cat, b.opts, b.rewriter)
		r, err := sub.expandTemplates(old, functions)
		if err != nil {
			return nil, err
		}
		return r, sub.rejectBlobs()
	}
	r, err := b.rebindPlainView(cat, old)
	if err == nil && !bytes.Equal(old.Plan, r.Plan) && len(b.expanders(old)) > 0 {
		return nil, errExpanded
	}
	return r, err
}

// rebindPlainView returns the definition of a plain view whose text is bound again against cat.
func (b *binder) rebindPlainView(cat *catalog.Catalog, old *catalog.Relation) (
	*catalog.Relation, error,
) {
	st, err := b.rebindDefinition(cat, old.SQL, old.Options, func(sub *binder) (
		statement.Statement, error,
	) {
		s := sub.raw.Tree.(*ast.ViewStmt)
		s.Replace, s.Aliases = true, ast.NewNodeList()
		s.View = &ast.RangeVar{SchemaName: cat.SchemaName(old.Schema), RelName: old.Name}
		for _, c := range old.Columns {
			s.Aliases.Append(ast.NewString(c.Name))
		}
		return sub.definePlainView(s)
	})
	if err != nil {
		return nil, err
	}
	r, now := *old, st.(*statement.CreatePlainView).Relation
	r.Version, r.Plan, r.PlanHash, r.Uses = now.Version, now.Plan, now.PlanHash, now.Uses
	return &r, nil
}

// errExpanded reports that a plain view cannot change, as a materialized view contains its query.
var errExpanded = errors.New("a materialized view reads the view")

func (b *binder) calledByView() error {
	if b.raw.Clauses.CreateModel != nil {
		return b.unsupported(0, "replacing a model that a materialized view calls is",
			"Its rows were computed by the old model. Create the model under another name, and use "+
				"that in CREATE OR REPLACE MATERIALIZED VIEW.")
	}
	return b.unsupported(0, "replacing a function that a materialized view calls is",
		"Its rows were computed by the old body. Create the function under another name, and use "+
			"that in CREATE OR REPLACE MATERIALIZED VIEW.")
}

// rebindDefinition binds the text of a stored definition with the function by, under its recorded
// settings and name bindings.
func (b *binder) rebindDefinition(
	cat *catalog.Catalog, text string, stored catalog.Options,
	by func(*binder) (statement.Statement, error),
) (statement.Statement, error) {
	raws, err := parse.ParseAs(text, parse.StoredSyntax(b.rules), b.Meter)
	if err != nil {
		return nil, err
	}
	if len(raws) != 1 {
		return nil, b.errorf(0, stateSyntax, "a stored definition is not one statement")
	}
	opts := b.opts
	opts.ParamTypes, opts.Args, opts.Path = nil, nil, nil
	opts.Settings = RecordedSettings(stored)
	opts.Bindings, _ = stored.Bindings()
	return bindBy(by, &raws[0], cat, opts, b.rewriter)
}
