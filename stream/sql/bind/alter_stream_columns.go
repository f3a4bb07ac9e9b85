package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

const hintNewColumn = "Add a column of that type, and drop the old one."

// changesStreamColumn reports whether a subcommand of ALTER STREAM changes an existing column or a
// constraint.
func (b *binder) changesStreamColumn(cmd *ast.AlterTableCmd) bool {
	return b.rules.Supports(feature.StreamColumnChanges) && slices.Contains([]ast.AlterTableType{
		ast.AT_DropColumn, ast.AT_AlterColumnType, ast.AT_ColumnDefault, ast.AT_SetNotNull,
		ast.AT_DropNotNull, ast.AT_AddConstraint, ast.AT_DropConstraint,
	}, cmd.Subtype)
}

// alterStreamColumns binds an ALTER STREAM that has such a subcommand. Existing rows are neither
// rewritten nor validated.
func (b *binder) alterStreamColumns(s *ast.AlterTableStmt) (statement.Statement, error) {
	c, err := b.begin(s.Relation, s.Objtype, s.MissingOk)
	if err != nil {
		return nil, err
	}
	if c.old == nil {
		return c.st, nil
	}
	if c.st.What = (&statement.AlterTable{Stream: true}).Tag(); c.old.Linked() {
		return nil, b.unsupported(c.at, "changing the columns or constraints of a linked stream is",
			"Read it through a view that has the columns and conditions that you need.")
	}
	for _, cmd := range b.commands(s) {
		b.payDefinition(c.next)
		if err := c.streamSubcommand(cmd); err != nil {
			return nil, err
		}
	}
	if err := c.rebindRetyped(); err != nil {
		return nil, err
	}
	var changes []catalog.Conversion
	for i, was := range c.old.Columns {
		if now := &c.next.Columns[i]; was.Type != now.Type || was.Dropped() != now.Dropped() {
			changes = append(changes, catalog.Conversion{
				Version: c.next.Version, Column: i, From: was.Type, Drops: now.Dropped(),
			})
		}
	}
	if err := c.next.Convert(changes...); err != nil {
		return nil, b.positioned(c.at, err)
	}
	if len(c.next.ShownColumns()) == 0 {
		return nil, b.unsupported(c.at, "a stream without columns is",
			"Add the new column before you drop the last one.")
	}
	c.next.Oldest, c.st.Verify = c.old.Oldest, false
	return c.end()
}

func (c *alteration) streamSubcommand(cmd *ast.AlterTableCmd) error {
	b, i := c.b, columnNamed(c.next.Columns, cmd.Name)
	switch cmd.Subtype {
	case ast.AT_AddColumn:
		return b.addColumnVersion(c.next, cmd.Def.(*ast.ColumnDef), cmd.MissingOk)
	case ast.AT_SetRelOptions, ast.AT_ResetRelOptions:
		return b.setOptions(c.next, cmd)
	case ast.AT_DropColumn:
		marks := func(w catalog.Watermark) bool { return w.Column == i }
		if slices.ContainsFunc(c.next.Watermarks, marks) {
			return b.errorf(c.at, stateDependents,
				"cannot drop column %q because a watermark depends on it", cmd.Name)
		}
		if i >= len(c.old.Columns) {
			return c.alteredTwice()
		}
		return c.dropColumn(cmd)
	case ast.AT_AlterColumnType:
		return c.widenColumn(cmd)
	case ast.AT_ColumnDefault:
		return c.setStreamDefault(cmd)
	case ast.AT_DropNotNull:
		return b.setNotNull(c.next, cmd)
	case ast.AT_SetNotNull:
		return b.unsupported(c.at, "SET NOT NULL on a stream is",
			"Its existing rows may have NULL. Add CHECK ("+parse.QuoteIdent(cmd.Name)+" IS NOT NULL).")
	case ast.AT_AddConstraint:
		n, ok := cmd.Def.(*ast.Constraint)
		if !ok || n.Contype != ast.CONSTR_CHECK {
			return b.unsupported(c.at, "a constraint other than CHECK on a stream is",
				"Use a table for keys, or remove duplicates in a view.")
		}
		err := b.bindExprs(c.next, &tableShape{scope: b.rowScope(c.next), checks: []check{{n, -1}}})
		if err == nil {
			c.next.Checks[len(c.next.Checks)-1].NotValid = true // so a dump adds it after the rows
		}
		return err
	case ast.AT_DropConstraint:
		return c.dropStreamCheck(cmd)
	}
	return b.unsupported(c.at, "ALTER STREAM ... "+subcommandName(cmd)+" is",
		"A stream can add, drop and widen columns, and change its defaults, checks and options.")
}

