package ddl

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
)

// declared is a constraint of column col, or of the table (col < 0), that is not bound yet.
type declared struct {
	*ast.Constraint
	col int
}

// columns are the places of the columns that a constraint names.
func (b *Binder) constrained(r *catalog.Relation, c declared, names *ast.NodeList) ([]int, error) {
	var out []int
	for _, n := range scope.Items(names) {
		s, ok := n.(*ast.String)
		if !ok {
			continue
		}
		b.PaySearch(2 * len(r.Columns))
		i := ColumnNamed(r.Columns, s.SVal)
		switch {
		case (i < 0 || r.Columns[i].Hidden) && c.Contype == ast.CONSTR_FOREIGN:
			return nil, b.Errorf(n.Location(), scope.StateNoColumn,
				"column %q referenced in foreign key constraint does not exist", s.SVal)
		case i < 0 || r.Columns[i].Hidden:
			return nil, b.Errorf(n.Location(), scope.StateNoColumn, "column %q named in key does not exist",
				s.SVal)
		case slices.Contains(out, i) && c.Contype == ast.CONSTR_UNIQUE:
			return nil, b.Errorf(n.Location(), scope.StateDuplicateColumn,
				"column %q appears twice in unique constraint", s.SVal)
		case slices.Contains(out, i) && c.Contype == ast.CONSTR_PRIMARY:
			return nil, b.Errorf(n.Location(), scope.StateDuplicateColumn,
				"column %q appears twice in primary key constraint", s.SVal)
		}
		out = append(out, i)
	}
	if len(out) == 0 && c.col >= 0 {
		out = []int{c.col}
	}
	return out, nil
}

func timingOf(c *ast.Constraint) catalog.Timing {
	switch {
	case c.Initdeferred:
		return catalog.InitiallyDelayed
	case c.Deferrable:
		return catalog.Deferrable
	}
	return catalog.Immediate
}

// chosenName makes a name as PostgreSQL does: table, columns and a label with _ between them, of
// which the longer of the first two is cut first, and a number if it is taken.
func chosenName(table, columns, label string, taken func(string) bool) string {
	for n := 0; ; n++ {
		end := "_" + label
		if n > 0 {
			end += strconv.Itoa(n)
		}
		one, two := len(table), len(columns)
		room := catalog.MaxNameBytes - len(end)
		if two > 0 {
			room--
		}
		for one+two > room {
			if one > two {
				one--
			} else {
				two--
			}
		}
		name := strings.ToValidUTF8(table[:one], "")
		if two > 0 {
			name += "_" + strings.ToValidUTF8(columns[:two], "")
		}
		if name += end; !taken(name) {
			return name
		}
	}
}

func joined(r *catalog.Relation, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = r.Columns[c].Name
	}
	return strings.Join(names, "_")
}

// constraintName is the name that a constraint has, or gets. Unique ones share theirs with
// relations.
func (b *Binder) constraintName(
	r *catalog.Relation, c *ast.Constraint, columns, label string, relation bool,
) (string, error) {
	in := b.Catalog.Within(r.Schema)
	taken := func(name string) bool {
		b.PayName(r)
		return !r.TakesConstraint(name) || relation && (name == r.Name || indexTaken(in, name) ||
			slices.ContainsFunc(r.Uniques, func(u catalog.Unique) bool { return u.Name == name }))
	}
	if c.Conname == "" {
		return chosenName(r.Name, columns, label, taken), nil
	}
	switch {
	case !r.TakesConstraint(c.Conname):
		return "", b.Errorf(c.Location(), "42710", "constraint %q for relation %q already exists",
			c.Conname, r.Name)
	case taken(c.Conname):
		return "", b.Errorf(c.Location(), scope.StateDuplicateTable, "relation %q already exists",
			c.Conname)
	}
	return c.Conname, nil
}

// unique binds UNIQUE, and a PRIMARY KEY of a table whose rows are kept by their numbers.
func (b *Binder) unique(r *catalog.Relation, c declared) error {
	if scope.HasItems(c.Including) || c.Indexname != "" {
		return b.Unsupported(c.Location(), "INCLUDE and USING INDEX are", "")
	}
	columns, err := b.constrained(r, c, c.Keys)
	if err != nil {
		return err
	}
	u := catalog.Unique{
		Columns: columns, Timing: timingOf(c.Constraint), NullsNotDistinct: c.NullsNotDistinct,
		Primary: c.Contype == ast.CONSTR_PRIMARY,
	}
	named, label := joined(r, columns), "key"
	if u.Primary {
		if have, _ := r.PrimaryKey(); have != "" {
			return b.Errorf(c.Location(), scope.StateBadTable,
				"multiple primary keys for table %q are not allowed", r.Name)
		}
		named, label = "", "pkey"
		for _, k := range columns {
			r.Columns[k].NotNull = true
		}
	}
	if u.Name, err = b.constraintName(r, c.Constraint, named, label, true); err != nil {
		return err
	}
	r.Uniques = append(r.Uniques, u)
	return nil
}

