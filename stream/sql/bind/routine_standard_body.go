package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// PostgreSQL resolves the names in a standard body (RETURN or BEGIN ATOMIC) when the routine is
// created. Weir binds its statements when they are reached, so it records what their names meant at
// creation, and refuses a statement whose meaning has changed. Refusing the change instead would
// let any routine keep a relation from being altered.

// recordStandardBody stores in f the objects that the names in its body may refer to, and the
// settings for its literals. It reads tokens, since a statement may need the values of parameters
// to be bound.
func (b *binder) recordStandardBody(f *catalog.Function, r *catalog.Routine) {
	var list []catalog.Binding
	cat, seen := b.catalog.Along(b.bodyPath(f, r)), map[[2]string]bool{}
	record := func(schema, name string) {
		if key := [2]string{schema, name}; !seen[key] {
			seen[key], list = true, append(list, b.objectsNamed(cat, schema, name)...)
		}
	}
	tokens, _ := parse.Tokens(r.Source)
	for i, t := range tokens {
		switch {
		case t.Kind == parse.String: // as in nextval('s')
			if parts := append([]string{""}, catalog.Dotted(t.Text)...); len(parts) > 1 {
				record(parts[len(parts)-2], parts[len(parts)-1])
			}
			if strings.ContainsAny(t.Text, "0123456789") { // it may be a time
				f.Options = b.withSettings(f.Options)
			}
		case t.Kind != parse.Word && t.Kind != parse.Quoted:
		case i > 1 && tokens[i-1].Kind == parse.Sign && tokens[i-1].Text == ".":
			record(tokens[i-2].Text, t.Text)
		default:
			record("", t.Text)
		}
	}
	f.Options = f.Options.WithBodyBindings(list)
}

// bodyPath returns the search path of a standard body.
func (b *binder) bodyPath(f *catalog.Function, r *catalog.Routine) []string {
	path, set := SearchPath(r)
	if !set {
		path = slices.Concat(r.Path, []string{b.catalog.SchemaName(f.Schema), catalog.PublicName})
	} else if i := slices.Index(path, "$user"); i >= 0 {
		path[i] = f.Owner
	}
	return path
}

// objectsNamed returns the relation, the type and the functions that have a name.
func (b *binder) objectsNamed(cat *catalog.Catalog, schema, name string) (out []catalog.Binding) {
	if b.Pay(columnTicks); schema != "" {
		id, ok := cat.SchemaNamed(schema)
		if !ok {
			return nil
		}
		cat = cat.Within(id)
	}
	for _, r := range []*catalog.Relation{cat.Lookup(name), cat.TypeNamed(name)} {
		if r != nil {
			o := catalog.Binding{Class: catalog.ClassRelation, Schema: schema, Name: name, ID: r.ID}
			b.noteColumns(&o, r)
			out = append(out, o)
		}
	}
	for _, f := range cat.Functions(name) {
		if f.Name == name {
			out = append(out,
				catalog.Binding{Class: catalog.ClassFunction, Schema: schema, Name: name, ID: f.ID})
		}
	}
	return out
}

// inStandardBody reports whether the text being bound is a body whose names have been recorded.
func (b *binder) inStandardBody() bool {
	return b.seesVariables() && b.opts.Bindings == nil && b.routine.unit.Function != nil &&
		b.routine.unit.Function.Options.HasBodyBindings()
}

// compareWithCreation sets frame.rebound if a name in a standard body, which now refers to the
// object with the given id, has changed its meaning.
func (b *binder) compareWithCreation(class catalog.Class, schema, name string, id uint32) {
	if !b.inStandardBody() {
		return
	}
	fr, function := b.routine, class == catalog.ClassFunction
	if fr.recorded == nil {
		b.payOptions(fr.unit.Function.Options, 1)
		fr.recorded = fr.unit.Function.Options.BodyBindings()
	}
	b.PaySearch(len(fr.recorded))
	changed := false
	for _, o := range fr.recorded {
		if o.Name != name || o.Schema != schema || function != (o.Class == catalog.ClassFunction) {
			continue
		}
		if o.ID == id {
			changed = class == catalog.ClassRelation && b.readsChangedColumn(o)
			break
		}
		changed = true
	}
	if changed {
		fr.rebound = name
	}
}

// readsChangedColumn reports whether the statement may use a column of a relation that has been
// added, dropped or renamed since o was recorded.
func (b *binder) readsChangedColumn(o catalog.Binding) bool {
	r := b.catalog.ByID(o.ID)
	if r == nil {
		return false
	}
	b.Pay(len(r.Columns))
	var changed []string
	dropped, former := false, formerNames(o, r)
	for i, c := range r.Columns {
		was := ""
		if i < len(former) {
			was = former[i]
		}
		if c.Dropped() && was != "" {
			changed, dropped = append(changed, was), true
		} else if !c.Hidden && was != c.Name {
			changed = append(changed, was, c.Name)
		}
	}
	return changed != nil && b.mayRead(b.raw.Text, o.Name, changed...) ||
		dropped && insertsByPosition(b.raw.Tree)
}

// insertsByPosition reports whether a statement may insert rows without a list of columns.
func insertsByPosition(tree ast.Node) (found bool) {
	parse.Visit(tree, func(n ast.Node) bool {
		insert, ok := n.(*ast.InsertStmt)
		_, merge := n.(*ast.MergeStmt)
		found = found || merge || ok && !HasItems(insert.Cols)
		return !found
	})
	return found
}

// changedSinceCreation returns the error for a call of f, in whose body a name has another meaning.
func changedSinceCreation(f *catalog.Function, name string) error {
	return &parse.Error{
		SQLState: stateUnsupported,
		Message: parse.QuoteIdent(name) + " is another object, or has other columns, than when " +
			f.Signature() + " was created",
		Hint: "Check the body, and replace the routine. If its result changes, drop it first.",
	}
}

// StaleName returns a name in the standard body of f that has changed its meaning since f was
// created, or "". r.Source is that body as a list of statements.
func StaleName(
	f *catalog.Function, r *catalog.Routine, cat *catalog.Catalog, rules protocol.Rules,
) string {
	b := newBinder(&parse.Raw{}, cat, statement.Options{Rules: rules}, nil)
	cat = cat.Along(b.bodyPath(f, r))
	recorded := f.Options.BodyBindings()
	raws, _ := parse.ParseAs(r.Source, parse.StoredSyntax(rules), b.Meter)
	for _, o := range recorded {
		now := slices.DeleteFunc(b.objectsNamed(cat, o.Schema, o.Name),
			func(n catalog.Binding) bool { return n.Class != o.Class })
		if len(now) > 0 && !slices.ContainsFunc(now, func(n catalog.Binding) bool {
			return slices.ContainsFunc(recorded, func(was catalog.Binding) bool {
				return was.ID == n.ID && was.Name == n.Name
			})
		}) {
			return o.Name
		}
		for i := range raws {
			if b.raw = &raws[i]; o.Class == catalog.ClassRelation && b.readsChangedColumn(o) {
				return o.Name
			}
		}
	}
	return ""
}