func (c *alteration) setStreamDefault(cmd *ast.AlterTableCmd) error {
	if err := c.setDefault(cmd); err != nil {
		return err
	}
	code := c.next.Columns[columnNamed(c.next.Columns, cmd.Name)].Default
	if len(code) > 0 && expr.Draws(c.b.storedExpr(code)) {
		return c.b.unsupported(c.at, "random values and sequences in a stream are",
			"Let the producer supply the value. The column weir_offset numbers the rows.")
	}
	return nil
}

// dropStreamCheck drops a constraint, unless it is one of checkGenerated.
func (c *alteration) dropStreamCheck(cmd *ast.AlterTableCmd) error {
	at := slices.IndexFunc(c.next.Checks, func(k catalog.Check) bool { return k.Name == cmd.Name })
	if at >= 0 {
		call, ok := c.b.storedExpr(c.next.Checks[at].Expr).(*expr.Call)
		if ok && strings.HasPrefix(string(call.Fn), "is_not_distinct") && slices.ContainsFunc(
			expr.Columns(call.Args[0]), func(i int) bool { return c.next.Columns[i].Computed }) {
			return c.b.errorf(c.at, stateDependents,
				"cannot drop constraint %q because a generated column requires it", cmd.Name)
		}
	}
	return c.b.dropConstraint(c.next, cmd)
}

// widenColumn binds ALTER COLUMN ... TYPE for a stream.
func (c *alteration) widenColumn(cmd *ast.AlterTableCmd) error {
	i, err := c.column(cmd.Name)
	if err != nil {
		return err
	}
	def := cmd.Def.(*ast.ColumnDef)
	length, name := c.b.varchar(def.TypeName)
	t, err := c.b.columnType(name)
	if err == nil {
		t, length, err = c.b.columnCollation(t, length, def.Collclause)
	}
	if err != nil {
		return err
	}
	was := c.next.Columns[i]
	switch {
	case i >= len(c.old.Columns) || was.Type != c.old.Columns[i].Type:
		return c.alteredTwice()
	case c.b.domainNamed(name) != was.Domain || was.Domain != 0 && t != was.Type:
		return c.b.unsupported(c.at, "changing the domain of a stream's column is", hintNewColumn)
	case length > 0 || !parse.IsNil(def.RawDefault) || was.Computed ||
		t != was.Type && !holdsExactly(t, was.Type):
		return c.b.unsupported(c.at, "a conversion of a stream's rows that can fail or lose values is",
			hintNewColumn)
	case c.old.Corrected() && !storedAlike(was.Type, t):
		return c.b.unsupported(c.at, "this conversion in a stream with corrections is", hintNewColumn)
	}
	if err := cmp.Or(c.checkNoPolicyReads(i), c.checkRetype(i, nil),
		c.b.checkColumnUnread(c.old, i, "alter the type of")); err != nil {
		return err
	}
	if u := c.streamUsers(i, false); len(u) > 0 && t != was.Type {
		return c.usedByViewError(i, u[0])
	}
	c.retyped = append(c.retyped, retyped{i, c.dropLengthChecks(i)})
	if err := c.retype(i, t); err != nil {
		return err
	}
	c.next.Columns[i].Fill = convertedFill(was, func(d value.Datum) value.Datum {
		return catalog.Widen(d, t)
	})
	return nil
}

