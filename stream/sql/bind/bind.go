package bind

import (
	"slices"
	"strings"
	"unicode"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql/ddl"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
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
	return bindBy((*Binder).ignoringStorage, &raw, cat, opts, rewriter)
}

// Query is like Bind for the result of parse.Query. It does not refer to the code for DDL and DML,
// so the linker can omit that code.
func Query(
	raw parse.Raw, cat *catalog.Catalog, opts statement.Options, rewriter func(plan.Node) plan.Node,
) (statement.Statement, error) {
	return bindBy(func(b *Binder) (statement.Statement, error) {
		if err := b.checkClausePlacement(); err != nil {
			return nil, err
		}
		return b.SelectStatement(b.Raw.Tree.(*ast.SelectStmt))
	}, &raw, cat, opts, rewriter)
}

// bindBy binds a statement with the function by, and fills in its statement.Info.
func bindBy(
	by func(*Binder) (statement.Statement, error), raw *parse.Raw, cat *catalog.Catalog,
	opts statement.Options, rewriter func(plan.Node) plan.Node,
) (statement.Statement, error) {
	if raw.Settings != nil {
		opts.Settings = *raw.Settings
	}
	if opts.RowOrder {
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
	if len(b.Params) > scope.MaxParams {
		return nil, b.Limitf(0, scope.StateProgramLimit, "a statement can have at most %d parameters",
			scope.MaxParams)
	}
	st, err := by(b)
	if len(b.MissingMarkers) > 0 { // whole-row references need marker columns, so bind again
		unmarked := b.MissingMarkers
		b = newBinder(raw, cat, opts, rewriter)
		b.Markers = unmarked
		st, err = by(b)
	}
	if err == nil {
		err = b.checkBound(st)
	}
	if err != nil {
		return nil, b.AsError(err)
	}
	for _, n := range raw.Notices {
		b.Notices = append(b.Notices,
			statement.Notice{SQLState: "01000", Message: n.Message, Hint: n.Hint})
	}
	info := st.Common()
	slices.Sort(b.Bases)
	info.Role, info.Bases, info.Restricted = b.UsesRole, slices.Compact(b.Bases), b.Restricted
	info.Now, info.Notices, info.Functions = b.UsesNow, b.Notices, b.CallsUDF
	info.Draws, info.Sets, info.Numbered = b.HasVolatile, b.CallsSetval, b.NewSequences
	info.AtCommit, info.Rereads, info.RanksEnums = b.AtCommit, b.Rereads, b.RanksEnums
	info.Settings, info.SettingUses, info.MissesRows = b.Options.Settings, b.SettingUses, b.MissesRows
	info.Collates, info.Converts, info.RoundsKey = b.Collates(), b.Converts, b.RoundsKey
	info.Recalls, info.Parts, info.CTIDs = b.CallsCurrval, b.Parts, b.CTIDs
	if _, ok := st.(*statement.Select); ok && len(b.Parts) > 0 {
		info.Draws, info.Sets = true, true
	}
	if q, ok := st.(*statement.Select); ok && q.AsOf != nil && q.Sets && b.Options.StrictStatements {
		return nil, b.Unsupported(0, "AS OF HEIGHT in a query that changes data is", "")
	}
	slices.Sort(b.Views)
	info.Views, info.LacksEnum = slices.Compact(b.Views), b.LacksEnum
	slices.SortFunc(b.Callable, catalog.Name.Compare)
	info.Callable, info.Bindings = slices.Compact(b.Callable), b.Bindings
	for i, t := range b.Params {
		if t.Kind == value.Null {
			return nil, b.Errorf(0, scope.StateIndeterminate,
				"could not determine data type of parameter $%d", i+1)
		}
	}
	slices.SortFunc(missing, catalog.Name.Compare)
	info.Path, info.Missing = opts.Path, slices.Compact(missing)
	info.Params = b.Params
	info.Unbound = len(b.Params) > 0 && opts.Args == nil
	return st, nil
}

// checkBound makes the checks that need the entire statement.
func (b *Binder) checkBound(st statement.Statement) error {
	if err := b.CheckSystemTimes(); err != nil {
		return err
	}
	if err := b.CheckConsumed(); err != nil {
		return err
	}
	if len(b.VolatileReads) > 0 {
		err := b.CheckVolatileReads(statement.Target(st))
		for i := 0; i < len(b.Parts) && err == nil; i++ {
			err = b.CheckVolatileReads(statement.Target(b.Parts[i].Statement))
		}
		if err != nil {
			return err
		}
	}
	return b.checkBlobs(st)
}

// usesPendingCatalog reports whether a statement is bound against the pending definitions of views
// that are being replaced, rather than those that currently answer queries (see
// catalog.Catalog.Next).
func usesPendingCatalog(raw *parse.Raw, opts statement.Options) bool {
	switch s := raw.Tree.(type) {
	case *ast.CreateTableAsStmt: // the query of a table runs now, over the current views
		return s.ObjType == ast.OBJECT_MATVIEW || !opts.CompleteViews
	case *ast.IndexStmt, *ast.DropStmt, *ast.AlterTableStmt:
		return true
	}
	return raw.Clauses.Alter != nil
}

// statement dispatches on the kind of statement.
func (b *Binder) statement() (statement.Statement, error) {
	c := &b.Raw.Clauses
	if c.Whole() {
		return b.extensionStatement(c)
	}
	if err := b.checkClausePlacement(); err != nil {
		return nil, err
	}
	if c.CreateModel != nil {
		return b.createModel(c.CreateModel)
	}
	if b.Options.Programs {
		if st, err := b.compatStatement(b.Raw.Tree); st != nil || err != nil {
			return st, err
		}
	}
	switch s := b.Raw.Tree.(type) {
	case *ast.SelectStmt:
		b.TopWith = s.WithClause
		return b.SelectStatement(s)
	case *ast.InsertStmt:
		b.TopWith = s.WithClause
		return b.Insert(s)
	case *ast.UpdateStmt:
		b.TopWith = s.WithClause
		return b.Update(s)
	case *ast.DeleteStmt:
		b.TopWith = s.WithClause
		return b.DeleteRow(s)
	case *ast.MergeStmt:
		b.TopWith = s.WithClause
		return b.Merge(s)
	case *ast.CreateStmt:
		if c.Stream {
			return b.CreateStream(s)
		}
		return b.CreateTable(s)
	case *ast.CreateTableAsStmt:
		return b.createView(s)
	case *ast.ViewStmt:
		return nil, b.Unsupported(b.Raw.Offset, "CREATE VIEW is",
			"Use CREATE MATERIALIZED VIEW: its rows are kept up to date and can be proven.")
	case *ast.CreateFunctionStmt:
		return b.createFunction(s)
	case *ast.AlterTableStmt:
		return b.AlterTable(s)
	case *ast.IndexStmt:
		return b.CreateIndex(s)
	case *ast.DropStmt:
		return b.drop(s)
	case *ast.ExplainStmt:
		return b.explain(s)
	case *ast.CopyStmt:
		return b.CopyRows(s)
	case *ast.GrantStmt:
		return b.Grant(s)
	}
	if s, ok := b.Raw.Tree.(*ast.CreateSchemaStmt); ok && (b.Options.Schemas || b.ensuresPublic(s)) {
		return b.CreateSchema(s)
	}
	if b.Options.Members {
		if st, err := b.memberStatement(b.Raw.Tree); st != nil || err != nil {
			return st, err
		}
	}
	return b.session(b.Raw.Tree)
}

// extensionStatement binds the statements that PostgreSQL's grammar does not have.
func (b *Binder) extensionStatement(c *parse.Clauses) (statement.Statement, error) {
	if c.Alter != nil {
		return b.AlterView(c.Alter)
	}
	if c.Erase != nil && c.Erase.Where != nil {
		return b.EraseKey(c.Erase)
	}
	if c.Erase != nil {
		return b.Erase(c.Erase)
	}
	if c.AlterWatermark != nil {
		return b.AlterWatermark(c.AlterWatermark)
	}
	if c.CreateModel != nil {
		return b.createModel(c.CreateModel)
	}
	if c.DropModel != nil {
		return b.DropModel(c.DropModel)
	}
	if c.AlterLink != nil {
		return b.AlterLink(c.AlterLink)
	}
	if c.Link != nil {
		return nil, b.LinkWithoutColumns(c.Link)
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
func (b *Binder) drop(s *ast.DropStmt) (statement.Statement, error) {
	switch {
	case s.RemoveType == ast.OBJECT_SCHEMA && b.Options.Schemas:
		return b.DropSchema(s)
	case s.RemoveType == ast.OBJECT_TYPE && b.Options.Programs:
		return b.DropTypes(s)
	}
	return b.Drop(s)
}

// ensuresPublic reports whether s is CREATE SCHEMA IF NOT EXISTS public. Applications send it, and
// it is accepted even without schemas, since every network has that schema.
func (b *Binder) ensuresPublic(s *ast.CreateSchemaStmt) bool {
	return !b.Options.Former && s.IfNotExists && s.Schemaname == catalog.PublicName
}

// compatStatement binds the statements that Options.Programs enables. It returns nil for all
// others.
func (b *Binder) compatStatement(tree ast.Stmt) (statement.Statement, error) {
	if b.Options.Policies {
		if st, err := b.PolicyStatement(tree); st != nil || err != nil {
			return st, err
		}
	}
	switch s := tree.(type) {
	case *ast.SelectStmt:
		if s.IntoClause != nil {
			return b.SelectInto(s)
		}
	case *ast.CreateTableAsStmt:
		if s.ObjType != ast.OBJECT_MATVIEW {
			return b.CreateTableAs(s)
		}
	case *ast.ViewStmt:
		return b.createPlainView(s)
	case *ast.AlterTableStmt:
		if !b.Raw.Clauses.Stream {
			return b.Alter(s)
		}
	case *ast.RenameStmt:
		return b.Rename(s)
	case *ast.AlterObjectSchemaStmt:
		return b.SetSchema(s)
	case *ast.RefreshMatViewStmt:
		if b.Options.Temporary {
			return b.refresh(s)
		}
	case *ast.VacuumStmt, *ast.ReindexStmt, *ast.ClusterStmt, *ast.CheckPointStmt:
		if b.Options.Temporary {
			return b.maintenance(s)
		}
	case *ast.TruncateStmt:
		return b.Truncate(s)
	case *ast.CommentStmt:
		return b.Comment(s)
	case *ast.CreateSeqStmt:
		return b.Sequences().Create(s)
	case *ast.AlterSeqStmt:
		return b.Sequences().Alter(s)
	case *ast.CreateEnumStmt:
		return b.CreateEnum(s)
	case *ast.AlterEnumStmt:
		return b.AlterEnum(s)
	case *ast.AlterOwnerStmt:
		return b.Owner(s)
	}
	return b.ServerStatement(tree)
}

// memberStatement binds the statements that Options.Members enables. It returns nil for all others.
func (b *Binder) memberStatement(tree ast.Stmt) (statement.Statement, error) {
	switch s := tree.(type) {
	case *ast.CreateRoleStmt:
		return b.CreateRole(s)
	case *ast.AlterRoleSetStmt:
		return b.AlterRole(s)
	case *ast.DropRoleStmt:
		return b.DropRole(s)
	case *ast.AlterSystemStmt:
		return b.AlterSystem(s)
	case *ast.CallStmt:
		return b.Call(s)
	case *ast.ConstraintsSetStmt:
		if b.Options.Programs {
			return b.SetConstraints(s)
		}
	}
	return nil, nil
}

// checkClausePlacement rejects streaming clauses on statements that do not allow them.
func (b *Binder) checkClausePlacement() error {
	c := &b.Raw.Clauses
	tree := b.Raw.Tree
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
		return b.Errorf(0, scope.StateSyntax, "AS OF HEIGHT belongs to a query")
	case c.EmitOnClose && !isView:
		return b.Errorf(c.EmitAt, scope.StateSyntax,
			"EMIT ON WINDOW CLOSE belongs to CREATE MATERIALIZED VIEW")
	case len(c.Watermarks) > 0 && !(isCreate && c.Stream):
		return b.Errorf(c.Watermarks[0].Column.At, scope.StateBadTable, "only a stream has a watermark")
	case (c.Unversioned || len(c.SystemTimes) > 0) && !b.Options.Histories:
		return b.NeedsVersion3(0, "this use of a history")
	case c.OrReplace && !isView:
		return b.Errorf(0, scope.StateSyntax, "OR REPLACE belongs to CREATE MATERIALIZED VIEW")
	case c.Link != nil && !isCreate:
		return b.Errorf(c.Link.At, scope.StateSyntax, "a linked relation cannot have a query")
	case c.Writers != nil && !isGrant:
		return b.Errorf(c.Writers[0].At, scope.StateSyntax, "WRITERS belongs to GRANT")
	case !b.Options.StrictStatements:
	case isView && (c.Stream || c.Versioned):
		return b.Unsupported(0, "creating a stream or a table with history from a query is",
			"Create it with a column list and use INSERT ... SELECT, or use CREATE MATERIALIZED VIEW.")
	case c.AsOf != nil && query.IntoClause != nil:
		return b.Unsupported(0, "AS OF HEIGHT in a query that changes data is", "")
	case c.Writers != nil && grant.Objtype != ast.OBJECT_TABLE:
		return b.Errorf(c.Writers[0].At, scope.StateSyntax,
			"WRITERS belongs to GRANT INSERT on a stream")
	case (c.Retained || c.Key != nil) && !(isView && create.ObjType == ast.OBJECT_MATVIEW):
		return b.Errorf(0, scope.StateSyntax,
			"FROM RETAINED and the option key belong to CREATE MATERIALIZED VIEW")
	case (c.EmitOnClose || c.OrReplace) && create.ObjType != ast.OBJECT_MATVIEW:
		return b.Errorf(c.EmitAt, scope.StateSyntax,
			"EMIT ON WINDOW CLOSE and OR REPLACE belong to CREATE MATERIALIZED VIEW")
	}
	return nil
}

// insteadOf maps the first words of unsupported PostgreSQL statements to hints.
var insteadOf = map[string]string{
	"TRUNCATE": "Use DELETE FROM.",
	"PREPARE":  "Drivers prepare statements through the protocol.",
	"EXECUTE":  "Drivers prepare statements through the protocol.",
	"DECLARE":  "Drivers read results in parts through the protocol.",
	"FETCH":    "Drivers read results in parts through the protocol.",
	"VACUUM":   "Weir does not need it.",
	"ANALYZE":  "Weir does not need it.",
	"REINDEX":  "Weir does not need it.",
	"CLUSTER":  "Weir does not need it.",

	"REFRESH MATERIALIZED": "Weir does not need it: views are updated in every block.",
	"CREATE SCHEMA":        "There is one schema, public.",
	"CREATE TYPE":          "Use text with a CHECK, or jsonb.",
	"CREATE SEQUENCE":      "Number the rows where you insert them.",
	"CREATE POLICY":        "It needs protocol version 3.",
	"CREATE TRIGGER":       ddl.UseViews,
	"CREATE RULE":          ddl.UseViews,
	"DO":                   "Send the statements one by one. " + ddl.UseViews,
}

// unknownStatement returns the error for an unsupported statement, named by its first words.
func (b *Binder) unknownStatement() error {
	words := strings.FieldsFunc(strings.ToUpper(b.Raw.Canonical), func(r rune) bool {
		return !unicode.IsLetter(r)
	})
	if len(words) == 0 {
		return b.Unsupported(b.Raw.Offset, "this statement is", "")
	}
	for len(words) > 2 && words[0] == "CREATE" &&
		slices.Contains([]string{"OR", "REPLACE", "CONSTRAINT"}, words[1]) {
		words = slices.Delete(words, 1, 2)
	}
	name := words[0]
	switch name {
	case "CREATE", "ALTER", "DROP", "REFRESH":
		name = strings.Join(words[:min(2, len(words))], " ")
	}
	hint := insteadOf[name]
	if name == "CREATE AGGREGATE" && b.Options.MoreFunctions {
		return b.Unsupported(b.Raw.Offset, "CREATE AGGREGATE with SFUNC is", ddl.AggregateHint)
	}
	if name == "REFRESH MATERIALIZED" {
		name += " VIEW"
	}
	return b.Unsupported(b.Raw.Offset, name+" is", hint)
}
