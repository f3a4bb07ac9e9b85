package bind

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

func (c *alteration) addColumn(cmd *ast.AlterTableCmd) error {
	def, ok := cmd.Def.(*ast.ColumnDef)
	if !ok {
		return c.b.unsupported(c.at, "this form of ADD COLUMN is",
			"Write ADD COLUMN name type, followed by its constraints.")
	}
	if columnNamed(c.next.Columns, def.Colname) >= 0 {
		if !cmd.MissingOk {
			return c.b.errorf(c.at, stateDuplicateColumn, "column %q of relation %q already exists",
				def.Colname, c.next.Name)
		}
		c.b.notice(stateDuplicateColumn, "column \""+def.Colname+"\" of relation \""+c.next.Name+
			"\" already exists, skipping", "")
		return nil
	}
	c.b.payDefinition(c.next)
	fill, validate, err := c.b.addTableColumn(c.next, def)
	if err != nil {
		return err
	}
	last := len(c.next.Columns) - 1
	if c.added[last] = c.next.Columns[last]; fill != nil {
		c.set[last] = fill
	}
	c.st.Verify = c.st.Verify || validate
	return nil
}

func (c *alteration) setDefault(cmd *ast.AlterTableCmd) error {
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	if err := c.checkNotGenerated(i, parse.IsNil(cmd.Def)); err != nil {
		return err
	}
	if c.next.Columns[i].DomainDefault = false; parse.IsNil(cmd.Def) {
		c.next.Columns[i].Default = nil
		c.b.forgetTemplate(cmd.Name)
		return nil
	}
	c.next.Columns[i].Default, err = c.b.alteredDefault(cmd.Def, c.next.Columns[i])
	return err
}

// dropColumn hides a column, and drops the indexes and constraints that include it. A table that
// loses its primary key is stored by row number from then on.
func (c *alteration) dropColumn(cmd *ast.AlterTableCmd) error {
	if cmd.MissingOk && columnNamed(c.next.Columns, cmd.Name) < 0 {
		c.b.notice("00000", "column \""+cmd.Name+"\" of relation \""+c.next.Name+
			"\" does not exist, skipping", "")
		return nil
	}
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	if !c.b.rules.Has(legacy.HistoryLosesKeyColumn) && c.old.Versioned && c.next.Versioned &&
		slices.Contains(c.next.Key, i) {
		return c.b.unsupported(c.at, "dropping a column of the primary key of a table with history is",
			"The versions of a row are found by that key. Drop the history first.")
	}
	if err := c.dropUsers(i, cmd.Behavior == ast.DropCascade); err != nil {
		return err
	}
	if err := c.dropSelfReferences(i, cmd.Behavior == ast.DropCascade); err != nil {
		return err
	}
	if err := c.dropPolicies(i, cmd.Behavior == ast.DropCascade); err != nil {
		return err
	}
	cascade := cmd.Behavior == ast.DropCascade
	if err := cmp.Or(c.dropGenerated(i, cascade), c.checkExclusionsOf(i, cascade)); err != nil {
		return err
	}
	for _, x := range c.b.catalog.Indexes(c.old.ID) {
		if !c.b.rules.Has(legacy.DropColumnRepeatsIndex) && slices.Contains(c.st.Indexes, x.ID) {
			continue // already dropped with an earlier column
		}
		u := c.old.UniqueBy(x.ID)
		if u != nil && slices.Contains(u.Columns, i) || c.predicateReads(x, i) ||
			slices.ContainsFunc(x.Columns, func(k catalog.IndexColumn) bool { return k.Column == i }) {
			c.st.Indexes = append(c.st.Indexes, x.ID)
		}
	}
	c.next.Checks = slices.DeleteFunc(c.next.Checks, func(k catalog.Check) bool {
		return slices.Contains(expr.Columns(checkOf(k)), i)
	})
	c.next.Uniques = slices.DeleteFunc(c.next.Uniques, func(u catalog.Unique) bool {
		return slices.Contains(u.Columns, i) || reads(u.Where, i)
	})
	c.next.References = slices.DeleteFunc(c.next.References, func(f catalog.Reference) bool {
		return slices.Contains(f.Columns, i)
	})
	keyed := slices.Contains(c.next.Key, i)
	c.next.DropColumn(i)
	delete(c.set, i)
	c.st.DropsColumn = c.old.Kind == catalog.Table && c.old.Schema != catalog.Temporary &&
		!c.b.rules.Has(legacy.DroppedColumnsStay)
	c.next.Oldest = c.next.Version
	if keyed {
		c.numberRows()
	}
	return nil
}

