package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// scopeColumn is a column that expressions can refer to.
type scopeColumn struct {
	table, name string
	schema      string // the relation's schema, if the FROM item has no alias
	typ         value.Type
	index       int  // index in the rows of the plan
	hidden      bool // not included in *
	merged      bool // merged by USING; found only by a qualified name

	nullable bool // on the nullable side of an outer join
	marker   bool // the item's unnamed marker column (see addMarker)
	joined   bool // belongs to a join with an alias, whose row is never NULL
	sole     bool // the result of a scalar function in FROM, which is also its whole row

	domain uint32 // see scalar

	ambiguous bool // see markInputWindowTime

	// castOf is the Index of the column that this one converts to the common type of USING, or nil.
	castOf *int

	// computed is set for a column of a view that is written through. index is then where the row of
	// its table begins.
	computed *viewColumn

	firstOf *catalog.Relation // the table whose columns start with this one; see markTable

	// named records the references to the columns of a relation, among which this one has the given
	// position. It is nil unless they are tracked; see namedIn.
	named    *plan.Named
	position int
}

// scope lists the names that are visible to an expression.
type scope struct {
	cols   []scopeColumn
	tables []string // names of FROM items, in order
	star   []int    // indexes into Cols of the columns that * expands to, in order
	outer  *scope   // scope of the enclosing query, or nil
	space  *space   // numbering of the columns; nil if subqueries are not allowed here
	gaps   *gapFill // nil outside the clauses of a block that follow WHERE
}

// space identifies a numbering of columns: that of the concatenated items of a FROM clause, or of
// the rows that result from joining them. An outer reference identifies its enclosing query by a
// pointer to the Space.
type space struct {
	width      int // columns of the FROM clause so far
	subqueries int // subqueries in expressions over these columns
}

// findColumn resolves a column reference in sc or, failing that, in the enclosing scopes.
func (b *binder) findColumn(sc *scope, ref *ast.ColumnRef) (scalar, error) {
	at := ref.Location()
	parts, star := NameParts(ref.Fields)
	if star {
		return scalar{}, b.errorf(at, stateSyntax, "* is only allowed in a select list")
	}
	schema, parts, err := b.withoutSchema(parts, 2, at)
	if err != nil {
		return scalar{}, err
	}
	table, name := "", parts[len(parts)-1]
	if len(parts) == 2 {
		table = parts[0]
	}
	for level := sc; level != nil; level = level.outer {
		if schema != "" {
			b.PaySearch(len(level.cols))
		}
		if table != "" && !level.has(table) || schema != "" && !level.hasIn(schema, table) {
			continue
		}
		in, err := b.distinguishing(level, schema, table, at)
		if err != nil {
			return scalar{}, err
		}
		found, err := b.findIn(in, at, table, name)
		if err == nil && found < 0 && name == ctid && b.rules.Supports(feature.CTID) && in == level {
			if s, ok, err := b.findCTID(sc, level, table, at); ok {
				return s, err
			}
		}
		switch {
		case err != nil:
			return scalar{}, err
		case found >= 0 && level == sc:
			return sc.cols[found].scalar(at), nil
		case found >= 0:
			return b.outerColumn(level, level.cols[found], at)
		case table != "":
			return scalar{}, b.noColumn(level, at, table, name)
		}
	}
	if s, ok, err := b.wholeRow(sc, name, at); ok && table == "" {
		return s, err
	}
	if table != "" {
		return scalar{}, b.errorf(at, stateNoTable, "missing FROM-clause entry for table %q", table)
	}
	return scalar{}, b.noColumn(sc, at, table, name)
}

// findIn returns the index in sc.Cols of the named column, or -1. It ignores enclosing scopes.
func (b *binder) findIn(sc *scope, at int, table, name string) (int, error) {
	b.PaySearch(len(sc.cols))
	found := -1
	for i, c := range sc.cols {
		if c.name != name || table != "" && c.table != table || table == "" && c.merged {
			continue
		}
		// Hidden columns of several streams are ambiguous like any others.
		if found >= 0 || c.ambiguous && !b.rules.Has(legacy.InputHidesWindowTime) {
			return 0, b.errorf(at, stateAmbiguousColumn, "column reference %q is ambiguous", name)
		}
		found = i
	}
	return found, nil
}

// has reports whether the scope contains a FROM item with the given name.
func (sc *scope) has(table string) bool {
	for _, t := range sc.tables {
		if t == table {
			return true
		}
	}
	return false
}

// count returns the number of FROM items with the given name.
func (sc *scope) count(table string) (n int) {
	for _, t := range sc.tables {
		if t == table {
			n++
		}
	}
	return n
}

