package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// resultColumns binds RETURNS TABLE or RETURNS SETOF. declared holds the columns of TABLE, or the
// OUT parameters.
func (b *binder) resultColumns(
	f *catalog.Function, t *ast.TypeName, declared []catalog.Argument,
) error {
	at := b.raw.Offset
	parts, _ := NameParts(t.Names)
	record := parts[len(parts)-1] == "record"
	switch {
	case b.raw.Clauses.Aggregate:
		return b.errorf(at, "42P13", "an aggregate cannot return a set")
	case len(declared) > plan.MaxColumns:
		return b.limitf(at, "54011", "a query can have at most %d columns", plan.MaxColumns)
	case record && len(declared) == 0:
		return b.unsupported(at, "SETOF record without OUT parameters is", "Write RETURNS TABLE (...).")
	case record:
		f.SetColumns(declared)
		return nil
	}
	element := *t
	element.Setof = false
	b.inSetOf = true
	scalar, err := b.signatureType(&element)
	b.inSetOf = false
	if err == nil {
		if len(declared) == 0 {
			declared = []catalog.Argument{{Type: withoutModifier(scalar)}}
		}
		if len(declared) > 1 || declared[0].Type != withoutModifier(scalar) {
			return b.errorf(at, "42P13", "function result type does not match its OUT parameters")
		}
		f.SetColumns(declared)
		return nil
	}
	name := &ast.RangeVar{RelName: parts[len(parts)-1]}
	if len(parts) > 1 {
		name.SchemaName = parts[len(parts)-2]
	}
	r, missing := b.relation(name)
	if missing != nil || len(declared) > 0 || len(parts) > 2 || HasItems(t.ArrayBounds) {
		return err
	}
	for _, i := range r.ShownColumns() {
		c := &r.Columns[i]
		if c.Type.Elem == value.Text && c.Type.HasChar() {
			return b.unsupported(at, "SETOF a relation with an array of char(n) is",
				"Write RETURNS TABLE (...), with text[] for that column.")
		}
		declared = append(declared, catalog.Argument{Name: c.Name, Type: withoutModifier(c.Type)})
	}
	if len(declared) == 0 {
		return b.unsupported(at, "SETOF a relation without columns is", "Use RETURNS TABLE (...).")
	}
	b.setOf = r
	f.SetColumns(declared)
	return nil
}

// checkSetOf refuses to inline a query with the given columns if they would have to be converted to
// the modifiers or domains of b.setOf. A table function stores neither, so it takes a routine.
func (b *binder) checkSetOf(have []plan.Field) error {
	if b.setOf == nil || b.rules.Has(legacy.SetOfIgnoresModifiers) {
		return nil
	}
	for n, i := range b.setOf.ShownColumns() {
		c := &b.setOf.Columns[i]
		if c.Domain != 0 || c.Type != have[n].Type && c.Type != withoutModifier(c.Type) {
			return b.unsupported(b.raw.Offset, "converting a result to the type of column "+
				parse.QuoteIdent(c.Name)+" in this kind of function is", "Write RETURNS TABLE (...).")
		}
	}
	return nil
}

// tableBody binds the query of a table function once, with NULL arguments, to check it and to
// record what its names resolve to.
func (b *binder) tableBody(f *catalog.Function, text string, tree ast.Node) error {
	if !parse.IsNil(tree) {
		return b.unsupported(b.raw.Offset, "RETURN or BEGIN ATOMIC in a table function is",
			"Write AS $$ SELECT ... $$.")
	}
	raw, err := b.tableQuery(f, text)
	if err != nil {
		return err
	}
	x := &expansion{function: f}
	for _, a := range f.Args {
		x.args = append(x.args, scalar{expr: expr.Const{T: a.Type}})
	}
	var sub *binder
	var n plan.Node
	for again := true; again; again = len(sub.missingMarkers) > 0 && sub.markers == nil {
		next := b.bodyBinder(raw)
		if next.inPlainView = true; sub != nil { // whole-row references need marker columns
			next.markers = sub.missingMarkers
		}
		sub = next
		n, err = sub.expandQuery(x, raw)
	}
	if err == nil {
		err = b.checkSetOf(n.Children()[0].Schema()) // n is the projection of toResult
	}
	if err == nil {
		_, err = sub.finishPlan(n)
	}
	if err != nil {
		return b.bodyError(f, err)
	}
	if len(sub.locks) > 0 {
		return b.unsupported(b.raw.Offset, "FOR UPDATE in a function is",
			"Lock the rows in the calling query, or use LANGUAGE plpgsql.")
	}
	for _, o := range sub.info.Bindings {
		if catalog.IsTemporary(o.ID) {
			return b.unsupported(b.raw.Offset, "a function that reads a temporary relation is",
				"Use a permanent table, or pass the rows as an array.")
		}
	}
	f.Body = []byte(raw.Canonical)
	f.Options = b.withBindings(f.Options, append(b.info.Bindings, sub.info.Bindings...))
	return nil
}