func convertedFill(c catalog.Column, convert func(value.Datum) value.Datum) []byte {
	old, err := row.DecodeRow([]value.Type{c.Type}, c.Fill)
	if err != nil { // there is none
		return nil
	}
	return row.AppendRowDatums(nil, []value.Datum{convert(old[0])})
}

// holdsExactly reports whether every value of the type from is one of another type t.
func holdsExactly(t, from value.Type) bool {
	digits := map[value.Kind]int{value.Int2: 5, value.Int4: 10, value.Int8: 19}[from.Kind]
	precision, scale := from.NumericModifier()
	if from.Kind == value.Numeric {
		digits = precision - scale
	}
	switch {
	case from.Kind.IsInteger() && t.Kind.IsInteger():
		return from.Kind < t.Kind
	case t.Kind == value.Numeric &&
		(from.Kind.IsInteger() || from.Kind == t.Kind && precision > 0):
		p, s := t.NumericModifier()
		return p == 0 || s >= scale && p-s >= digits
	case from.Kind == value.Float4:
		return t.Kind == value.Float8
	case onlyRenames(from, t):
		return true
	}
	plain := func(t value.Type) bool {
		n, _ := t.Length()
		return n > 0 || t == textType || t == value.UnboundedVarchar()
	}
	return plain(from) && plain(t) && widens(from, t)
}

// storedAlike reports whether widening leaves the encoding of a row as it is.
func storedAlike(from, to value.Type) bool {
	_, scale := from.NumericModifier()
	p, s := to.NumericModifier()
	return from.Kind == to.Kind && (to.Kind != value.Numeric || p == 0 || s == scale) ||
		from.Kind.IsInteger() && to.Kind.IsInteger()
}

// streamUsers is like users for a stream. A dropped column is NULL in new rows, so a view does not
// count if only the operators that it has inherited from an earlier query read it, and cannot fail.
func (c *alteration) streamUsers(col int, dropping bool) (out []*catalog.Relation) {
	cat := c.b.catalog
	own := func(id uint32) bool { return id == c.old.ID || cat.ByID(id).Of == c.old.ID }
	reads := func(r *catalog.Relation) bool {
		return ReadsStreamColumn(cat, c.b.decode(r.Plan), c.old, col)
	}
	for _, r := range cat.All() {
		c.b.PaySearch(1 + len(r.Inputs) + len(r.Uses))
		if len(r.Plan) == 0 || !slices.ContainsFunc(slices.Concat(r.Inputs, r.Uses), own) || !reads(r) {
			continue
		}
		if dropping && r.Kind == catalog.View && r.Options.Get(catalog.OptionCutover) == "" {
			if fresh, err := c.b.replan(cat, r); err == nil && !reads(fresh) &&
				(c.b.rules.Has(legacy.InheritedOperatorsFailOnNull) || !c.failsWithout(r, col)) {
				continue
			}
		}
		out = append(out, r)
	}
	return out
}

// failsWithout reports whether the plan of a view computes anything that can fail from a column of
// the stream.
func (c *alteration) failsWithout(view *catalog.Relation, col int) bool {
	_, fails := plan.Affected(c.b.decode(view.Plan), func(s *plan.Scan, i int) bool {
		own := c.old.StreamColumns(c.b.catalog.ByID(s.Relation), s.Version)
		return own != nil && own[s.Columns[i]] == col
	})
	return fails
}

// ReadsStreamColumn reports whether a plan uses a column of a stream, or of one of its relations.
func ReadsStreamColumn(
	cat *catalog.Catalog, p plan.Node, stream *catalog.Relation, col int,
) (reads bool) {
	usedScans(p, func(s *plan.Scan, used bool) {
		own := stream.StreamColumns(cat.ByID(s.Relation), s.Version)
		reads = reads || used && own != nil &&
			slices.ContainsFunc(s.Columns, func(c int) bool { return own[c] == col })
	})
	return reads
}