// distinguishing returns a scope with the columns of sc, in which a name means at most one item:
// that of the given schema, if there are several.
func (b *binder) distinguishing(sc *scope, schema, table string, at int) (*scope, error) {
	if table == "" || !b.rules.Supports(feature.EqualTableNames) || sc.count(table) < 2 {
		return sc, nil
	}
	if schema == "" {
		e := b.errorf(at, "42P09", "table reference %q is ambiguous", table)
		e.Hint = "Give the relations aliases."
		return nil, e
	}
	b.Pay(6 * len(sc.cols))
	out := *sc
	out.cols = slices.Clone(sc.cols)
	for i, c := range out.cols {
		if c.schema != schema {
			out.cols[i].table = ""
		}
	}
	return &out, nil
}

// withoutSchema splits the schema off a dotted name that has more than n parts.
func (b *binder) withoutSchema(parts []string, n, at int) (string, []string, error) {
	switch len(parts) - n {
	case 1:
		return parts[0], parts[1:], nil
	case 2, 3, 4:
		return "", nil, b.errorf(at, stateUnsupported,
			"cross-database references are not implemented: %s", strings.Join(parts, "."))
	}
	return "", parts, nil
}

// hasIn reports whether the scope contains the relation schema.table without an alias.
func (sc *scope) hasIn(schema, table string) bool {
	for _, c := range sc.cols {
		if c.table == table && c.schema == schema {
			return true
		}
	}
	return false
}

// noColumn returns the error for an undefined column, with the most similar name as a hint.
func (b *binder) noColumn(sc *scope, at int, table, name string) error {
	full := name
	if table != "" {
		full = table + "." + name
	}
	e := b.errorf(at, stateNoColumn, "column %q does not exist", full)
	if table != "" {
		e.Message = "column " + full + " does not exist"
	}
	best, dist := "", len(name)/2+1
	for _, c := range sc.cols {
		if table != "" && c.table != table || c.hidden {
			continue
		}
		b.PaySearch(len(name) * len(c.name) / 2)
		if d := distance(name, c.name); d < dist {
			best, dist = c.table+"."+c.name, d
		}
	}
	if name == ctid && !b.rules.Supports(feature.CTID) {
		e.Hint = "In a write, ctid needs protocol version 3. Use the primary key or weir_rowid."
	} else if name == catalog.SigningKeyColumn {
		e.Hint = "Only a stream created WITH (lineage = true) has it, from protocol version 3 on."
	} else if best != "" {
		e.Hint = "Perhaps you meant to reference the column \"" + strings.TrimPrefix(best, ".") + "\"."
	}
	return e
}

// distance returns the Levenshtein distance between two names.
func distance(a, b string) int {
	if len(a) > 63 || len(b) > 63 {
		return 64
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diag := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diag
			if a[i] != b[j] {
				cost++
			}
			diag = row[j+1]
			row[j+1] = min(cost, row[j+1]+1, row[j]+1)
		}
	}
	return row[len(b)]
}

// remapped returns a copy of the scope in a new Space, with its column indexes mapped by pos.
func (sc *scope) remapped(pos func(int) int) *scope {
	out := &scope{
		tables: sc.tables, star: sc.star, outer: sc.outer, space: &space{},
		cols: make([]scopeColumn, len(sc.cols)),
	}
	for i, c := range sc.cols {
		if c.index = pos(c.index); c.castOf != nil {
			c.castOf = new(pos(*c.castOf))
		}
		out.cols[i] = c
	}
	return out
}

// concat returns a scope with the columns of l followed by those of r.
func concat(l, r *scope) *scope {
	out := &scope{
		tables: append(append([]string(nil), l.tables...), r.tables...),
		cols:   append(append([]scopeColumn(nil), l.cols...), r.cols...),
		star:   append([]int(nil), l.star...),
		outer:  l.outer, space: l.space,
	}
	for _, i := range r.star {
		out.star = append(out.star, len(l.cols)+i)
	}
	return out
}

// hasColumn reports whether the scope contains a column with the given name.
func (sc *scope) hasColumn(name string) bool {
	for _, c := range sc.cols {
		if c.name == name {
			return true
		}
	}
	return false
}

func (c scopeColumn) scalar(at int) scalar {
	c.use()
	return scalar{expr: c.value(), at: at, domain: c.domain}
}

// value returns the expression for a reference to the column.
func (c scopeColumn) value() expr.Expr {
	if c.computed != nil {
		return c.computed.at(c.index, expr.Const{T: c.typ})
	}
	return ColumnAt(c.index, c.typ)
}
