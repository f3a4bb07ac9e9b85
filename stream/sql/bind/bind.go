package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// Bind resolves the names of a statement against a catalog and checks its types. rewriter optimises
// its plans and may be nil. The error is a *parse.Error.
func Bind(
	raw parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) (statement.Statement, error) {
	if opts.Meter.On() {
		cat = cat.Counting(opts.Meter.PayScan)
	}
	if usesPendingCatalog(&raw, opts) {
		cat = cat.Next()
	}
	if v := opts.Variables; v != nil {
		opts.Variables = nil
		return bindBy(withVariables(v), &raw, cat, opts, rewriter)
	}
	return bindBy((*binder).ignoringStorage, &raw, cat, opts, rewriter)
}

// Query is like Bind for the result of parse.Query. It does not refer to the code for DDL and DML,
// so the linker can omit that code. As in proofs, there are no volatile functions or row locks.
func Query(
	raw parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) (statement.Statement, error) {
	return bindBy(func(b *binder) (statement.Statement, error) {
		b.forProof = true
		if err := b.checkClausePlacement(); err != nil {
			return nil, err
		}
		return b.selectStatement(b.raw.Tree.(*ast.SelectStmt))
	}, &raw, cat, opts, rewriter)
}

// bindBy binds a statement with the function by, and fills in its statement.Info.
func bindBy(
	by func(*binder) (statement.Statement, error), raw *parse.Raw, cat *catalog.Catalog,
	opts statement.Options, rewriter func(plan.Node) plan.Node,
) (statement.Statement, error) {
	if raw.Settings != nil {
		opts.Settings, opts.Caller = *raw.Settings, overriding(opts.Caller, raw.Custom)
	}
	if !opts.Rules.Has(legacy.ParenthesesLoseClauses) {
		var err error
		if raw, err = raw.Merged(); err != nil {
			return nil, err
		}
	}
	var missing []catalog.Name
	if opts.Path != nil {
		cat = cat.Along(opts.Path).Noting(func(n catalog.Name) { missing = append(missing, n) })
	}
	b := newBinder(raw, cat, opts, rewriter)
	if len(b.params) > MaxParams {
		return nil, b.limitf(0, stateProgramLimit, "a statement can have at most %d parameters",
			MaxParams)
	}
	if err := b.checkNotShadowed(); err != nil {
		return nil, err
	}
	st, err := by(b)
	if len(b.missingMarkers) > 0 { // whole-row references need marker columns, so bind again
		unmarked := b.missingMarkers
		b = newBinder(raw, cat, opts, rewriter)
		b.markers = unmarked
		st, err = by(b)
	}
	if err == nil {
		err = b.checkBound(st)
	}
	if err != nil {
		return nil, b.asError(err)
	}
	if err := b.completeInfo(st); err != nil {
		return nil, err
	}
	slices.SortFunc(missing, catalog.Name.Compare)
	b.info.Missing = slices.Compact(missing)
	*st.Common() = b.info
	return st, nil
}

// completeInfo adds the other results to b.info, and sorts its lists.
func (b *binder) completeInfo(st statement.Statement) error {
	info := &b.info
	b.useLockedRows()
	b.noteRoutines(st)
	for _, n := range b.raw.Notices {
		if n.UnitAlias != "" {
			if err := b.refuseMisread(legacy.FlinkSpellingsMisread, b.raw.Offset,
				n.UnitAlias+" after an interval, where it could be its unit or the column's name, is",
				"Add AS and a name after the unit, or write AS before the name."); err != nil {
				return err
			}
		}
		info.Notices = append(info.Notices,
			statement.Notice{SQLState: "01000", Message: n.Message, Hint: n.Hint})
	}
	info.Now, info.Role, info.Draws = b.usesNow, b.usesRole, b.hasVolatile
	info.Functions, info.Numbered, info.Collates = b.callsUDF, b.newSequences, b.collates()
	info.Settings, info.Path, info.Cascade = b.opts.Settings, b.opts.Path, b.cascades()
	if q, ok := st.(*statement.Select); ok {
		if len(info.Parts) > 0 {
			info.Draws, info.Sets = true, true
		}
		if q.AsOf != nil && info.Sets && !b.rules.Has(legacy.UnusedClausesIgnored) {
			return b.unsupported(0, "AS OF HEIGHT in a query that changes data is",
				"Read the past state in a query of its own, and write its rows with INSERT or COPY.")
		}
	}
	slices.Sort(info.Bases)
	slices.Sort(info.Views)
	slices.SortFunc(info.Callable, catalog.Name.Compare)
	info.Bases, info.Views = slices.Compact(info.Bases), slices.Compact(info.Views)
	info.Callable = slices.Compact(info.Callable)
	for i, t := range b.params {
		if t.Kind == value.Null {
			return b.errorf(0, stateIndeterminate, "could not determine data type of parameter $%d", i+1)
		}
	}
	info.Params, info.Unbound = b.params, len(b.params) > 0 && b.opts.Args == nil
	return nil
}

