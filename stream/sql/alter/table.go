package alter

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/ddl"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// change is an ALTER statement that is being bound. Its subcommands are applied to next one at a
// time.
type change struct {
	*Binder
	old, next *catalog.Relation
	st        *statement.Alter
	set       map[int]expr.Expr // new column values for existing rows, over the old columns
	at        int

	dropsHistory bool
	added        map[int]catalog.Column // the new columns, as ADD COLUMN declares them
	retyped      []retyped              // the columns whose checks and indexes must be bound again
	recheck      map[string]bool        // the constraints that were dropped, or read such a column
}

// tags maps object types to command tags.
var tags = map[ast.ObjectType]string{
	ast.OBJECT_VIEW: "ALTER VIEW", ast.OBJECT_MATVIEW: "ALTER MATERIALIZED VIEW",
	ast.OBJECT_INDEX: "ALTER INDEX", ast.OBJECT_SEQUENCE: "ALTER SEQUENCE",
}

// Alter binds ALTER TABLE, and the equivalent forms for views, indexes and sequences. All
// subcommands together produce one new definition.
func (b *Binder) Alter(s *ast.AlterTableStmt) (statement.Statement, error) {
	if b.tunesIndex(s) {
		return &statement.Alter{What: cmp.Or(tags[s.Objtype], "ALTER TABLE")}, nil
	}
	c, err := b.begin(s.Relation, s.Objtype, s.MissingOk)
	if err != nil {
		return nil, err
	}
	if c.old == nil {
		return c.st, nil
	}
	cmds := b.commands(s)
	for i, cmd := range cmds {
		b.PayDefinition(c.next)
		if err := c.checkIdentity(cmd); err != nil {
			return nil, err
		}
		if err := c.subcommand(cmd); err != nil {
			return nil, err
		}
		if b.Options.StrictStatements && i+1 < len(cmds) && pass(cmds[i+1]) == passType {
			continue // an expression may be valid only once all its columns have their new types
		}
		if err := c.rebindRetyped(); err != nil {
			return nil, err
		}
	}
	return c.end()
}

// begin looks up the relation and copies its definition. If missingOK is set and the relation does
// not exist, the result has no definitions.
func (b *Binder) begin(n *ast.RangeVar, kind ast.ObjectType, missingOK bool) (*change, error) {
	tag := tags[kind]
	if tag == "" {
		tag = "ALTER TABLE"
	}
	c := &change{
		Binder: b, st: &statement.Alter{What: tag}, set: map[int]expr.Expr{}, at: n.Location(),
		added: map[int]catalog.Column{}, recheck: map[string]bool{},
	}
	if missingOK && b.isMissing(n) {
		b.Notice("00000", "relation \""+n.RelName+"\" does not exist, skipping", "")
		return c, nil
	}
	old, err := b.Relation(n)
	if err != nil {
		return nil, err
	}
	fits := kind != ast.OBJECT_VIEW && kind != ast.OBJECT_MATVIEW ||
		kind == ast.OBJECT_VIEW && old.Kind == catalog.PlainView ||
		kind == ast.OBJECT_MATVIEW && old.Kind == catalog.View
	switch {
	case old.Of != 0:
		return nil, b.Errorf(c.at, scope.StateWrongObject,
			"%q belongs to %q and cannot be altered separately",
			old.Name, b.Catalog.ByID(old.Of).Name)
	case kind == ast.OBJECT_SEQUENCE && old.Kind != catalog.Numbers && b.Options.StrictStatements:
		return nil, b.Errorf(c.at, scope.StateWrongObject, "%q is not a sequence", old.Name)
	case b.Raw.Clauses.Stream && old.Kind != catalog.Stream && b.Options.StrictStatements:
		return nil, b.Errorf(c.at, scope.StateWrongObject, "%q is not a stream", old.Name)
	case !fits && kind == ast.OBJECT_VIEW:
		return nil, b.Errorf(c.at, scope.StateWrongObject, "%q is not a view", old.Name)
	case !fits:
		return nil, b.Errorf(c.at, scope.StateWrongObject, "%q is not a materialized view", old.Name)
	case old.Kind == catalog.View && b.Catalog.ByID(catalog.SuccessorOf(old.ID)) != nil:
		e := b.Errorf(c.at, "55000", "materialized view %q is being replaced", old.Name)
		e.Hint = "Try again when the backfill of its new query has finished."
		return nil, e
	}
	b.Times(4, func() { b.PayDefinition(old) })
	next := *old
	next.Columns, next.Checks = slices.Clone(old.Columns), slices.Clone(old.Checks)
	next.Uniques, next.References = slices.Clone(old.Uniques), slices.Clone(old.References)
	next.Version++
	if old.Kind == catalog.Table || old.Kind == catalog.Stream {
		next.SQL = old.SQL + "; " + b.Raw.Canonical
	}
	if old.Kind == catalog.Table {
		next.KeyName = catalog.KeyName(old) // the key keeps its name if the table is renamed
	}
	c.old, c.next = old, &next
	return c, nil
}

