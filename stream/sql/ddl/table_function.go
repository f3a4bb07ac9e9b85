package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/query"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// resultColumns binds RETURNS TABLE or RETURNS SETOF. declared holds the columns of TABLE, or the
// OUT parameters.
func (b *Binder) resultColumns(
	f *catalog.Function, t *ast.TypeName, declared []catalog.Argument,
) error {
	at := b.Raw.Offset
	parts, _ := scope.NameParts(t.Names)
	record := parts[len(parts)-1] == "record"
	switch {
	case b.Raw.Clauses.Aggregate:
		return b.Errorf(at, "42P13", "an aggregate cannot return a set")
	case len(declared) > plan.MaxColumns:
		return b.Limitf(at, "54011", "a query can have at most %d columns", plan.MaxColumns)
	case record && len(declared) == 0:
		return b.Unsupported(at, "SETOF record without OUT parameters is", "Write RETURNS TABLE (...).")
	case record:
		f.SetColumns(declared)
		return nil
	}
	element := *t
	element.Setof = false
	scalar, err := b.SignatureType(&element)
	if err == nil {
		if len(declared) == 0 {
			declared = []catalog.Argument{{Type: scope.WithoutModifier(scalar)}}
		}
		if len(declared) > 1 || declared[0].Type != scope.WithoutModifier(scalar) {
			return b.Errorf(at, "42P13", "function result type does not match its OUT parameters")
		}
		f.SetColumns(declared)
		return nil
	}
	name := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) > 1 {
		name.SchemaName = parts[len(parts)-2]
	}
	r, missing := b.Relation(name)
	if missing != nil || len(declared) > 0 || len(parts) > 2 || scope.HasItems(t.ArrayBounds) {
		return err
	}
	for _, i := range r.ShownColumns() {
		c := &r.Columns[i]
		if c.Type.Elem == value.Text && c.Type.HasChar() && b.Options.ExactValues {
			return b.Unsupported(at, "SETOF a relation with an array of char(n) is",
				"Write RETURNS TABLE (...), with text[] for that column.")
		}
		declared = append(declared, catalog.Argument{Name: c.Name, Type: scope.WithoutModifier(c.Type)})
	}
	if len(declared) == 0 {
		return b.Unsupported(at, "SETOF a relation without columns is", "")
	}
	f.SetColumns(declared)
	return nil
}

// tableBody binds the query of a table function once, with NULL arguments, to check it and to
// record what its names resolve to.
func (b *Binder) tableBody(f *catalog.Function, text string, tree ast.Node) error {
	if !parse.IsNil(tree) {
		return b.Unsupported(b.Raw.Offset, "RETURN or BEGIN ATOMIC in a table function is",
			"Write AS $$ SELECT ... $$.")
	}
	raw, err := b.tableQuery(f, text)
	if err != nil {
		return err
	}
	x := &scope.Expansion{Function: f}
	for _, a := range f.Args {
		x.Args = append(x.Args, scope.Scalar{Expr: expr.Const{T: a.Type}})
	}
	var sub *query.Binder
	var n plan.Node
	for again := true; again; again = len(sub.MissingMarkers) > 0 && sub.Markers == nil {
		next := query.New(raw, b.Catalog, b.bodyOptions(), b.Rewriter)
		if next.InPlainView = true; sub != nil { // whole-row references need marker columns
			next.Markers = sub.MissingMarkers
		}
		sub = next
		n, err = sub.ExpandQuery(x, raw)
	}
	if err == nil {
		_, err = sub.FinishPlan(n)
	}
	if err != nil {
		return b.bodyError(f, err)
	}
	if len(sub.Locks) > 0 {
		return b.Unsupported(b.Raw.Offset, "FOR UPDATE in a function is", "")
	}
	for _, o := range sub.Bindings {
		if catalog.IsTemporary(o.ID) {
			return b.Unsupported(b.Raw.Offset, "a function that reads a temporary relation is", "")
		}
	}
	f.Body = []byte(raw.Canonical)
	f.Options = b.WithBindings(f.Options, append(b.Bindings, sub.Bindings...))
	return nil
}

// RebindDefaults returns the function f, which s defines, with its defaults bound again. A table
// function or a function in WebAssembly inlines nothing else.
func (b *Binder) RebindDefaults(s *ast.CreateFunctionStmt, f catalog.Function) (
	statement.Statement, error,
) {
	var now catalog.Function
	err := b.functionSignature(s, &now)
	f.SetDefaults(now.Defaults())
	return &statement.CreateFunction{Function: &f}, err
}