// cascades returns the value for Info.Cascade.
func (b *binder) cascades() bool {
	switch s := b.raw.Tree.(type) {
	case *ast.DropStmt:
		return s.Behavior == ast.DropCascade
	case *ast.AlterTableStmt:
		return slices.ContainsFunc(b.commands(s), func(cmd *ast.AlterTableCmd) bool {
			return cmd.Subtype == ast.AT_DropColumn && cmd.Behavior == ast.DropCascade
		})
	}
	return false
}

// checkBound makes the checks that need the entire statement.
func (b *binder) checkBound(st statement.Statement) error {
	// The clauses of a routine's expression belong to its query, which has been bound separately.
	if b.routine == nil || b.routine.query == nil {
		if err := b.checkSystemTimes(); err != nil {
			return err
		}
		if err := b.checkConsumed(); err != nil {
			return err
		}
	}
	if len(b.volatileReads) > 0 {
		err := b.checkVolatileReads(statement.Target(st))
		for i := 0; i < len(b.info.Parts) && err == nil; i++ {
			err = b.checkVolatileReads(statement.Target(b.info.Parts[i].Statement))
		}
		if err != nil {
			return err
		}
	}
	if err := b.checkCopiedBodies(st); err != nil {
		return err
	}
	return b.checkBlobs(st)
}

// usesPendingCatalog reports whether a statement is bound against the pending definitions of views
// that are being replaced, rather than those that currently answer queries (see
// catalog.Catalog.Next).
func usesPendingCatalog(raw *parse.Raw, opts statement.Options) bool {
	switch s := raw.Tree.(type) {
	case *ast.CreateTableAsStmt: // the query of a table runs now, over the current views
		return s.ObjType == ast.OBJECT_MATVIEW || opts.Rules.Has(legacy.TableAsReadsPendingView)
	case *ast.IndexStmt, *ast.DropStmt, *ast.AlterTableStmt:
		return true
	}
	return raw.Clauses.Alter != nil && !raw.Clauses.Alter.Cancel
}

// since returns the first protocol version that has a kind of statement. MERGE and the statements
// of servers and models test their feature themselves, in order to name the version that they need.
func (b *binder) since(tree ast.Stmt) feature.Since {
	switch s := tree.(type) {
	case *ast.CreatePolicyStmt, *ast.AlterPolicyStmt:
		return feature.Policies
	case *ast.DoStmt, *ast.AlterFunctionStmt:
		return feature.Routines
	case *ast.CreateTriggerStmt:
		return feature.Triggers
	case *ast.CreateSchemaStmt:
		return feature.Schemas
	case *ast.CompositeTypeStmt, *ast.CreateDomainStmt, *ast.AlterDomainStmt:
		return feature.UserTypes
	case *ast.AlterDefaultPrivilegesStmt:
		return feature.DefaultPrivileges
	case *ast.GrantRoleStmt:
		return feature.RoleMembership
	case *ast.CreatedbStmt, *ast.AlterDatabaseStmt, *ast.DropdbStmt:
		return feature.PrivateDatabases
	case *ast.CreateRoleStmt, *ast.AlterRoleSetStmt, *ast.DropRoleStmt, *ast.AlterSystemStmt,
		*ast.CallStmt:
		return feature.Members
	case *ast.ViewStmt, *ast.CreateSeqStmt, *ast.AlterSeqStmt, *ast.CreateEnumStmt,
		*ast.AlterEnumStmt, *ast.RenameStmt, *ast.AlterObjectSchemaStmt, *ast.AlterOwnerStmt,
		*ast.CommentStmt, *ast.TruncateStmt, *ast.ConstraintsSetStmt, *ast.RefreshMatViewStmt,
		*ast.VacuumStmt, *ast.ReindexStmt, *ast.ClusterStmt, *ast.CheckPointStmt,
		*ast.CreateForeignServerStmt, *ast.AlterForeignServerStmt:
		return 2
	case *ast.SelectStmt:
		if s.IntoClause != nil {
			return 2
		}
	case *ast.CreateTableAsStmt:
		if s.ObjType != ast.OBJECT_MATVIEW {
			return 2
		}
	case *ast.AlterTableStmt:
		if !b.raw.Clauses.Stream {
			return feature.AlterTable
		}
	case *ast.DropStmt:
		return objectSince[s.RemoveType]
	}
	return 0
}