// isMissing reports whether a name refers to neither a relation nor an index.
func (b *Binder) isMissing(n *ast.RangeVar) bool {
	in, name, err := b.ResolveName(n)
	return err != nil || in.Lookup(name) == nil && in.LookupIndex(name) == nil
}

// subcommand binds one subcommand of ALTER TABLE.
func (c *change) subcommand(cmd *ast.AlterTableCmd) error {
	switch cmd.Subtype {
	case ast.AT_ChangeOwner:
		return c.owner(cmd.Newowner)
	case ast.AT_SetStatistics, ast.AT_SetStorage, ast.AT_SetCompression:
		if !c.Options.MoreDDL {
			return nil
		}
		_, err := c.column(cmd.Name)
		return err
	case ast.AT_ClusterOn, ast.AT_DropCluster, ast.AT_SetLogged:
		return nil // ignored, since Weir has only one storage format
	}
	if c.Options.Policies && setsRowSecurity(cmd) {
		return c.rowSecurity(cmd)
	}
	if c.setsViewOptions(cmd) {
		return c.viewOptions(cmd)
	}
	if c.old.Kind != catalog.Table {
		e := c.Errorf(c.at, scope.StateWrongObject, "ALTER action cannot be performed on relation %q",
			c.old.Name)
		e.Detail = "This operation is not supported for " + ddl.KindWord(c.old.Kind) + "s."
		return e
	}
	if known, err := c.history(cmd); known {
		return err
	}
	switch cmd.Subtype {
	case ast.AT_AddColumn:
		return c.addColumn(cmd)
	case ast.AT_DropColumn:
		return c.dropColumn(cmd)
	case ast.AT_ColumnDefault:
		return c.setDefault(cmd)
	case ast.AT_AlterColumnType:
		return c.setType(cmd)
	case ast.AT_DropExpression:
		return c.dropExpression(cmd)
	case ast.AT_AddIdentity, ast.AT_SetIdentity, ast.AT_DropIdentity:
		return c.identity(cmd)
	case ast.AT_DropConstraint:
		c.recheck[cmd.Name] = true
	}
	known, validate, err := c.AlterConstraint(c.next, cmd)
	if err != nil {
		return err
	}
	c.st.Judged = c.st.Judged || validate
	if !known {
		return c.Unsupported(c.at, "this form of ALTER TABLE is", "")
	}
	return nil
}

// column returns the index of a user column in the new definition.
func (c *change) column(name string) (int, error) {
	i := ddl.ColumnNamed(c.next.Columns, name)
	if i < 0 || c.next.Columns[i].Dropped() {
		return 0, c.Errorf(c.at, scope.StateNoColumn, "column %q of relation %q does not exist", name,
			c.next.Name)
	}
	if c.next.Columns[i].Hidden {
		return 0, c.Unsupported(c.at, "changing the system column "+parse.QuoteIdent(name)+" is", "")
	}
	return i, nil
}

func (c *change) owner(n *ast.RoleSpec) (err error) {
	c.next.Owner, err = c.newOwner(c.at, n)
	return err
}

// end validates the new definition and completes the statement.
func (c *change) end() (statement.Statement, error) {
	if len(c.Params) > 0 {
		return nil, c.Errorf(0, scope.StateNoParameter, "parameters are not allowed in a definition")
	}
	if err := c.CheckDefinition(c.next, c.at); err != nil {
		return nil, err
	}
	if err := cmp.Or(c.checkHistory(), c.CheckBlinded(c.old, c.next, c.at)); err != nil {
		return nil, err
	}
	if err := cmp.Or(c.checkSequencesUnused(), c.checkRetypedKeys()); err != nil {
		return nil, err
	}
	c.WarnOfWholeRows(c.old, c.next)
	c.st.Relation, c.st.KeptChecks = c.next, c.keptChecks()
	if len(c.set) == 0 {
		return c.st, nil
	}
	for i, col := range c.next.Columns {
		e := c.set[i]
		if e == nil && i < len(c.old.Columns) {
			e = scope.ColumnAt(i, c.old.Columns[i].Type)
		}
		if e == nil {
			if c.Options.StrictStatements {
				col = c.added[i] // a later SET DEFAULT does not apply to existing rows
			}
			e = c.DefaultOf(c.next, col)
		}
		c.st.Set = append(c.st.Set, e)
	}
	return c.st, nil
}
