package scope

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/value"
)

// Column is a column that expressions can refer to.
type Column struct {
	Table, Name string
	Schema      string // the relation's schema, if the FROM item has no alias
	Type        value.Type
	Index       int  // index in the rows of the plan
	Hidden      bool // not included in *
	Merged      bool // merged by USING; found only by a qualified name

	nullable bool // on the nullable side of an outer join
	Marker   bool // the item's unnamed marker column (see AddMarker)
	Joined   bool // belongs to a join with an alias, whose row is never NULL
	Sole     bool // the result of a scalar function in FROM, which is also its whole row

	// CastOf is the Index of the column that this one converts to the common type of USING, or nil.
	CastOf *int

	firstOf *catalog.Relation // the table whose columns start with this one; see MarkTable
}

// Scope lists the names that are visible to an expression.
type Scope struct {
	Cols   []Column
	Tables []string // names of FROM items, in order
	Star   []int    // indexes into Cols of the columns that * expands to, in order
	Outer  *Scope   // scope of the enclosing query, or nil
	Space  *Space   // numbering of the columns; nil if subqueries are not allowed here
}

// Space identifies a numbering of columns: that of the concatenated items of a FROM clause, or of
// the rows that result from joining them. An outer reference identifies its enclosing query by a
// pointer to the Space.
type Space struct {
	Width      int // columns of the FROM clause so far
	Subqueries int // subqueries in expressions over these columns
}

// Find resolves a column reference in sc or, failing that, in the enclosing scopes.
func (b *Binder) Find(sc *Scope, ref *ast.ColumnRef) (Scalar, error) {
	at := ref.Location()
	parts, star := NameParts(ref.Fields)
	if star {
		return Scalar{}, b.Errorf(at, StateSyntax, "* is only allowed in a select list")
	}
	schema, parts, err := b.WithoutSchema(parts, 2, at)
	if err != nil {
		return Scalar{}, err
	}
	table, name := "", parts[len(parts)-1]
	if len(parts) == 2 {
		table = parts[0]
	}
	for level := sc; level != nil; level = level.Outer {
		if schema != "" {
			b.PaySearch(len(level.Cols))
		}
		if table != "" && !level.Has(table) || schema != "" && !level.HasIn(schema, table) {
			continue
		}
		found, err := b.findIn(level, at, table, name)
		if err == nil && found < 0 && name == CTID && b.Options.MoreDML {
			if s, ok, err := b.findCTID(sc, level, table, at); ok {
				return s, err
			}
		}
		switch {
		case err != nil:
			return Scalar{}, err
		case found >= 0 && level == sc:
			return sc.Cols[found].Scalar(at), nil
		case found >= 0:
			return b.outerColumn(level, level.Cols[found], at)
		case table != "":
			return Scalar{}, b.noColumn(level, at, table, name)
		}
	}
	if s, ok, err := b.WholeRow(sc, name, at); ok && table == "" {
		return s, err
	}
	if table != "" {
		return Scalar{}, b.Errorf(at, StateNoTable, "missing FROM-clause entry for table %q", table)
	}
	return Scalar{}, b.noColumn(sc, at, table, name)
}

// findIn returns the index in sc.Cols of the named column, or -1. It ignores enclosing scopes.
func (b *Binder) findIn(sc *Scope, at int, table, name string) (int, error) {
	b.PaySearch(len(sc.Cols))
	found := -1
	for i, c := range sc.Cols {
		if c.Name != name || table != "" && c.Table != table || table == "" && c.Merged {
			continue
		}
		// Hidden columns of several streams are ambiguous like any others.
		if found >= 0 {
			return 0, b.Errorf(at, StateAmbiguousColumn, "column reference %q is ambiguous", name)
		}
		found = i
	}
	return found, nil
}

// Has reports whether the scope contains a FROM item with the given name.
func (sc *Scope) Has(table string) bool {
	for _, t := range sc.Tables {
		if t == table {
			return true
		}
	}
	return false
}

// WithoutSchema splits the schema off a dotted name that has more than n parts.
func (b *Binder) WithoutSchema(parts []string, n, at int) (string, []string, error) {
	switch len(parts) - n {
	case 1:
		return parts[0], parts[1:], nil
	case 2, 3, 4:
		return "", nil, b.Errorf(at, StateUnsupported,
			"cross-database references are not implemented: %s", strings.Join(parts, "."))
	}
	return "", parts, nil
}

// HasIn reports whether the scope contains the relation schema.table without an alias.
func (sc *Scope) HasIn(schema, table string) bool {
	for _, c := range sc.Cols {
		if c.Table == table && c.Schema == schema {
			return true
		}
	}
	return false
}

// noColumn returns the error for an undefined column, with the most similar name as a hint.
func (b *Binder) noColumn(sc *Scope, at int, table, name string) error {
	full := name
	if table != "" {
		full = table + "." + name
	}
	e := b.Errorf(at, StateNoColumn, "column %q does not exist", full)
	if table != "" {
		e.Message = "column " + full + " does not exist"
	}
	best, dist := "", len(name)/2+1
	for _, c := range sc.Cols {
		if table != "" && c.Table != table || c.Hidden {
			continue
		}
		b.PaySearch(len(name) * len(c.Name) / 2)
		if d := distance(name, c.Name); d < dist {
			best, dist = c.Table+"."+c.Name, d
		}
	}
	if name == CTID && !b.Options.MoreDML {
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

// Remapped returns a copy of the scope in a new Space, with its column indexes mapped by pos.
func (sc *Scope) Remapped(pos func(int) int) *Scope {
	out := &Scope{
		Tables: sc.Tables, Star: sc.Star, Outer: sc.Outer, Space: &Space{},
		Cols: make([]Column, len(sc.Cols)),
	}
	for i, c := range sc.Cols {
		if c.Index = pos(c.Index); c.CastOf != nil {
			c.CastOf = new(pos(*c.CastOf))
		}
		out.Cols[i] = c
	}
	return out
}

// Concat returns a scope with the columns of l followed by those of r.
func Concat(l, r *Scope) *Scope {
	out := &Scope{
		Tables: append(append([]string(nil), l.Tables...), r.Tables...),
		Cols:   append(append([]Column(nil), l.Cols...), r.Cols...),
		Star:   append([]int(nil), l.Star...),
		Outer:  l.Outer, Space: l.Space,
	}
	for _, i := range r.Star {
		out.Star = append(out.Star, len(l.Cols)+i)
	}
	return out
}

// HasColumn reports whether the scope contains a column with the given name.
func (sc *Scope) HasColumn(name string) bool {
	for _, c := range sc.Cols {
		if c.Name == name {
			return true
		}
	}
	return false
}

func (c Column) Scalar(at int) Scalar { return Scalar{Expr: ColumnAt(c.Index, c.Type), At: at} }
