package joint

import (
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

// The statements of a routine are bound when they run, so its definition has no bindings to pin.
// Instead, a script pins the objects that the source appears to name, and a collective's routine
// sees nothing but what is pinned.

// Pins are the objects that a collective has pinned.
type Pins struct{ ids pinned }

// LoadPins returns the pins of a collective.
func (c Context) LoadPins(role string) *Pins { return &Pins{c.Auth.Get(auth.PinsKey(role))} }

// Has reports whether an object is pinned.
func (p *Pins) Has(id uint32) bool { return p.ids.has(id) }

// Key identifies the pins in a cache.
func (p *Pins) Key() string { return string(p.ids) }

// Whole returns the id under which an object is pinned: that of its table or view if it is a
// derived relation or the sequence of a column, and otherwise its own.
func Whole(o catalog.Object) uint32 {
	if r := o.Relation; o.Derived() {
		return r.Of
	} else if r != nil && r.Sequence != nil && r.Sequence.Table != 0 {
		return r.Sequence.Table
	}
	return o.ID()
}

// ScopeOf returns the objects that the names of an approved script can mean: those that it has used
// when it was proposed, those that it creates in cat, and those that its role owns or has pinned.
func (c Context) ScopeOf(
	cat *catalog.Catalog, proposal int64, role string,
) func(catalog.Object) bool {
	if c.Rules.Has(legacy.NewNamesStopJointCode) {
		return nil
	}
	pins, first, used := c.LoadPins(role), cat.NextID(), map[uint32]bool{}
	for _, d := range c.Load(proposal) {
		used[d.ID] = true
	}
	return func(o catalog.Object) bool {
		return used[Whole(o)] || o.ID() >= first || o.Owner() == role || pins.Has(Whole(o))
	}
}

// repinning describes the script at whose end a collective gets new pins.
type repinning struct {
	role    string
	old     pinned
	touched func(id uint32) bool
}

// seenBy returns the catalog in which the source of a routine or a trigger resolves its names.
func (c Context) seenBy(cat *catalog.Catalog, o catalog.Object) *catalog.Catalog {
	touched := func(id uint32) bool { return c.repinning != nil && c.repinning.touched(id) }
	if !c.Rules.Has(legacy.NewNamesStopJointCode) && !touched(o.ID()) {
		if pins := c.LoadPins(o.Owner()); pins.Has(o.ID()) {
			return cat.Among(func(o catalog.Object) bool { return pins.Has(Whole(o)) || touched(o.ID()) })
		}
	}
	return cat.Among(c.Scope)
}

// preferred returns those of the objects of one name that a new routine pins. Anybody may have
// added to them, so it takes those that are agreed, or else those that it may use, or else all.
func (c Context) preferred(cat *catalog.Catalog, ids []uint32) []uint32 {
	r := c.repinning
	if r == nil || len(ids) < 2 || c.Rules.Has(legacy.NewNamesStopJointCode) {
		return ids
	}
	for _, prefers := range []func(catalog.Object) bool{
		func(o catalog.Object) bool { return o.Owner() == r.role || r.old.has(Whole(o)) },
		func(o catalog.Object) bool { return o.Data() || c.Collective(o.Owner()) },
	} {
		others := func(id uint32) bool { return !prefers(cat.Object(id)) }
		if some := slices.DeleteFunc(slices.Clone(ids), others); len(some) > 0 {
			return some
		}
	}
	return ids
}

// sourceBytesPerUnit is the size of a source that can be split into tokens for one unit of work.
const sourceBytesPerUnit = 16

// lazyNames returns the objects that the source of an interpreted routine, or the conditions of a
// table's triggers, may name.
func (c Context) lazyNames(cat *catalog.Catalog, o catalog.Object) (ids []uint32) {
	if f := o.Function; f != nil && f.Interpreted() {
		r := f.Routine()
		c.readsOnly = c.readsOnly && !r.Dynamic // EXECUTE can read whatever is named
		seen, path := c.seenBy(cat, o), searchPath(cat, f)
		for _, text := range c.textsOf(r) {
			ids = append(ids, c.namedBy(seen, text, path)...)
		}
		return ids
	} else if f != nil {
		return nil
	}
	for _, t := range o.Relation.Triggers() {
		if f := cat.FunctionByID(t.Function); t.When != "" && f != nil {
			path := append([]string{cat.SchemaName(o.Relation.Schema)}, searchPath(cat, f)...)
			ids = append(ids, c.namedBy(c.seenBy(cat, o), t.When, path)...)
		}
	}
	return ids
}

// textsOf returns the texts in which a routine names objects: its source, and also its strings if
// it has EXECUTE.
func (c Context) textsOf(r *catalog.Routine) []string {
	texts := []string{r.Source}
	if !r.Dynamic {
		return texts
	}
	c.Budget.Charge(int64(len(r.Source)/sourceBytesPerUnit), 0)
	tokens := c.tokens(r.Source)
	for _, t := range tokens {
		if t.Kind == parse.String && !c.Budget.Gone() {
			c.Budget.Charge(1, 0)
			texts = append(texts, t.Text)
		}
	}
	return texts
}

// tokens returns the tokens of a source with the names that it has when it runs, or nil.
func (c Context) tokens(source string) []parse.Token {
	tokens, err := parse.Tokens(source)
	if parse.IsLongName(err) && c.Rules.Supports(feature.CutNames) {
		c.Budget.Charge(int64(len(source)/sourceBytesPerUnit), 0)
		source, _ = parse.CutNames(source, nil)
		tokens, _ = parse.Tokens(source)
	}
	return tokens
}

// NamedBy returns the objects that the source of a routine may name, by their Whole ids.
func (c Context) NamedBy(cat *catalog.Catalog, f *catalog.Function) map[uint32]bool {
	named := map[uint32]bool{}
	for _, id := range c.lazyNames(cat, catalog.Object{Function: f}) {
		named[Whole(cat.Object(id))] = true
	}
	return named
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
	tokens := c.tokens(source)
	if c.readsOnly {
		tokens = withoutInsertTargets(tokens)
	}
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
		known := len(ids)
		if def := in.TypeNamed(t.Text); def != nil {
			ids = append(ids, def.ID)
		}
		if def := in.Lookup(t.Text); def != nil {
			ids = append(ids, def.ID)
		}
		for _, callee := range in.FunctionsWithHidden(t.Text) {
			ids = append(ids, callee.ID)
		}
		ids = append(ids[:known], c.preferred(cat, ids[known:])...)
	}
	return ids
}