// objectSince has the first protocol version with each kind of object that version 1 lacks.
var objectSince = map[ast.ObjectType]feature.Since{
	ast.OBJECT_SCHEMA:         feature.Schemas,
	ast.OBJECT_SEQUENCE:       feature.Sequences,
	ast.OBJECT_TYPE:           2,
	ast.OBJECT_DOMAIN:         feature.UserTypes,
	ast.OBJECT_VIEW:           2,
	ast.OBJECT_AGGREGATE:      feature.FunctionKinds,
	ast.OBJECT_FOREIGN_SERVER: feature.Links,
	ast.OBJECT_POLICY:         feature.Policies,
	ast.OBJECT_PROCEDURE:      feature.Routines,
	ast.OBJECT_ROUTINE:        feature.Routines,
	ast.OBJECT_TRIGGER:        feature.Triggers,
}

// bindStatement dispatches on the kind of statement.
func (b *binder) bindStatement() (statement.Statement, error) {
	c := &b.raw.Clauses
	if c.Whole() {
		return b.extensionStatement(c)
	}
	if err := b.checkClausePlacement(); err != nil {
		return nil, err
	}
	if c.CreateModel != nil {
		return b.createModel(c.CreateModel)
	}
	if !b.rules.Supports(b.since(b.raw.Tree)) {
		return b.legacyStatement(b.raw.Tree)
	}
	switch s := b.raw.Tree.(type) {
	case *ast.SelectStmt:
		if s.IntoClause != nil {
			return b.selectInto(s)
		}
		b.topWith = s.WithClause
		return b.selectStatement(s)
	case *ast.InsertStmt:
		b.topWith = s.WithClause
		return b.insert(s)
	case *ast.UpdateStmt:
		b.topWith = s.WithClause
		return b.withPortion(b.update(s))
	case *ast.DeleteStmt:
		b.topWith = s.WithClause
		return b.withPortion(b.deleteRow(s))
	case *ast.MergeStmt:
		b.topWith = s.WithClause
		return b.merge(s)
	case *ast.TruncateStmt:
		return b.truncate(s)
	case *ast.CopyStmt:
		return b.copyRows(s)
	case *ast.ConstraintsSetStmt:
		return b.setConstraints(s)
	case *ast.ExplainStmt:
		return b.explain(s)
	}
	return b.utilityStatement(b.raw.Tree)
}

// utilityStatement continues bindStatement with the statements about roles, calls and maintenance.
func (b *binder) utilityStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.GrantStmt:
		return b.grant(s)
	case *ast.AlterDefaultPrivilegesStmt:
		return b.alterDefaultPrivileges(s)
	case *ast.GrantRoleStmt:
		return b.grantRole(s)
	case *ast.CreateRoleStmt:
		return b.createRole(s)
	case *ast.AlterRoleStmt:
		if b.raw.Clauses.Joint != nil || b.rules.Supports(feature.RoleMembership) {
			return b.alterRoleOptions(s)
		}
	case *ast.AlterRoleSetStmt:
		return b.alterRole(s)
	case *ast.DropRoleStmt:
		return b.dropRole(s)
	case *ast.AlterSystemStmt:
		return b.alterSystem(s)
	case *ast.CreatedbStmt:
		return b.createDatabase(s)
	case *ast.AlterDatabaseStmt:
		return b.alterDatabase(s)
	case *ast.DropdbStmt:
		return &statement.DropDatabase{Name: s.Dbname, Exists: s.MissingOk}, nil
	case *ast.CallStmt:
		return b.callProcedure(s)
	case *ast.DoStmt:
		return b.doBlock(s)
	case *ast.RefreshMatViewStmt:
		if b.opts.Temporary {
			return b.refresh(s)
		}
	case *ast.VacuumStmt, *ast.ReindexStmt, *ast.ClusterStmt, *ast.CheckPointStmt:
		if b.opts.Temporary {
			return b.maintenance(s)
		}
	}
	return b.definitionStatement(tree)
}