// clearDropped rewrites a table with NULL in all its dropped columns, including earlier ones.
func (c *alteration) clearDropped() {
	c.next.SetDroppedCleared(true)
	for i := range c.next.Columns {
		if col := &c.next.Columns[i]; col.Dropped() {
			c.set[i] = expr.Const{T: col.Type}
		}
	}
}

// setType changes the type of a column. Existing rows are rewritten unless only the length changes.
func (c *alteration) setType(cmd *ast.AlterTableCmd) error {
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	if !c.b.rules.Has(legacy.RetypeTwiceAccepted) && c.set[i] != nil && i < len(c.old.Columns) {
		return c.alteredTwice()
	}
	def := cmd.Def.(*ast.ColumnDef)
	if err := c.checkNoPolicyReads(i); err != nil {
		return err
	}
	if err := c.checkRetype(i, def.RawDefault); err != nil {
		return err
	}
	inPredicate, err := c.checkPredicates(i)
	if err != nil {
		return err
	}
	length, name := c.b.varchar(def.TypeName)
	t, err := c.b.columnType(name)
	if err == nil {
		t, length, err = c.b.columnCollation(t, length, def.Collclause)
	}
	if err != nil {
		return err
	}
	if err := c.b.checkColumnUnread(c.old, i, "alter the type of"); err != nil {
		return err
	}
	col := &c.next.Columns[i]
	if !isStorable(t) {
		return c.b.pseudoTypeError(col.Name, c.at)
	}
	if col.DomainDefault {
		col.Default, col.DomainDefault = nil, false
	}
	if col.Domain = c.b.domainNamed(name); col.Domain != 0 || t.HoldsRows() {
		c.st.Verify, c.recheck[catalog.DomainCheckName(i)] = true, true
	}
	checks := c.dropLengthChecks(i)
	// Enums and network addresses are stored as text, but not every text is a valid value.
	parsed := !c.b.rules.Has(legacy.RetypeSkipsValidation) &&
		(col.Type.Read() || t.Read() || t.EnumNumber() != 0)
	if widens(col.Type, t) && !parsed && !inPredicate && parse.IsNil(def.RawDefault) {
		if u := c.users(i); len(u) > 0 {
			return c.usedByViewError(i, u[0])
		}
		col.Type = t
	} else if t != col.Type || !parse.IsNil(def.RawDefault) {
		if err := c.convert(i, t, def.RawDefault); err != nil {
			return err
		}
		if err := c.retype(i, t); err != nil {
			return err
		}
	}
	c.st.Verify = c.st.Verify || length > 0
	c.retyped = append(c.retyped, retyped{i, checks})
	return c.b.addLengthCheck(c.next, i, length)
}

// retyped is a column whose type has changed, with the names of the CHECK constraints that read it.
type retyped struct {
	column int
	checks []string
}

// rebindRetyped binds the indexes and constraints over the columns in c.retyped again.
func (c *alteration) rebindRetyped() error {
	for _, r := range c.retyped {
		if err := c.rebindIndexes(r.column); err != nil {
			return err
		}
		if err := c.rebindPredicates(r.column); err != nil {
			return err
		}
		if err := c.rebind(r.checks, r.column); err != nil {
			return err
		}
	}
	c.retyped = nil
	return nil
}