// tableQuery parses the body of a table function.
func (b *Binder) tableQuery(f *catalog.Function, text string) (*parse.Raw, error) {
	raws, err := parse.ParseAs(text, parse.Newest, b.Meter)
	if err != nil {
		return nil, b.bodyError(f, err)
	}
	if len(raws) == 1 && raws[0].ReadOnly() && raws[0].Settings == nil {
		c := &raws[0].Clauses
		if _, ok := raws[0].Tree.(*ast.SelectStmt); ok && c.AsOf == nil && !c.EmitOnClose &&
			!c.Retained {
			return &raws[0], nil
		}
	}
	return nil, b.Unsupported(b.Raw.Offset, "a function body other than a single SELECT is",
		"It cannot write, or have AS OF HEIGHT or EMIT ON WINDOW CLOSE.")
}

// bodyOptions returns the options for binding a part of a function's definition.
func (b *Binder) bodyOptions() statement.Options {
	opts := b.Options
	opts.ParamTypes, opts.Args = nil, nil
	return opts
}

// readers returns the table functions whose text names a relation for which is holds.
func (b *Binder) readers(is func(id uint32) bool) (out []*catalog.Function) {
	if !b.Options.MoreFunctions {
		return nil
	}
	for _, f := range b.Catalog.Functions("") {
		if f.Kind() != catalog.TableFunction {
			continue
		}
		b.payOptions(f.Options, 1)
		if slices.ContainsFunc(f.Names(), func(o catalog.Binding) bool { return is(o.ID) }) {
			out = append(out, f)
		}
	}
	return out
}

// dropReaders extends a DROP ... CASCADE to the table functions that read the relations in drop,
// and to everything that depends on those. It returns the functions, and adds the views to drop.
// Without CASCADE, package app/ddl refuses to leave such a function behind.
func (b *Binder) dropReaders(drop map[uint32]*catalog.Relation, gone ...uint32) ([]uint32, error) {
	dropped := func(id uint32) bool {
		r := b.Catalog.ByID(id)
		return r != nil && (drop[id] != nil || drop[r.Of] != nil)
	}
	st := &statement.DropFunction{Functions: gone}
	for {
		known := len(st.Functions)
		for _, f := range b.readers(dropped) {
			if b.PaySearch(len(st.Functions)); !slices.Contains(st.Functions, f.ID) {
				st.Functions = append(st.Functions, f.ID)
				b.CascadeNotice([]string{"function " + f.Signature()})
			}
		}
		if len(st.Functions) == known {
			return st.Functions, nil
		}
		if err := b.dropOtherUsers(st, true, drop); err != nil {
			return nil, err
		}
		for _, id := range st.Relations {
			drop[id] = b.Catalog.ByID(id)
		}
	}
}

// CheckColumnUnread rejects dropping or retyping a column that a table function may read. verb
// begins the message, as in "drop".
func (b *Binder) CheckColumnUnread(r *catalog.Relation, col int, verb string) error {
	history := b.Catalog.HistoryOf(r)
	for _, f := range b.readers(func(id uint32) bool {
		return id == r.ID || history != nil && id == history.ID
	}) {
		for _, o := range f.Names() {
			i := col
			if history != nil && o.ID == history.ID {
				i += r.HistoryColumns()
			} else if o.ID != r.ID {
				continue
			}
			if i < len(o.Columns) && b.mayRead(f, o.Name, o.Columns[i]) {
				e := b.Errorf(b.Raw.Offset, scope.StateDependents,
					"cannot %s column %s of table %s because other objects depend on it", verb,
					parse.QuoteIdent(r.Columns[col].Name), parse.QuoteIdent(r.Name))
				e.Detail = "function " + f.Signature() + " depends on it."
				e.Hint = "Drop or replace the function first."
				return e
			}
		}
	}
	return nil
}

// mayRead reports whether the text of a table function mentions a column, or reads columns of the
// relation without naming them.
func (b *Binder) mayRead(f *catalog.Function, relation, column string) bool {
	b.Pay(len(f.Body))
	raws, err := parse.ParseAs(string(f.Body), parse.Newest, b.Meter)
	toks, _ := parse.Tokens(string(f.Body))
	found := err != nil || slices.ContainsFunc(toks, func(t parse.Token) bool {
		return t.Text == column && (t.Kind == parse.Word || t.Kind == parse.Quoted)
	})
	if found {
		return true
	}
	rows, refs := map[string]bool{relation: true}, []string{}
	parse.Visit(raws[0].Tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ColumnRef:
			parts, star := scope.NameParts(n.Fields)
			if found = found || star; len(parts) == 1 {
				refs = append(refs, parts[0])
			}
		case *ast.JoinExpr:
			if found = found || n.IsNatural; n.Alias != nil {
				rows[n.Alias.AliasName], found = true, found || scope.HasItems(n.Alias.ColNames)
			}
		case *ast.RangeVar:
			if n.Alias != nil && n.RelName == relation {
				rows[n.Alias.AliasName], found = true, found || scope.HasItems(n.Alias.ColNames)
			}
		}
		return !found
	})
	return found || slices.ContainsFunc(refs, func(name string) bool { return rows[name] })
}