// definitionStatement continues bindStatement with the statements that change the catalog.
func (b *binder) definitionStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.CreateSchemaStmt:
		return b.createSchema(s)
	case *ast.CreateStmt:
		if b.raw.Clauses.Stream {
			return b.createStream(s)
		}
		return b.createTable(s)
	case *ast.CreateTableAsStmt:
		if s.ObjType == ast.OBJECT_MATVIEW {
			return b.createView(s)
		}
		return b.createTableAs(s)
	case *ast.ViewStmt:
		return b.createPlainView(s)
	case *ast.IndexStmt:
		return b.createIndex(s)
	case *ast.CreateFunctionStmt:
		return b.createFunction(s)
	case *ast.AlterFunctionStmt:
		return b.alterFunction(s)
	case *ast.CreateTriggerStmt:
		return b.createTrigger(s)
	case *ast.CreateSeqStmt:
		return b.createSequence(s)
	case *ast.CreatePolicyStmt:
		return b.createPolicy(s)
	case *ast.CreateForeignServerStmt:
		return b.createServer(s)
	case *ast.AlterTableStmt:
		if s.Objtype == ast.OBJECT_TYPE && b.rules.Supports(feature.UserTypes) {
			return b.alterAttributes(s)
		}
		if !b.raw.Clauses.Stream ||
			b.rules.Supports(feature.Policies) && slices.ContainsFunc(b.commands(s), setsRowSecurity) {
			return b.alterRelation(s)
		}
		if slices.ContainsFunc(b.commands(s), b.changesStreamColumn) {
			return b.alterStreamColumns(s)
		}
		return b.alterTable(s)
	case *ast.AlterSeqStmt:
		return b.alterSequence(s)
	case *ast.AlterPolicyStmt:
		return b.alterPolicy(s)
	case *ast.AlterForeignServerStmt:
		return b.alterServer(s)
	case *ast.RenameStmt:
		return b.renameObject(s)
	case *ast.AlterObjectSchemaStmt:
		return b.setSchema(s)
	case *ast.AlterOwnerStmt:
		return b.alterOwner(s)
	case *ast.CommentStmt:
		return b.comment(s)
	case *ast.DropStmt:
		return b.drop(s)
	}
	return b.typeStatement(tree)
}

// typeStatement continues definitionStatement with the statements that define types.
func (b *binder) typeStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.CreateEnumStmt:
		return b.createEnum(s)
	case *ast.AlterEnumStmt:
		return b.alterEnum(s)
	case *ast.CompositeTypeStmt:
		return b.createComposite(s)
	case *ast.CreateDomainStmt:
		return b.createDomain(s)
	case *ast.AlterDomainStmt:
		return b.alterDomain(s)
	}
	return b.sessionStatement(tree)
}

// extensionStatement binds the statements that PostgreSQL's grammar does not have.
func (b *binder) extensionStatement(c *parse.Clauses) (statement.Statement, error) {
	if c.Alter != nil {
		return b.alterView(c.Alter)
	}
	if c.Erase != nil && c.Erase.Where != nil {
		return b.eraseKey(c.Erase)
	}
	if c.Erase != nil {
		return b.erase(c.Erase)
	}
	if c.AlterWatermark != nil {
		return b.alterWatermark(c.AlterWatermark)
	}
	if c.CreateModel != nil {
		return b.createModel(c.CreateModel)
	}
	if c.DropModel != nil {
		return b.dropModel(c.DropModel)
	}
	if c.AlterLink != nil {
		return b.alterLink(c.AlterLink)
	}
	if c.Link != nil {
		return nil, b.linkWithoutColumns(c.Link)
	}
	if c.Upload != nil {
		return b.uploadBlob(c.Upload)
	}
	if c.Flush { // a no-op, since writes are visible once their statement returns
		return &statement.Release{What: "FLUSH"}, nil
	}
	return nil, b.unknownStatement()
}

