package session

import (
	"fmt"
	"regexp"
	"slices"

	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// PostgreSQL resolves the names in the string body of a function at each call, and Weir when the
// function is created. Sessions refuse a call for which the two differ. The binder cannot, because
// the catalog of a proof has only the objects that its statement uses.

// checkLateBinding refuses a statement whose result in PostgreSQL depends on late binding.
func checkLateBinding(stmt sql.Statement, cat *catalog.Catalog) error {
	info := stmt.Common()
	if len(info.Bindings) == 0 {
		return nil
	}
	if info.Path != nil {
		cat = cat.Along(info.Path)
	}
	return checkCalled(info.Bindings, cat, map[uint32]bool{})
}

// checkCalled checks the functions among the bindings, and those that they call.
func checkCalled(bindings []catalog.Binding, cat *catalog.Catalog, seen map[uint32]bool) error {
	for _, called := range bindings {
		f := cat.FunctionByID(called.ID)
		if f == nil || seen[f.ID] {
			continue
		}
		seen[f.ID] = true
		uses, _ := f.Options.Bindings()
		var rebound []string
		for _, o := range uses {
			rebound = append(rebound, reboundNames(o, cat)...)
		}
		if name := firstInStringBody(f, rebound); name != "" {
			return &pgwire.Error{
				SQLState: "0A000",
				Message: fmt.Sprintf("%q now refers to another object than when function %s was created",
					name, f.Signature()),
				Hint: "Run CREATE OR REPLACE FUNCTION again, with schema-qualified names in its body.",
			}
		}
		if err := checkCalled(uses, cat, seen); err != nil {
			return err
		}
	}
	return nil
}

// reboundNames returns the names in a binding that now resolve to another object or column.
func reboundNames(o catalog.Binding, cat *catalog.Catalog) (names []string) {
	if o.Schema != "" {
		schema, ok := cat.SchemaNamed(o.Schema)
		if !ok {
			return nil
		}
		cat = cat.Within(schema)
	}
	var now *catalog.Relation
	switch o.Class {
	case catalog.ClassFunction:
		if isHidden(cat.FunctionByID(o.ID), cat.FunctionsWithHidden(o.Name)) {
			return []string{o.Name}
		}
	case catalog.ClassType:
		now = cat.TypeNamed(o.Name)
	case catalog.ClassRelation:
		now = cat.Lookup(o.Name)
	}
	if now == nil {
		return nil
	}
	if now.ID != o.ID {
		return []string{o.Name}
	}
	for i, c := range now.Columns {
		same := i < len(o.Columns) && o.Columns[i] == c.Name
		if !same && !c.Dropped() && slices.Contains(o.Columns, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

// isHidden reports whether the first of the overloads with the argument types of f is not f.
func isHidden(f *catalog.Function, overloads []*catalog.Function) bool {
	sameType := func(a, b catalog.Argument) bool { return a.Type == b.Type }
	for _, o := range overloads {
		if f != nil && slices.EqualFunc(f.Args, o.Args, sameType) {
			return o.ID != f.ID
		}
	}
	return false
}

// firstInStringBody returns the first of the names that occurs in the body of f, also in a string
// as in nextval('s'). It returns "" if none does, or if the body is not a string.
func firstInStringBody(f *catalog.Function, names []string) string {
	if len(names) == 0 {
		return ""
	}
	var body []parse.Token
	tokens, _ := parse.Tokens(f.SQL)
	for i, t := range tokens {
		if t.Kind == parse.String && i > 0 && tokens[i-1].Kind == parse.Word && tokens[i-1].Text == "as" {
			body, _ = parse.Tokens(t.Text)
		}
	}
	for _, t := range body {
		name := t.Text
		if parts := catalog.Dotted(name); t.Kind == parse.String && len(parts) > 0 {
			name = parts[len(parts)-1]
		}
		if slices.Contains(names, name) {
			return name
		}
	}
	return ""
}

// warnOfStandardBodies handles the opposite case. PostgreSQL resolves the names in a standard body
// (RETURN or BEGIN ATOMIC) when the routine is created, and Weir at each call if the body has
// statements. It warns when a relation that such a body may name loses that name, or gains columns
// that the body may read implicitly. A refusal would let any routine keep a relation from changing.
func warnOfStandardBodies(b *bound, out pgwire.RowWriter) error {
	cat := b.state.Catalog()
	freed, widened := changedNames(b.stmt, cat)
	if len(freed)+len(widened) == 0 {
		return nil
	}
	for _, f := range cat.Functions("") {
		if !f.Interpreted() {
			continue
		}
		r := f.Routine()
		names := freed
		if r.Atomic && implicitColumns.MatchString(r.Source) {
			names = slices.Concat(freed, widened)
		}
		i := slices.IndexFunc(names, func(name string) bool { return slices.Contains(r.Names, name) })
		if !r.Atomic || i < 0 {
			continue
		}
		if err := out.Notice(&pgwire.Error{
			Severity: "WARNING", SQLState: "01000",
			Message: fmt.Sprintf("%s will use the relation and columns that %q has at each call, "+
				"not those of its creation as in PostgreSQL", f.Signature(), names[i]),
			Hint: "Check its body, and replace it if necessary.",
		}); err != nil {
			return err
		}
	}
	return nil
}

// implicitColumns matches NATURAL, and a * that is not the argument of an aggregate.
var implicitColumns = regexp.MustCompile(`(?i)\bnatural\b|[^(]\*`)

// changedNames returns the names of the relations that a statement drops, renames or moves, and of
// those to which it adds columns.
func changedNames(stmt sql.Statement, cat *catalog.Catalog) (freed, widened []string) {
	var next *catalog.Relation
	switch st := stmt.(type) {
	case *sql.Drop:
		for _, id := range st.Relations {
			if r := cat.ByID(id); r != nil {
				freed = append(freed, r.Name)
			}
		}
	case *sql.Alter:
		next = st.Relation
	case *sql.AlterTable:
		next = st.Relation
	}
	if next == nil {
		return freed, nil
	}
	switch old := cat.ByID(next.ID); {
	case old == nil:
	case old.Name != next.Name || old.Schema != next.Schema:
		freed = []string{old.Name}
	case len(next.Columns) > len(old.Columns):
		widened = []string{old.Name}
	}
	return freed, widened
}