// withoutInsertTargets removes the names behind INSERT INTO, unless that statement may read the
// rows of its target.
func withoutInsertTargets(tokens []parse.Token) []parse.Token {
	is := func(i int, kind parse.TokenKind, text string) bool {
		return i >= 0 && i < len(tokens) && tokens[i].Kind == kind && tokens[i].Text == text
	}
	reads := false
	for i := len(tokens) - 1; i >= 0; i-- {
		reads = reads && !is(i, parse.Sign, ";") ||
			is(i, parse.Word, "conflict") || is(i, parse.Word, "returning")
		if reads || !is(i-2, parse.Word, "insert") || !is(i-1, parse.Word, "into") {
			continue
		}
		if tokens[i].Text = ""; is(i+1, parse.Sign, ".") && i+2 < len(tokens) {
			tokens[i+2].Text = ""
		}
	}
	return tokens
}

// Names returns the objects that the text of a role's script may name.
func (c Context) Names(cat *catalog.Catalog, script, role string) []uint32 {
	return c.namedWithin(cat, script, []string{role, catalog.PublicName})
}

// MayRead is Names without the tables to which the text only adds rows.
func (c Context) MayRead(cat *catalog.Catalog, script, role string) []uint32 {
	c.readsOnly = true
	return c.Names(cat, script, role)
}

// namedWithin is namedBy for statements, and for their strings, which may be bodies of routines.
func (c Context) namedWithin(cat *catalog.Catalog, source string, path []string) []uint32 {
	ids := c.namedBy(cat.Among(c.Scope), source, path)
	tokens := c.tokens(source)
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
		return slices.ContainsFunc(c.textsOf(f.Routine()), func(text string) bool {
			c.Budget.Charge(int64(len(text)/sourceBytesPerUnit), 0)
			return slices.ContainsFunc(c.tokens(text), func(t parse.Token) bool {
				return t.Text == was.Named().Name || t.Text == now.Named().Name
			})
		})
	})
}
