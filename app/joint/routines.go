package joint

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// The statements of a routine are bound when they run, so its definition has no bindings to pin.
// Instead, a script pins the objects that the source appears to name, and a collective's routine
// can use nothing but what is pinned.

// Pins are the objects that a collective has pinned.
type Pins struct{ ids pinned }

// LoadPins returns the pins of a collective.
func (c Context) LoadPins(role string) *Pins { return &Pins{c.Auth.Get(auth.PinsKey(role))} }

// Has reports whether an object is pinned.
func (p *Pins) Has(id uint32) bool { return p.ids.has(id) }

// sourceBytesPerUnit is the size of a source that can be split into tokens for one unit of work.
const sourceBytesPerUnit = 16

// lazyNames returns the objects that the source of an interpreted routine, or the conditions of a
// table's triggers, may name.
func (c Context) lazyNames(cat *catalog.Catalog, o catalog.Object) (ids []uint32) {
	if f := o.Function; f != nil && f.Interpreted() {
		return c.namedBy(cat, f.Routine().Source, searchPath(cat, f))
	} else if f != nil {
		return nil
	}
	for _, t := range o.Relation.Triggers() {
		if f := cat.FunctionByID(t.Function); t.When != "" && f != nil {
			path := append([]string{cat.SchemaName(o.Relation.Schema)}, searchPath(cat, f)...)
			ids = append(ids, c.namedBy(cat, t.When, path)...)
		}
	}
	return ids
}

// searchPath returns the path along which a collective's routine resolves its names.
func searchPath(cat *catalog.Catalog, f *catalog.Function) []string {
	r := f.Routine()
	if path, set := sql.RoutinePath(r); set {
		return path
	}
	return append(r.Path, cat.SchemaName(f.Schema), catalog.PublicName)
}

func (c Context) namedBy(cat *catalog.Catalog, source string, path []string) (ids []uint32) {
	c.Budget.Charge(int64(len(source)/sourceBytesPerUnit), 0)
	scanned := 0
	cat = cat.Counting(func(entries int) { scanned += entries })
	defer func() { c.Budget.Charge(int64(scanned/16), 0) }()
	tokens, _ := parse.Tokens(source)
	along, seen := cat.Along(path), map[[2]string]bool{}
	for i, t := range tokens {
		in, schema := along, ""
		if i >= 2 && tokens[i-1].Kind == parse.Sign && tokens[i-1].Text == "." {
			id, isSchema := cat.SchemaNamed(tokens[i-2].Text)
			if !isSchema {
				continue
			}
			in, schema = cat.Within(id), tokens[i-2].Text
		}
		if t.Kind != parse.Word && t.Kind != parse.Quoted || seen[[2]string{schema, t.Text}] {
			continue
		}
		seen[[2]string{schema, t.Text}] = true
		if def := in.TypeNamed(t.Text); def != nil {
			ids = append(ids, def.ID)
		}
		if def := in.Lookup(t.Text); def != nil {
			ids = append(ids, def.ID)
		}
		for _, callee := range in.FunctionsWithHidden(t.Text) {
			ids = append(ids, callee.ID)
		}
	}
	return ids
}

// namedWithin is namedBy for statements, and for their strings, which may be bodies of routines.
func (c Context) namedWithin(cat *catalog.Catalog, source string, path []string) []uint32 {
	ids := c.namedBy(cat, source, path)
	tokens, _ := parse.Tokens(source)
	for _, t := range tokens {
		if t.Kind == parse.String && !c.Budget.Gone() {
			c.Budget.Charge(1, 0)
			ids = append(ids, c.namedWithin(cat, t.Text, path)...)
		}
	}
	return ids
}

// checkSearchPath rejects a routine of a collective whose names an organisation could hide.
func (c Context) checkSearchPath(cat *catalog.Catalog, o catalog.Object) *tx.Reject {
	for _, name := range searchPath(cat, o.Function) {
		id, _ := cat.SchemaNamed(name)
		if s := cat.SchemaByID(id); s != nil && !c.Collective(s.Owner) {
			rej := tx.RejectSQL("42P17", txt.Sprintf("the search path of %s cannot have the schema %q, "+
				"which %q alone controls", Describe(cat, o), name, s.Owner))
			rej.Hint = "Give the routine a SET search_path without it, and qualify the names."
			return rej
		}
	}
	return nil
}

// renamesForRoutine reports whether an object gains or loses a name that a routine of a collective
// mentions. That would exchange one pinned object for another.
func (c Context) renamesForRoutine(
	cat *catalog.Catalog, role string, was, now catalog.Object,
) bool {
	if was.Named() == now.Named() {
		return false
	}
	all := cat.Functions("")
	c.Budget.Charge(int64(len(all)/16), 0)
	return slices.ContainsFunc(all, func(f *catalog.Function) bool {
		if f.Owner != role || !f.Interpreted() {
			return false
		}
		source := f.Routine().Source
		c.Budget.Charge(int64(len(source)/sourceBytesPerUnit), 0)
		tokens, _ := parse.Tokens(source)
		return slices.ContainsFunc(tokens, func(t parse.Token) bool {
			return t.Text == was.Named().Name || t.Text == now.Named().Name
		})
	})
}
