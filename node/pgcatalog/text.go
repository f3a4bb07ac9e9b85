package pgcatalog

import (
	"slices"
	"strings"
	"sync"

	"weir/internal/invariant"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/sql/bind"
	"weir/stream/value"
)

// viewQueries keeps the queries of views for the last catalog and search path that they were asked
// of: pg_dump asks for one after the other, and each question needs all of them.
var viewQueries struct {
	sync.Mutex
	catalog *catalog.Catalog
	path    []string
	texts   map[uint32]string
}

// viewQuery is the query of a view in the names of today. It ends with a semicolon, which pg_dump
// cuts off.
func (t *tables) viewQuery(def *catalog.Relation) string {
	if t.Text != "" && !strings.Contains(t.Text, "view") { // most queries ask for none
		return ""
	}
	c := &viewQueries
	c.Lock()
	defer c.Unlock()
	if c.catalog != t.Catalog() || !slices.Equal(c.path, t.Path) ||
		(c.path == nil) != (t.Path == nil) {
		c.catalog, c.path, c.texts = t.Catalog(), t.Path, map[uint32]string{}
	}
	if c.texts[def.ID] == "" {
		c.texts[def.ID] = strings.TrimRight(deparse.View(def, t.Catalog(), t.Path), "; \n") + ";"
	}
	return t.settingsComment(bind.RecordedSettings(def.Options)) + c.texts[def.ID]
}

// earlierQueries returns the comment that precedes the query of a view after FROM WINDOW or FROM
// HEIGHT. A dump has a warning instead.
func (t *tables) earlierQueries(def *catalog.Relation) string {
	if def.Options.Get(catalog.OptionCutover) == "" || t.EarlierQueries == nil ||
		!t.mentions("view") || Dumping(t.Settings) {
		return ""
	}
	return t.EarlierQueries(def)
}

// DefaultText writes the default of column i of a relation: a literal, unless it is not constant,
// or what it is computed by; "" if it has none.
func DefaultText(cat *catalog.Catalog, r *catalog.Relation, i int) string {
	c := r.Columns[i]
	e := bind.WrittenDefault(cat, r, i)
	if e != nil && hasFormerLabel(cat, e) {
		e = nil
	}
	if e == nil && len(c.Default) == 0 || c.DomainDefault || c.Identity != catalog.NoIdentity {
		return ""
	}
	if e == nil {
		var err error
		e, _, err = expr.DecodeExpr(c.Default)
		invariant.Check(err == nil, "the default of column %q does not decode: %v", c.Name, err)
	}
	if c.Computed {
		return bind.StoredSQL(cat, r, e)
	}
	if bind.ConvertsToUTC(r.SQL) { // see applySettings in package bind
		e = expr.SpellUTC(e)
	}
	return defaultText(cat, e, c.Type)
}

// hasFormerLabel reports whether an expression has a label that its enum lacks. RENAME VALUE does
// not see the arguments of a call that was folded into a constant default.
func hasFormerLabel(cat *catalog.Catalog, e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		if k, ok := e.(expr.Const); ok && !k.D.IsNull() && bind.ElementOf(k.T).EnumNumber() > 0 {
			_, labels := bind.EnumsOf(cat)(bind.ElementOf(k.T).EnumNumber())
			values := []value.Datum{k.D}
			if k.T.Kind == value.Array {
				values = value.ArrayElems(k.D)
			}
			for _, d := range values {
				found = found || !d.IsNull() && !slices.Contains(labels, d.S)
			}
		}
		return true
	})
	return found
}

// IndexText is the statement that would create an index.
func IndexText(cat *catalog.Catalog, def *catalog.Relation, x *catalog.Index) string {
	create := "CREATE INDEX "
	if def.IsUnique(x) {
		create = "CREATE UNIQUE INDEX "
	}
	nulls := ""
	if u := def.UniqueBy(x.ID); u != nil && u.NullsNotDistinct {
		nulls = " NULLS NOT DISTINCT"
	}
	return create + texts.QuoteIdent(x.Name) + " ON " + displayName(cat, def, def.Name, false) +
		" USING " + indexMethod(def, x) + " " + IndexColumns(cat, def, x) + nulls +
		Condition(cat, def, x, " WHERE ")
}

// KeyText is the statement that would create the index of a table's primary key.
func KeyText(cat *catalog.Catalog, def *catalog.Relation) string {
	return "CREATE UNIQUE INDEX " + texts.QuoteIdent(catalog.KeyName(def)) + " ON " +
		displayName(cat, def, def.Name, false) + " USING btree " + Columns(def, def.Key)
}

// relkind is that letter for a relation. Programs look for the views that they have made, so the
// errors of views are to them what TOAST tables are. To psql they are views.
func (t *tables) relkind(r *catalog.Relation) string {
	if r.Kind == catalog.Errors && !strings.Contains(t.Text, "weir_kind") &&
		!strings.Contains(t.Text, "c.relchecks, c.relkind") {
		return "t"
	}
	return r.Kind.Relkind()
}