// drop dispatches on the kind of object that DROP names.
func (b *binder) drop(s *ast.DropStmt) (statement.Statement, error) {
	switch s.RemoveType {
	case ast.OBJECT_SCHEMA:
		return b.dropSchema(s)
	case ast.OBJECT_TYPE, ast.OBJECT_DOMAIN:
		return b.dropTypes(s)
	case ast.OBJECT_FUNCTION, ast.OBJECT_AGGREGATE, ast.OBJECT_PROCEDURE, ast.OBJECT_ROUTINE:
		return b.dropFunction(s)
	case ast.OBJECT_TRIGGER:
		return b.dropTrigger(s)
	case ast.OBJECT_INDEX:
		return b.dropIndex(s)
	case ast.OBJECT_POLICY:
		return b.dropPolicy(s)
	case ast.OBJECT_FOREIGN_SERVER:
		return b.dropServers(s)
	}
	return b.dropRelations(s)
}

// checkClausePlacement rejects streaming clauses on statements that do not allow them.
func (b *binder) checkClausePlacement() error {
	c := &b.raw.Clauses
	tree := b.raw.Tree
	if e, ok := tree.(*ast.ExplainStmt); ok {
		if q, ok := e.Query.(ast.Stmt); ok {
			tree = q
		}
	}
	query, isSelect := tree.(*ast.SelectStmt)
	_, isCreate := tree.(*ast.CreateStmt)
	create, isView := tree.(*ast.CreateTableAsStmt)
	grant, isGrant := tree.(*ast.GrantStmt)
	switch {
	case c.AsOf != nil && !isSelect:
		return b.errorf(0, stateSyntax, "AS OF HEIGHT belongs to a query")
	case c.EmitOnClose && !isView:
		return b.errorf(c.EmitAt, stateSyntax,
			"EMIT ON WINDOW CLOSE belongs to CREATE MATERIALIZED VIEW")
	case len(c.Watermarks) > 0 && !(isCreate && c.Stream):
		return b.errorf(c.Watermarks[0].Column.At, stateBadTable, "only a stream has a watermark")
	case (c.Unversioned || len(c.SystemTimes) > 0) && !b.rules.Supports(feature.Histories):
		return b.needsVersion3(0, "this use of a history")
	case c.OrReplace && !isView:
		return b.errorf(0, stateSyntax, "OR REPLACE belongs to CREATE MATERIALIZED VIEW")
	case c.Link != nil && !isCreate:
		return b.errorf(c.Link.At, stateSyntax, "a linked relation cannot have a query")
	case c.Writers != nil && !isGrant:
		return b.errorf(c.Writers[0].At, stateSyntax, "WRITERS belongs to GRANT")
	case b.rules.Has(legacy.UnusedClausesIgnored): // lacks the checks below
	case isView && (c.Stream || c.Versioned):
		return b.unsupported(0, "creating a stream or a table with history from a query is",
			"Create it with a column list and use INSERT ... SELECT, or use CREATE MATERIALIZED VIEW.")
	case c.AsOf != nil && query.IntoClause != nil:
		return b.unsupported(0, "AS OF HEIGHT in a query that changes data is",
			"Read the past state in a query of its own, and write its rows with INSERT or COPY.")
	case c.Writers != nil && grant.Objtype != ast.OBJECT_TABLE:
		return b.errorf(c.Writers[0].At, stateSyntax,
			"WRITERS belongs to GRANT INSERT on a stream")
	case (c.Retained || c.Key != nil) && !(isView && create.ObjType == ast.OBJECT_MATVIEW):
		return b.errorf(0, stateSyntax,
			"FROM RETAINED and the option key belong to CREATE MATERIALIZED VIEW")
	case (c.EmitOnClose || c.OrReplace) && create.ObjType != ast.OBJECT_MATVIEW:
		return b.errorf(c.EmitAt, stateSyntax,
			"EMIT ON WINDOW CLOSE and OR REPLACE belong to CREATE MATERIALIZED VIEW")
	}
	return nil
}
