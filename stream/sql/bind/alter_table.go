package bind

import (
	"cmp"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// alteration is an ALTER statement that is being bound. Its subcommands are applied to next one at
// a time.
type alteration struct {
	b         *binder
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

// alterRelation binds ALTER TABLE, and the equivalent forms for views, indexes and sequences. All
// subcommands together produce one new definition.
func (b *binder) alterRelation(s *ast.AlterTableStmt) (statement.Statement, error) {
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
		b.payDefinition(c.next)
		if err := c.checkIdentity(cmd); err != nil {
			return nil, err
		}
		if err := c.subcommand(cmd); err != nil {
			return nil, err
		}
		if !b.rules.Has(legacy.RetypeRebindsEarly) && i+1 < len(cmds) && pass(cmds[i+1]) == passType {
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
func (b *binder) begin(n *ast.RangeVar, kind ast.ObjectType, missingOK bool) (*alteration, error) {
	tag := tags[kind]
	if tag == "" {
		tag = "ALTER TABLE"
	}
	c := &alteration{
		b: b, st: &statement.Alter{What: tag}, set: map[int]expr.Expr{}, at: n.Location(),
		added: map[int]catalog.Column{}, recheck: map[string]bool{},
	}
	if missingOK && b.isMissing(n) {
		b.notice("00000", "relation \""+n.RelName+"\" does not exist, skipping", "")
		return c, nil
	}
	old, err := b.relation(n)
	if err != nil {
		return nil, err
	}
	fits := kind != ast.OBJECT_VIEW && kind != ast.OBJECT_MATVIEW ||
		kind == ast.OBJECT_VIEW && old.Kind == catalog.PlainView ||
		kind == ast.OBJECT_MATVIEW && old.Kind == catalog.View
	switch {
	case old.Of != 0:
		return nil, b.errorf(c.at, stateWrongObject,
			"%q belongs to %q and cannot be altered separately",
			old.Name, b.catalog.ByID(old.Of).Name)
	case kind == ast.OBJECT_SEQUENCE && old.Kind != catalog.Numbers &&
		!b.rules.Has(legacy.AlterIgnoresKind):
		return nil, b.errorf(c.at, stateWrongObject, "%q is not a sequence", old.Name)
	case b.raw.Clauses.Stream && old.Kind != catalog.Stream && !b.rules.Has(legacy.AlterIgnoresKind):
		return nil, b.errorf(c.at, stateWrongObject, "%q is not a stream", old.Name)
	case !fits && kind == ast.OBJECT_VIEW:
		return nil, b.errorf(c.at, stateWrongObject, "%q is not a view", old.Name)
	case !fits:
		return nil, b.errorf(c.at, stateWrongObject, "%q is not a materialized view", old.Name)
	case old.Kind == catalog.View && b.catalog.ByID(catalog.SuccessorOf(old.ID)) != nil:
		e := b.errorf(c.at, "55000", "materialized view %q is being replaced", old.Name)
		e.Hint = "Try again when the backfill of its new query has finished."
		return nil, e
	}
	b.Times(4, func() { b.payDefinition(old) })
	next := *old
	next.Columns, next.Checks = slices.Clone(old.Columns), slices.Clone(old.Checks)
	next.Uniques, next.References = slices.Clone(old.Uniques), slices.Clone(old.References)
	next.Version++
	if old.Kind == catalog.Table || old.Kind == catalog.Stream {
		next.SQL = old.SQL + "; " + b.raw.Canonical
	}
	if old.Kind == catalog.Table {
		next.KeyName = catalog.KeyName(old) // the key keeps its name if the table is renamed
	}
	c.old, c.next = old, &next
	return c, nil
}

// isMissing reports whether a name refers to neither a relation nor an index.
func (b *binder) isMissing(n *ast.RangeVar) bool {
	in, name, err := b.resolveName(n)
	return err != nil || in.Lookup(name) == nil && in.LookupIndex(name) == nil
}

// subcommand binds one subcommand of ALTER TABLE.
func (c *alteration) subcommand(cmd *ast.AlterTableCmd) error {
	cmd, err := c.takeOptions(cmd)
	if cmd == nil {
		return err
	}
	switch cmd.Subtype {
	case ast.AT_ChangeOwner:
		return c.owner(cmd.Newowner)
	case ast.AT_SetStatistics, ast.AT_SetStorage, ast.AT_SetCompression:
		if !c.b.rules.Supports(feature.StorageParameters) {
			return nil
		}
		_, err := c.column(cmd.Name)
		return cmp.Or(err, c.checkStorage(cmd))
	case ast.AT_ClusterOn:
		return c.checkStorage(cmd)
	case ast.AT_DropCluster, ast.AT_SetLogged:
		return nil // ignored, since Weir has only one storage format
	}
	if c.b.rules.Supports(feature.Policies) && setsRowSecurity(cmd) {
		return c.rowSecurity(cmd)
	}
	if c.setsPlainViewOptions(cmd) {
		return c.plainViewOptions(cmd)
	}
	if c.setsViewOptions(cmd) {
		return c.viewOptions(cmd)
	}
	if c.old.Kind == catalog.PlainView && cmd.Subtype == ast.AT_ColumnDefault &&
		c.b.rules.Supports(feature.UpdatableViews) {
		return c.setViewDefault(cmd)
	}
	if c.old.Kind != catalog.Table {
		e := c.b.errorf(c.at, stateWrongObject, "ALTER action cannot be performed on relation %q",
			c.old.Name)
		e.Detail = "This operation is not supported for " + kindWord(c.old.Kind) + "s."
		return e
	}
	if triggerStates[cmd.Subtype] != 0 && c.b.rules.Supports(feature.Triggers) {
		return c.enableTriggers(cmd)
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
	}
	return c.constraint(cmd)
}

// constraint binds any other subcommand, which must concern constraints.
func (c *alteration) constraint(cmd *ast.AlterTableCmd) error {
	if cmd.Subtype == ast.AT_DropConstraint {
		if c.recheck[cmd.Name] = true; c.dropsStorageKey(cmd.Name) {
			return c.dropStorageKey(cmd)
		}
	}
	known, validate, err := c.b.alterConstraint(c.next, cmd)
	if err != nil {
		return err
	}
	c.st.Verify = c.st.Verify || validate
	if !known {
		return c.b.unsupportedSubcommand(c.at, cmd)
	}
	return nil
}

// column returns the index of a user column in the new definition.
func (c *alteration) column(name string) (int, error) {
	i := columnNamed(c.next.Columns, name)
	if i < 0 || c.next.Columns[i].Dropped() {
		return 0, c.b.errorf(c.at, stateNoColumn, "column %q of relation %q does not exist", name,
			c.next.Name)
	}
	if c.next.Columns[i].Hidden {
		return 0, c.b.unsupported(c.at, "changing the system column "+parse.QuoteIdent(name)+" is",
			"Add a column of your own.")
	}
	return i, nil
}

func (c *alteration) owner(n *ast.RoleSpec) (err error) {
	c.next.Owner, err = c.b.newOwner(c.at, n)
	return err
}

// end validates the new definition and completes the statement.
func (c *alteration) end() (statement.Statement, error) {
	if len(c.b.params) > 0 {
		return nil, c.b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	}
	if c.next.HasTriggers() {
		if err := c.editTriggers(c.followColumns); err != nil {
			return nil, err
		}
	}
	var renamed []*catalog.Relation // sequences
	if c.old.Sequence != nil && c.next.Named() != c.old.Named() {
		renamed = append(renamed, c.old)
	} else if c.next.Schema != c.old.Schema && c.b.rules.Supports(feature.Triggers) {
		renamed = c.b.catalog.Owned(c.old.ID) // they move with their table
	}
	for _, s := range renamed {
		if err := c.b.checkNotInWhen(s.ID, s.Name); err != nil {
			return nil, err
		}
	}
	if err := c.b.checkDefinition(c.next, c.at); err != nil {
		return nil, err
	}
	if err := cmp.Or(c.checkHistory(), c.b.checkBlinded(c.old, c.next, c.at)); err != nil {
		return nil, err
	}
	if err := cmp.Or(c.checkSequencesUnused(), c.checkRetypedKeys()); err != nil {
		return nil, err
	}
	if err := c.b.checkWholeRows(c.old, c.next); err != nil {
		return nil, err
	}
	c.st.Relation, c.st.KeptChecks = c.next, c.keptChecks()
	if c.st.DropsColumn && !c.next.Versioned {
		c.clearDropped()
	}
	c.st.Set = c.newRow(c.set)
	c.st.Keyed = c.keyed()
	return c.st, nil
}

// newRow returns statement.Alter.Set, given the values of the columns that change.
func (c *alteration) newRow(set map[int]expr.Expr) (row []expr.Expr) {
	if len(set) == 0 {
		return nil
	}
	for i, col := range c.next.Columns {
		e := set[i]
		if e == nil && i < len(c.old.Columns) {
			e = ColumnAt(i, c.old.Columns[i].Type)
		}
		if e == nil {
			if !c.b.rules.Has(legacy.AddedColumnTakesLaterDefault) {
				col = c.added[i] // a later SET DEFAULT does not apply to existing rows
			}
			e = c.b.defaultOf(c.next, col)
		}
		row = append(row, e)
	}
	return row
}