// reference binds FOREIGN KEY and REFERENCES.
func (b *Binder) reference(r *catalog.Relation, c declared) error {
	columns, err := b.constrained(r, c, c.FkAttrs)
	if err != nil {
		return err
	}
	if c.FkMatchtype == ast.FKCONSTR_MATCH_PARTIAL {
		return b.Unsupported(c.Location(), "MATCH PARTIAL is", "")
	}
	if c.SkipValidation {
		return b.notValid(c.Constraint)
	}
	parent := r
	if in, name, err := b.Place(c.Pktable); r.ID != 0 || err != nil || name != r.Name ||
		in.Lookup(name) != nil {
		if parent, err = b.Relation(c.Pktable); err != nil {
			return err
		}
	}
	if parent.ID == r.ID {
		parent = r
	}
	if parent.Kind != catalog.Table {
		return b.Errorf(c.Location(), scope.StateWrongObject, "referenced relation %q is not a table",
			parent.Name)
	}
	f := catalog.Reference{
		Columns: columns, Parent: parent.ID, Timing: timingOf(c.Constraint),
		Full:     c.FkMatchtype == ast.FKCONSTR_MATCH_FULL,
		OnDelete: actionOf(c.FkDelAction), OnUpdate: actionOf(c.FkUpdAction),
	}
	if err := b.actsOnComputed(r, &f, c.Location()); err != nil {
		return err
	}
	if f.To, err = b.referredColumns(parent, c); err != nil {
		return err
	}
	if f.Set, err = b.constrained(r, declared{c.Constraint, -1}, c.FkDelSetCols); err != nil {
		return err
	}
	if f.Name, err = b.constraintName(r, c.Constraint, joined(r, columns), "fkey", false); err != nil {
		return err
	}
	if err := b.comparable(r, parent, &f, c.Location()); err != nil {
		return err
	}
	r.References = append(r.References, f)
	return nil
}

func actionOf(b byte) catalog.Action {
	if b == 0 {
		return catalog.NoAction
	}
	return catalog.Action(b)
}

// referredColumns are those of the parent: the ones that are named, else its primary key. They are
// unique.
func (b *Binder) referredColumns(parent *catalog.Relation, c declared) ([]int, error) {
	_, key := parent.PrimaryKey()
	if !scope.HasItems(c.PkAttrs) {
		if key == nil {
			return nil, b.Errorf(c.Location(), scope.StateNoObject,
				"there is no primary key for referenced table %q", parent.Name)
		}
		return key, nil
	}
	to, err := b.constrained(parent, declared{c.Constraint, -1}, c.PkAttrs)
	if err != nil {
		return nil, err
	}
	same := func(columns []int) bool { return sameColumns(columns, to) }
	if same(key) || slices.ContainsFunc(parent.Uniques, func(u catalog.Unique) bool {
		return u.Timing == catalog.Immediate && u.Where == nil && same(u.Columns)
	}) {
		return to, nil
	}
	return nil, b.Errorf(c.Location(), "42830",
		"there is no unique constraint matching given keys for referenced table %q", parent.Name)
}

// comparable asks that columns of children and parents have equal keys for equal values.
func (b *Binder) comparable(r, parent *catalog.Relation, f *catalog.Reference, at int) error {
	if len(f.Columns) != len(f.To) {
		return b.Errorf(at, "42830",
			"number of referencing and referenced columns for foreign key disagree")
	}
	i := r.Strange(f, parent)
	if i < 0 {
		return nil
	}
	x, y := r.Columns[f.Columns[i]], parent.Columns[f.To[i]]
	e := b.Errorf(at, scope.StateMismatch, "foreign key constraint %q cannot be implemented", f.Name)
	e.Detail = "Key columns " + strconv.Quote(x.Name) + " and " + strconv.Quote(y.Name) +
		" are of incompatible types: " + x.Type.String() + " and " + y.Type.String() + "."
	return e
}

// constrain binds the unique constraints, then the foreign keys, of a table that has its columns
// and its key.
func (b *Binder) constrain(r *catalog.Relation, list []declared) error {
	for _, foreign := range []bool{false, true} {
		for _, c := range list {
			var err error
			switch {
			case (c.Contype == ast.CONSTR_FOREIGN) != foreign:
				continue
			case foreign:
				err = b.reference(r, c)
			default:
				err = b.unique(r, c)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// attribute adds DEFERRABLE and its like to the constraint of a column that they stand behind. ok
// is false for other constraints.
func (b *Binder) attribute(c *ast.Constraint, out *tableShape) (ok bool, err error) {
	var last *ast.Constraint
	if n := len(out.declared); n > 0 {
		last = out.declared[n-1].Constraint
	}
	switch c.Contype {
	case ast.CONSTR_ATTR_DEFERRABLE, ast.CONSTR_ATTR_DEFERRED:
		if last == nil {
			return true, b.Errorf(c.Location(), scope.StateSyntax, "misplaced DEFERRABLE clause")
		}
		last.Deferrable = true
		last.Initdeferred = last.Initdeferred || c.Contype == ast.CONSTR_ATTR_DEFERRED
	case ast.CONSTR_ATTR_NOT_DEFERRABLE, ast.CONSTR_ATTR_IMMEDIATE:
	default:
		return false, nil
	}
	return true, nil
}

// actsOnComputed refuses actions of a foreign key that would change a column that is computed.
func (b *Binder) actsOnComputed(r *catalog.Relation, f *catalog.Reference, at int) error {
	if !slices.ContainsFunc(f.Columns, func(i int) bool { return r.Columns[i].Computed }) {
		return nil
	}
	on := ""
	switch {
	case f.OnUpdate != catalog.NoAction && f.OnUpdate != catalog.Restrict:
		on = "ON UPDATE"
	case f.OnDelete == catalog.SetNull || f.OnDelete == catalog.SetDefault:
		on = "ON DELETE"
	default:
		return nil
	}
	return b.Errorf(at, scope.StateSyntax,
		"invalid %s action for foreign key constraint containing generated column", on)
}