// rebindDefaults returns the function f, which s defines, with its defaults bound again. A table
// function or a function in WebAssembly inlines nothing else.
func (b *binder) rebindDefaults(s *ast.CreateFunctionStmt, f catalog.Function) (
	statement.Statement, error,
) {
	var now catalog.Function
	err := b.functionSignature(s, &now)
	f.SetDefaults(now.Defaults())
	return &statement.CreateFunction{Function: &f}, err
}

// tableQuery parses the body of a table function.
func (b *binder) tableQuery(f *catalog.Function, text string) (*parse.Raw, error) {
	raws, err := parse.ParseAs(text, parse.StoredSyntax(b.rules), b.Meter)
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
	return nil, b.unsupported(b.raw.Offset, "a function body other than a single SELECT is",
		"It cannot write, or have AS OF HEIGHT or EMIT ON WINDOW CLOSE.")
}

// bodyOptions returns the options for binding a part of a function's definition.
func (b *binder) bodyOptions() statement.Options {
	opts := b.opts
	opts.ParamTypes, opts.Args = nil, nil
	return opts
}

// readers returns the table functions whose text names a relation for which is holds.
func (b *binder) readers(is func(id uint32) bool) (out []*catalog.Function) {
	for _, f := range b.catalog.Functions("") {
		if b.rules.Supports(feature.UserTypes) && b.namesDropped(f, is) {
			out = append(out, f)
			continue
		}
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
func (b *binder) dropReaders(drop map[uint32]*catalog.Relation, gone ...uint32) ([]uint32, error) {
	dropped := func(id uint32) bool {
		r := b.catalog.ByID(id)
		return r != nil && (drop[id] != nil || drop[r.Of] != nil)
	}
	st := &statement.DropFunction{Functions: gone}
	for {
		known := len(st.Functions)
		for _, f := range b.readers(dropped) {
			if b.PaySearch(len(st.Functions)); !slices.Contains(st.Functions, f.ID) {
				st.Functions = append(st.Functions, f.ID)
				b.cascadeNotice([]string{"function " + f.Signature()})
			}
		}
		if len(st.Functions) == known {
			return st.Functions, nil
		}
		if err := b.dropOtherUsers(st, true, drop); err != nil {
			return nil, err
		}
		for _, id := range st.Relations {
			drop[id] = b.catalog.ByID(id)
		}
	}
}

// checkColumnUnread rejects dropping or retyping a column that a table function may read. verb
// begins the message, as in "drop".
func (b *binder) checkColumnUnread(r *catalog.Relation, col int, verb string) error {
	history := b.catalog.HistoryOf(r)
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
			if i < len(o.Columns) && b.mayRead(string(f.Body), o.Name, o.Columns[i]) {
				e := b.errorf(b.raw.Offset, stateDependents,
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

// mayRead reports whether the text of a statement mentions one of some columns, or reads columns of
// the relation without naming them.
func (b *binder) mayRead(text, relation string, columns ...string) bool {
	b.Pay(len(text) * (1 + len(columns)/16))
	raws, err := parse.ParseAs(text, parse.StoredSyntax(b.rules), b.Meter)
	toks, lexErr := parse.Tokens(text)
	if parse.IsLongName(lexErr) && err == nil {
		cut, _ := parse.CutNames(text, b.Meter)
		toks, _ = parse.Tokens(cut)
	}
	found := err != nil || slices.ContainsFunc(toks, func(t parse.Token) bool {
		return (t.Kind == parse.Word || t.Kind == parse.Quoted) && slices.Contains(columns, t.Text)
	})
	if found {
		return true
	}
	rows, refs := map[string]bool{relation: true}, []string{}
	parse.Visit(raws[0].Tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ColumnRef:
			parts, star := NameParts(n.Fields)
			if found = found || star; len(parts) == 1 {
				refs = append(refs, parts[0])
			}
		case *ast.JoinExpr:
			if found = found || n.IsNatural; n.Alias != nil {
				rows[n.Alias.AliasName], found = true, found || HasItems(n.Alias.ColNames)
			}
		case *ast.RangeVar:
			if n.Alias != nil && n.RelName == relation {
				rows[n.Alias.AliasName], found = true, found || HasItems(n.Alias.ColNames)
			}
		}
		return !found
	})
	return found || slices.ContainsFunc(refs, func(name string) bool { return rows[name] })
}