// widens reports whether every stored value of the text type old is also a valid stored value of
// the text type now.
func widens(old, now value.Type) bool {
	from, padded := old.Length()
	to, padding := now.Length()
	return old != now && old.Kind == value.Text && now.Kind == value.Text && !padded && !padding &&
		!old.IsJSON() && !now.IsJSON() && (to == 0 || from > 0 && from <= to)
}

// usedByViewError returns the error for changing the type of a column that a view reads.
func (c *alteration) usedByViewError(i int, by *catalog.Relation) error {
	e := c.b.errorf(c.at, stateUnsupported, "cannot alter type of a column used by a view or rule")
	e.Detail = c.b.dependent(by) + " depends on column \"" + c.old.Columns[i].Name + "\""
	return e
}

func (c *alteration) alteredTwice() error {
	return c.b.unsupported(c.at, "altering a column twice in one statement is", "Use two statements.")
}

// convert binds the expression that converts the existing values of column i to type t.
func (c *alteration) convert(i int, t value.Type, using ast.Node) error {
	if i >= len(c.old.Columns) || c.set[i] != nil {
		return c.alteredTwice()
	}
	if c.old.Versioned {
		return c.b.unsupported(c.at, "changing the type of a column in a table with history is",
			"Add a column of that type, and drop the old one.")
	}
	s := scalar{expr: ColumnAt(i, c.old.Columns[i].Type)}
	if !parse.IsNil(using) {
		var err error
		ctx := &exprContext{scope: c.b.rowScope(c.old), clause: "transform expression"}
		if s, err = c.b.bindExpr(using, ctx); err != nil {
			return err
		}
	}
	e, err := c.b.coerceAssign(s, t)
	if err != nil {
		name := c.old.Columns[i].Name
		e := c.b.errorf(c.at, stateMismatch,
			"column %q cannot be cast automatically to type %s", name, c.b.typeText(t))
		e.Hint = "You might need to specify \"USING " + parse.QuoteIdent(name) + "::" + t.String() + "\"."
		if !parse.IsNil(using) {
			e.Message = "result of USING clause for column \"" + name +
				"\" cannot be cast automatically to type " + t.String()
			e.Hint = "You might need to add an explicit cast."
		}
		return e
	}
	if u := c.users(i); len(u) > 0 {
		return c.usedByViewError(i, u[0])
	}
	c.set[i] = e
	return c.b.checkAssignedConstants(e)
}

// retype changes the type of a column and coerces its default to the new type.
func (c *alteration) retype(i int, t value.Type) error {
	col := &c.next.Columns[i]
	was := *col
	source, err := c.b.writtenDefault(c.next, i)
	if c.b.inDefault = false; err != nil {
		return err
	}
	col.Type, col.Fill, col.Default = t, nil, nil
	c.next.Oldest = c.next.Version
	if len(was.Default) == 0 {
		return nil
	}
	exprOf := c.b.storedDefault
	if was.Computed {
		exprOf = generationExpr
	}
	if source == nil {
		source = exprOf(was)
		c.b.keepUncast(was)
	}
	if seq := c.b.ownedSequence(c.old, i); seq != nil &&
		!c.b.rules.Has(legacy.RetypeKeepsSerialCast) &&
		bytes.Equal(was.Default, expr.AppendExpr(nil, NextNumber(seq.ID, was.Type))) {
		source = NextNumber(seq.ID, value.Of(value.Int8)) // without the cast to the old type
	}
	c.b.inDefault = !was.Computed
	e, err := c.b.coerceAssign(scalar{expr: source}, t)
	c.b.inDefault = false
	if err != nil {
		return c.b.errorf(c.at, stateMismatch,
			"default for column %q cannot be cast automatically to type %s", col.Name, t)
	}
	if d, ok := c.b.constantOf(e); ok {
		e = expr.Const{D: d, T: t}
	}
	col.Default, err = c.b.encodeExpr(e)
	return err
}
