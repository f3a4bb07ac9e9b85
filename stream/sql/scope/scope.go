package scope

import (
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/value"
)

// Column is a column that expressions can name.
type Column struct {
	Table, Name string
	Schema      string // of the relation that an item without an alias is, "" for others
	Type        value.Type
	Index       int  // in the rows of the plan
	Hidden      bool // named explicitly only
	Merged      bool // the right side of a USING column: found only with its table's name

	optional bool // on the nullable side of an outer join
	Marker   bool // true in each row of the item (see marked); it has no name
	Joined   bool // of a join with an alias, whose row is never NULL
	Sole     bool // of a function of one value, which is its row
}

// Scope is what the names of an expression can mean.
type Scope struct {
	Cols   []Column
	Tables []string // names of FROM items, in order
	Star   []int    // indexes of cols that * shows, in its order
	Outer  *Scope   // of the query around, whose names are seen too; nil: none
	Space  *Space   // the rows that the columns are of; nil: subqueries cannot stand here
}

// Space is what columns are numbered in: the items of a FROM clause side by side, or the rows
// that came of them. Columns of an enclosing query are known by their space.
type Space struct {
	Width      int // columns of a FROM clause so far
	Subqueries int // that stand in expressions over it
}

// Find resolves a column reference: in its own query, else in the queries around it.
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

// findIn returns the number of a column among those of one query, -1 if there is none.
func (b *Binder) findIn(sc *Scope, at int, table, name string) (int, error) {
	b.PaySearch(len(sc.Cols))
	found := -1
	for i, c := range sc.Cols {
		if c.Name != name || table != "" && c.Table != table || table == "" && c.Merged {
			continue
		}
		// Hidden columns of several streams are ambiguous as any others are.
		if found >= 0 {
			return 0, b.Errorf(at, StateAmbiguousColumn, "column reference %q is ambiguous", name)
		}
		found = i
	}
	return found, nil
}

func (sc *Scope) Has(table string) bool {
	for _, t := range sc.Tables {
		if t == table {
			return true
		}
	}
	return false
}

// WithoutSchema takes the schema off a dotted name of more than n parts.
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

// HasIn reports whether an item is a relation of a schema, under its own name.
func (sc *Scope) HasIn(schema, table string) bool {
	for _, c := range sc.Cols {
		if c.Table == table && c.Schema == schema {
			return true
		}
	}
	return false
}

// noColumn says that a column does not exist, with the nearest name as a hint.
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
	if best != "" {
		e.Hint = "Perhaps you meant to reference the column \"" + strings.TrimPrefix(best, ".") + "\"."
	}
	return e
}

// distance is the Levenshtein distance of two names.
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

// Remapped returns a scope whose columns lie elsewhere, in rows of their own.
func (sc *Scope) Remapped(pos func(int) int) *Scope {
	out := &Scope{
		Tables: sc.Tables, Star: sc.Star, Outer: sc.Outer, Space: &Space{},
		Cols: make([]Column, len(sc.Cols)),
	}
	for i, c := range sc.Cols {
		c.Index = pos(c.Index)
		out.Cols[i] = c
	}
	return out
}

// Concat puts the columns of two scopes side by side.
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

// Shows reports whether a bare name means a column.
func (sc *Scope) Shows(name string) bool {
	for _, c := range sc.Cols {
		if c.Name == name {
			return true
		}
	}
	return false
}

func (c Column) Scalar(at int) Scalar { return Scalar{Expr: ColumnAt(c.Index, c.Type), At: at} }
