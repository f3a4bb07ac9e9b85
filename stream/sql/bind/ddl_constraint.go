package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/value"
)

// constraintDecl is an unbound constraint on column col, or on the table if col is negative.
type constraintDecl struct {
	*ast.Constraint
	col int
}

// constraintColumns returns the indexes of the columns that a constraint names.
func (b *binder) constraintColumns(
	r *catalog.Relation, c constraintDecl, names *ast.NodeList,
) ([]int, error) {
	var out []int
	for _, n := range Items(names) {
		s, ok := n.(*ast.String)
		if !ok {
			continue
		}
		b.PaySearch(2 * len(r.Columns))
		i := columnNamed(r.Columns, s.SVal)
		switch {
		case (i < 0 || r.Columns[i].Hidden) && c.Contype == ast.CONSTR_FOREIGN:
			return nil, b.errorf(n.Location(), stateNoColumn,
				"column %q referenced in foreign key constraint does not exist", s.SVal)
		case i < 0 || r.Columns[i].Hidden:
			return nil, b.errorf(n.Location(), stateNoColumn, "column %q named in key does not exist",
				s.SVal)
		case slices.Contains(out, i) && c.Contype == ast.CONSTR_UNIQUE:
			return nil, b.errorf(n.Location(), stateDuplicateColumn,
				"column %q appears twice in unique constraint", s.SVal)
		case slices.Contains(out, i) && c.Contype == ast.CONSTR_PRIMARY:
			return nil, b.errorf(n.Location(), stateDuplicateColumn,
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
		return catalog.InitiallyDeferred
	case c.Deferrable:
		return catalog.Deferrable
	}
	return catalog.Immediate
}

// chooseCheckName is chooseName for a CHECK constraint.
func (b *binder) chooseCheckName(table, column, label string, taken func(string) bool) string {
	if b.rules.Has(legacy.ConstraintNamesTooLong) {
		return legacyCheckName(table, column, label, taken)
	}
	return chooseName(table, column, label, taken)
}

// chooseName generates a name as PostgreSQL does: table, columns and label, joined by underscores.
// If it is too long, the longer of table and columns is truncated first. If it is taken, a number
// is appended.
func chooseName(table, columns, label string, taken func(string) bool) string {
	for n := 0; ; n++ {
		end := "_" + label
		if n > 0 {
			end += strconv.Itoa(n)
		}
		one, two := len(table), len(columns)
		maxLen := catalog.MaxNameBytes - len(end)
		if two > 0 {
			maxLen--
		}
		for one+two > maxLen {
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

func joinColumnNames(r *catalog.Relation, columns []int) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = r.Columns[c].Name
	}
	return strings.Join(names, "_")
}

// constraintName returns the declared name of a constraint, or generates one. If relation is set,
// as it is for unique constraints, the name must also differ from those of relations and indexes.
func (b *binder) constraintName(
	r *catalog.Relation, c *ast.Constraint, columns, label string, relation bool,
) (string, error) {
	in := b.catalog.Within(r.Schema)
	taken := func(name string) bool {
		b.payName(r)
		return !r.TakesConstraint(name) || relation && (name == r.Name || indexTaken(in, name) ||
			slices.ContainsFunc(r.Uniques, func(u catalog.Unique) bool { return u.Name == name }))
	}
	if c.Conname == "" {
		return chooseName(r.Name, columns, label, taken), nil
	}
	switch {
	case !r.TakesConstraint(c.Conname):
		return "", b.errorf(c.Location(), "42710", "constraint %q for relation %q already exists",
			c.Conname, r.Name)
	case taken(c.Conname):
		return "", b.errorf(c.Location(), stateDuplicateTable, "relation %q already exists",
			c.Conname)
	}
	return c.Conname, nil
}

// unique binds UNIQUE, and a PRIMARY KEY on a table whose rows are stored by row number.
// Like PostgreSQL, it skips an unnamed duplicate of the constraints from r.Uniques[first] on, which
// the same statement has declared.
func (b *binder) unique(r *catalog.Relation, c constraintDecl, first int) error {
	if HasItems(c.Including) || c.Indexname != "" {
		return b.unsupported(c.Location(), "INCLUDE and USING INDEX are",
			"Write UNIQUE (columns). Its index includes all columns.")
	}
	columns, err := b.constraintColumns(r, c, c.Keys)
	if err != nil {
		return err
	}
	u := catalog.Unique{
		Columns: columns, Timing: timingOf(c.Constraint), NullsNotDistinct: c.NullsNotDistinct,
		Primary: c.Contype == ast.CONSTR_PRIMARY,
	}
	duplicate := func(o catalog.Unique) bool {
		return slices.Equal(o.Columns, columns) && o.Timing == u.Timing && !o.Excludes() &&
			o.NullsNotDistinct == u.NullsNotDistinct
	}
	if !b.rules.Has(legacy.DuplicateUniqueKept) && !u.Primary && c.Conname == "" &&
		slices.ContainsFunc(r.Uniques[first:], duplicate) {
		return nil
	}
	named, label := joinColumnNames(r, columns), "key"
	if u.Primary {
		if have, _ := r.PrimaryKey(); have != "" {
			return b.errorf(c.Location(), stateBadTable,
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
func (b *binder) reference(r *catalog.Relation, c constraintDecl) error {
	columns, err := b.constraintColumns(r, c, c.FkAttrs)
	if err != nil {
		return err
	}
	if c.FkMatchtype == ast.FKCONSTR_MATCH_PARTIAL {
		return b.unsupported(c.Location(), "MATCH PARTIAL is", "Use MATCH SIMPLE or MATCH FULL.")
	}
	if err := b.checkNotValid(c.Constraint); err != nil {
		return err
	}
	parent := r
	if !b.namesNewTable(c.Pktable, r) {
		if parent, err = b.relation(c.Pktable); err != nil {
			return err
		}
	}
	if parent.ID == r.ID {
		parent = r
	}
	if parent.Kind != catalog.Table {
		return b.errorf(c.Location(), stateWrongObject, "referenced relation %q is not a table",
			parent.Name)
	}
	f := catalog.Reference{
		Columns: columns, Parent: parent.ID, Timing: timingOf(c.Constraint),
		Full:     c.FkMatchtype == ast.FKCONSTR_MATCH_FULL,
		OnDelete: actionOf(c.FkDelAction), OnUpdate: actionOf(c.FkUpdAction),
	}
	if err := b.checkGeneratedActions(r, &f, c.Location()); err != nil {
		return err
	}
	if f.To, err = b.referencedColumns(parent, c); err != nil {
		return err
	}
	if f.Set, err = b.constraintColumns(r, constraintDecl{c.Constraint, -1},
		c.FkDelSetCols); err != nil {
		return err
	}
	if f.Name, err = b.constraintName(r, c.Constraint, joinColumnNames(r, columns), "fkey",
		false); err != nil {
		return err
	}
	if err := b.checkKeyTypes(r, parent, &f, c.Location()); err != nil {
		return err
	}
	r.References = append(r.References, f)
	return b.checkReference(parent, &f, c.Location())
}

// namesNewTable reports whether a name refers to r, which is not in the catalog yet.
func (b *binder) namesNewTable(n *ast.RangeVar, r *catalog.Relation) bool {
	in, name, err := b.resolveName(n)
	if r.ID != 0 || err != nil || name != r.Name {
		return false
	}
	other, path := in.Lookup(name), in.Path()
	switch {
	case b.rules.Has(legacy.ReferenceSkipsNewTable):
		return other == nil
	case n.SchemaName != "":
		return path[0] == r.Schema
	case other == nil:
		return true
	case !slices.Contains(path, catalog.Temporary):
		path = slices.Insert(path, 0, catalog.Temporary)
	}
	at := slices.Index(path, r.Schema)
	return at >= 0 && at < slices.Index(path, other.Schema)
}

// checkReference rejects a foreign key that would set other columns than its own, or whose parents
// need not be unique within a transaction.
func (b *binder) checkReference(parent *catalog.Relation, f *catalog.Reference, at int) error {
	if b.rules.Has(legacy.ReferenceClausesUnchecked) {
		return nil
	}
	if slices.ContainsFunc(f.Set, func(c int) bool { return !slices.Contains(f.Columns, c) }) {
		return b.errorf(at, "42P10", "ON DELETE SET can name only columns of the foreign key")
	}
	if !sameColumns(parent.Key, f.To) && !slices.ContainsFunc(parent.Uniques, keyOn(f.To)) {
		return b.errorf(at, "55000", "cannot use a deferrable primary key for referenced table %q",
			parent.Name)
	}
	return nil
}

// keyOn returns a test for the unique constraints that a foreign key to the columns can use.
func keyOn(columns []int) func(catalog.Unique) bool {
	return func(u catalog.Unique) bool {
		return u.Timing == catalog.Immediate && u.Where == nil && u.OnColumns() &&
			sameColumns(u.Columns, columns)
	}
}

func actionOf(b byte) catalog.Action {
	if b == 0 {
		return catalog.NoAction
	}
	return catalog.Action(b)
}

// referencedColumns returns the referenced columns of a foreign key: those that it names, or else
// the parent's primary key. They must have a unique constraint.
func (b *binder) referencedColumns(parent *catalog.Relation, c constraintDecl) ([]int, error) {
	_, key := parent.PrimaryKey()
	if !HasItems(c.PkAttrs) {
		if key == nil {
			return nil, b.errorf(c.Location(), stateNoObject,
				"there is no primary key for referenced table %q", parent.Name)
		}
		return key, nil
	}
	to, err := b.constraintColumns(parent, constraintDecl{c.Constraint, -1}, c.PkAttrs)
	if err != nil {
		return nil, err
	}
	if sameColumns(key, to) || slices.ContainsFunc(parent.Uniques, keyOn(to)) {
		return to, nil
	}
	return nil, b.errorf(c.Location(), "42830",
		"there is no unique constraint matching given keys for referenced table %q", parent.Name)
}

// checkKeyTypes checks that equal values in the referencing and referenced columns of a foreign key
// have equal key encodings.
func (b *binder) checkKeyTypes(r, parent *catalog.Relation, f *catalog.Reference, at int) error {
	if len(f.Columns) != len(f.To) {
		return b.errorf(at, "42830",
			"number of referencing and referenced columns for foreign key disagree")
	}
	i := r.Strange(f, parent)
	for k := 0; i < 0 && k < len(f.To) && !b.rules.Has(legacy.ReferenceTypesUnchecked); k++ {
		if !sameSubtype(r.Columns[f.Columns[k]].Type, parent.Columns[f.To[k]].Type) {
			i = k
		}
	}
	if i < 0 {
		return nil
	}
	x, y := r.Columns[f.Columns[i]], parent.Columns[f.To[i]]
	e := b.errorf(at, stateMismatch, "foreign key constraint %q cannot be implemented", f.Name)
	e.Detail = "Key columns " + txt.Quote(x.Name) + " and " + txt.Quote(y.Name) +
		" are of incompatible types: " + x.Type.String() + " and " + y.Type.String() + "."
	return e
}

// sameSubtype tells apart the types of one kind: enums, json and text-backed types, and arrays by
// their elements.
func sameSubtype(x, y value.Type) bool {
	if x.Kind == value.Array {
		return x.Elem == y.Elem && sameSubtype(x.ElemType(), y.ElemType())
	}
	return x.EnumNumber() == y.EnumNumber() && x.Spelling() == y.Spelling() &&
		x.IsJSON() == y.IsJSON()
}

// bindConstraints binds the unique constraints and then the foreign keys of a table whose columns
// and primary key are complete.
func (b *binder) bindConstraints(r *catalog.Relation, list []constraintDecl) error {
	first := len(r.Uniques)
	for _, foreign := range []bool{false, true} {
		for _, c := range list {
			var err error
			switch {
			case (c.Contype == ast.CONSTR_FOREIGN) != foreign:
				continue
			case foreign:
				err = b.reference(r, c)
			case c.Contype == ast.CONSTR_EXCLUSION:
				err = b.exclusion(r, c.Constraint)
			default:
				err = b.unique(r, c, first)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// columnConstraints returns the constraints of a column. Each attribute such as DEFERRABLE
// is merged into the constraint directly before it.
func (b *binder) columnConstraints(n *ast.ColumnDef) (out []*ast.Constraint, _ error) {
	for _, item := range Items(n.Constraints) {
		c, ok := item.(*ast.Constraint)
		if !ok {
			continue
		}
		deferred := c.Contype == ast.CONSTR_ATTR_DEFERRED
		if b.rules.Has(legacy.DeferrableMisapplied) ||
			!deferred && c.Contype != ast.CONSTR_ATTR_DEFERRABLE {
			out = append(out, c)
			continue
		}
		at := len(out) - 1
		if at > 0 && !deferred && out[at].Contype == ast.CONSTR_ATTR_IMMEDIATE {
			at--
		}
		if at < 0 || out[at].Contype != ast.CONSTR_PRIMARY && out[at].Contype != ast.CONSTR_UNIQUE &&
			out[at].Contype != ast.CONSTR_FOREIGN {
			return nil, b.errorf(c.Location(), stateSyntax, "misplaced DEFERRABLE clause")
		}
		out[at].Deferrable, out[at].Initdeferred = true, out[at].Initdeferred || deferred
	}
	return out, nil
}

// attribute applies an attribute such as DEFERRABLE to the preceding column constraint. ok is false
// if c is not an attribute.
func (b *binder) attribute(c *ast.Constraint, out *tableShape) (ok bool, err error) {
	var last *ast.Constraint
	if n := len(out.constraints); n > 0 {
		last = out.constraints[n-1].Constraint
	}
	switch c.Contype {
	case ast.CONSTR_ATTR_DEFERRABLE, ast.CONSTR_ATTR_DEFERRED:
		if last == nil {
			return true, b.errorf(c.Location(), stateSyntax, "misplaced DEFERRABLE clause")
		}
		last.Deferrable = true
		last.Initdeferred = last.Initdeferred || c.Contype == ast.CONSTR_ATTR_DEFERRED
	case ast.CONSTR_ATTR_NOT_DEFERRABLE, ast.CONSTR_ATTR_IMMEDIATE:
	default:
		return false, nil
	}
	return true, nil
}

// checkGeneratedActions rejects referential actions that would change a generated column.
func (b *binder) checkGeneratedActions(r *catalog.Relation, f *catalog.Reference, at int) error {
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
	return b.errorf(at, stateSyntax,
		"invalid %s action for foreign key constraint containing generated column", on)
}
