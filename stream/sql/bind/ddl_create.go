package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// newDefinition starts the definition of the relation that a CREATE statement creates. exists is
// true if the statement has IF NOT EXISTS and the name is taken.
func (b *binder) newDefinition(
	n *ast.RangeVar, kind catalog.Kind, ifNotExists bool,
) (r *catalog.Relation, exists bool, err error) {
	if !b.rules.Supports(feature.TemporaryTables) &&
		(n.RelPersistence == 't' || n.RelPersistence == 'u') {
		if _, _, err := b.resolveNewName(n); err != nil {
			return nil, false, err
		}
		return nil, false, b.unsupported(n.Location(), "temporary and unlogged relations are",
			"Create an ordinary table, and drop it when you no longer need it.")
	}
	schema, name, err := b.resolveNewName(n) // UNLOGGED is ignored: every table is durable
	if err != nil {
		return nil, false, err
	}
	if schema == catalog.Temporary && kind != catalog.Table && kind != catalog.PlainView {
		return nil, false, b.unsupported(n.Location(), "temporary streams and materialized views are",
			"Use a temporary table or a temporary view.")
	}
	r = &catalog.Relation{
		Schema: schema, Name: name, Kind: kind, Owner: b.opts.Role, Version: 1, SQL: b.raw.Canonical,
		PlanCodec: max(b.rules.PlanCodec(), plan.CodecVersion), Functions: library.Version,
	}
	if b.raw.Clauses.OrReplace {
		return r, false, b.replaces(n, r, ifNotExists)
	}
	if ifNotExists && b.catalog.Within(schema).Lookup(name) != nil {
		b.notice(stateDuplicateTable, "relation \""+name+"\" already exists, skipping", "")
		return r, true, nil
	}
	return r, false, nil
}

// checkDefinition stores the templates of a finished definition and validates it.
func (b *binder) checkDefinition(r *catalog.Relation, at int) error {
	if err := b.applyDomains(r); err != nil {
		return err
	}
	if err := b.checkNamedRowTypes(r); err != nil {
		return err
	}
	b.storeTemplates(r)
	seen := map[string]bool{}
	for _, c := range r.Columns {
		if err := catalog.CheckColumnName(c.Name); err != nil && !c.Hidden {
			return b.positioned(at, err)
		}
		if seen[c.Name] {
			return b.errorf(at, stateDuplicateColumn, "column %q specified more than once", c.Name)
		}
		seen[c.Name] = true
	}
	var err error
	if r.ID != 0 {
		err = catalog.CheckWidth(r)
	} else {
		err = b.catalog.CheckNew(r)
	}
	if err != nil {
		return b.positioned(at, err)
	}
	return nil
}

// tableOptions binds the WITH options of CREATE TABLE or CREATE STREAM, and rejects the PostgreSQL
// clauses that Weir does not support.
func (b *binder) tableOptions(s *ast.CreateStmt, r *catalog.Relation) error {
	at := s.Relation.Location()
	switch {
	case HasItems(s.InhRelations) && s.PartBound == nil:
		return b.unsupported(at, "INHERITS is",
			"Copy the columns with LIKE parent, and combine the tables in a view with UNION ALL.")
	case s.PartSpec != nil || s.PartBound != nil:
		return b.unsupported(at, "partitioning is", hintPartitions)
	case s.OfTypename != nil:
		return b.unsupported(at, "typed tables are", "List the columns.")
	case s.TableSpaceName != "" || s.AccessMethod != "":
		return b.unsupported(at, "TABLESPACE and USING are", hintStorage)
	}
	for _, n := range Items(s.Options) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			continue
		}
		if d.Defname == "connector" {
			return b.unsupported(n.Location(), "WITH (connector = ...) is",
				"Producers sign their batches: send the rows with `weir load`.")
		}
		if b.isBacklogOption(d) {
			if err := b.backlogOption(r, d, false); err != nil {
				return err
			}
			continue
		}
		if known, err := b.streamFlag(r, d); err != nil {
			return err
		} else if known {
			continue
		}
		if known, err := b.idleOption(r, d, false); err != nil {
			return err
		} else if known {
			continue
		}
		if r.Kind == catalog.Stream {
			if known, err := b.retentionOption(&r.Retention, d); known || err != nil {
				if err != nil {
					return err
				}
				continue
			}
		}
		if known, err := b.historyOption(r, d, false); err != nil {
			return err
		} else if !known {
			return b.unknownOption(r, d)
		}
		if d.Defname == "history" && !r.Versioned && b.raw.Clauses.Versioned &&
			!b.rules.Has(legacy.ConflictingDeclarations) {
			return b.errorf(d.Location(), stateSyntax, "conflicting or redundant options")
		}
	}
	b.setHistory(r, r.Versioned || b.raw.Clauses.Versioned)
	if r.Versioned && r.Kind != catalog.Table {
		return b.unsupported(at, "a stream with history is", "A stream already keeps every row.")
	}
	return b.checkHistoryRetention(r, at)
}

// boolOption parses the value of a boolean option. A name without a value means true.
func (b *binder) boolOption(d *ast.DefElem) (bool, error) {
	switch v := d.Arg.(type) {
	case nil:
		return true, nil
	case *ast.Boolean:
		return v.BoolVal, nil
	case *ast.String:
		switch txt.ToLower(v.SVal) {
		case "true", "on":
			return true, nil
		case "false", "off":
			return false, nil
		}
	case *ast.Integer:
		if v.IVal == 0 || v.IVal == 1 {
			return v.IVal == 1, nil
		}
	case *ast.TypeName:
		if name := LastPart(v.Names); name == "on" || name == "off" {
			return name == "on", nil
		}
	}
	return false, b.errorf(d.Location(), stateBadParameter, "%s requires a Boolean value",
		d.Defname)
}

// tableShape collects the contents of the column list of CREATE STREAM or CREATE TABLE.
type tableShape struct {
	scope       *scope
	checks      []check
	defaults    []columnDefault
	computed    []columnDefault // GENERATED ALWAYS AS ... STORED
	inferred    map[int]bool    // the computed columns that take the type of their expression
	key         []int
	keyAt       int
	likes       int              // number of LIKE clauses bound so far
	indexes     []*catalog.Index // indexes copied by LIKE
	keyName     string           // the declared name of the PRIMARY KEY constraint
	constraints []constraintDecl // UNIQUE, EXCLUDE and FOREIGN KEY constraints
}

// check is an unbound CHECK constraint on column col, or on the table if col is negative.
type check struct {
	*ast.Constraint
	col int
}

// columnDefault is the unbound default or generation expression of a column.
type columnDefault struct {
	col  int
	expr ast.Node
}

// shape adds the columns of the column list to r, and then collects the table constraints.
func (b *binder) shape(s *ast.CreateStmt, r *catalog.Relation) (*tableShape, error) {
	out := &tableShape{scope: &scope{tables: []string{r.Name}}, inferred: map[int]bool{}}
	var constraints []*ast.Constraint
	for _, n := range Items(s.TableElts) {
		switch n := n.(type) {
		case *ast.ColumnDef:
			if err := b.columnDef(n, r, out); err != nil {
				return nil, err
			}
		case *ast.Constraint:
			constraints = append(constraints, n)
		case *ast.TableLikeClause:
			b.payDefinition(r)
			if err := b.like(n, r, out); err != nil {
				return nil, err
			}
		default:
			return nil, b.unsupported(n.Location(), "this kind of element in a column list is",
				"List columns, constraints and LIKE.")
		}
	}
	for _, c := range append(constraints, s.Constraints...) {
		if err := b.constraint(c, r, out, -1); err != nil {
			return nil, err
		}
	}
	if len(r.Columns) == 0 {
		return nil, b.errorf(s.Relation.Location(), stateBadTable, "a relation needs a column")
	}
	if err := b.inferTypes(r, out); err != nil {
		return nil, err
	}
	return out, b.inlineComments(r)
}

func (b *binder) columnDef(n *ast.ColumnDef, r *catalog.Relation, out *tableShape) error {
	at := n.Location()
	if n.TypeName == nil {
		return b.errorf(at, stateSyntax, "column %q has no type", n.Colname)
	}
	if isRecordName(n.TypeName) {
		return b.pseudoTypeError(n.Colname, at)
	}
	length, typeName := b.varchar(n.TypeName)
	serial := false
	if b.rules.Supports(feature.Sequences) && r.Kind == catalog.Table {
		typeName, serial = serialType(typeName)
	}
	if !b.rules.Has(legacy.OIDColumnsUnchecked) && b.namesOID(typeName) {
		typeName, out.checks = asBigint(typeName), append(out.checks, check{oidCheck(n), len(r.Columns)})
	}
	t, err := b.declaredOrInferred(n, typeName, out, len(r.Columns))
	if err == nil {
		t, length, err = b.columnCollation(t, length, n.Collclause)
	}
	if err != nil {
		return err
	}
	if !isStorable(t) {
		return b.pseudoTypeError(n.Colname, at)
	}
	if length > 0 {
		out.checks = append(out.checks, check{lengthCheck(n, length), len(r.Columns)})
	}
	if !b.rules.Supports(feature.Collations) && n.Collclause != nil &&
		LastPart(n.Collclause.Collname) != "C" {
		return b.unsupported(at, `collations other than "C" are`, hintUpgrade)
	}
	b.Pay(2*columnTicks + len(r.Columns)/4)
	for _, c := range r.Columns {
		if c.Name == n.Colname {
			return b.errorf(at, stateDuplicateColumn, "column %q specified more than once", c.Name)
		}
	}
	i := len(r.Columns)
	r.Columns = append(r.Columns, catalog.Column{
		Name: n.Colname, Type: t, NotNull: n.IsNotNull, Domain: b.domainNamed(typeName),
	})
	out.scope.cols = append(out.scope.cols, scopeColumn{
		table: r.Name, name: n.Colname, typ: t, index: i,
	})
	if serial {
		if err := b.addSequence(r, i, nil); err != nil {
			return err
		}
	}
	constraints, err := b.columnConstraints(n)
	if err != nil {
		return err
	}
	if !b.rules.Has(legacy.ConflictingDeclarations) && hasConstraint(constraints, ast.CONSTR_NULL) &&
		(n.IsNotNull || hasConstraint(constraints, ast.CONSTR_NOTNULL)) {
		return b.errorf(at, stateSyntax, "conflicting NULL/NOT NULL declarations for column %q",
			n.Colname)
	}
	for _, c := range constraints {
		if err := b.constraint(c, r, out, i); err != nil {
			return err
		}
	}
	if !parse.IsNil(n.RawDefault) {
		out.defaults = append(out.defaults, columnDefault{i, n.RawDefault})
	}
	return nil
}

func hasConstraint(list []*ast.Constraint, kind ast.ConstrType) bool {
	return slices.ContainsFunc(list, func(c *ast.Constraint) bool { return c.Contype == kind })
}

// constraint records a constraint on column col, or on the table if col is negative.
func (b *binder) constraint(
	c *ast.Constraint, r *catalog.Relation, out *tableShape, col int,
) error {
	b.PaySearch(len(out.defaults) + len(out.computed))
	at := c.Location()
	if b.rules.Supports(feature.Constraints) && r.Kind == catalog.Table {
		if ok, err := b.attribute(c, out); ok || err != nil {
			return err
		}
		if b.hasEntries(c) {
			out.constraints = append(out.constraints, constraintDecl{c, col})
			return nil
		}
		if c.Contype == ast.CONSTR_IDENTITY {
			return b.addIdentity(r, col, c)
		}
	}
	if c.Contype == ast.CONSTR_GENERATED && b.rules.Supports(feature.GeneratedColumns) &&
		(r.Kind == catalog.Table || b.rules.Supports(feature.GeneratedStreamColumns)) {
		if slices.ContainsFunc(out.computed, func(d columnDefault) bool { return d.col == col }) {
			return b.errorf(at, stateSyntax,
				"multiple generation clauses specified for column %q of table %q",
				r.Columns[col].Name, r.Name)
		}
		if c.GeneratedWhen != ast.ATTRIBUTE_IDENTITY_ALWAYS {
			return b.errorf(at, stateSyntax,
				"for a generated column, GENERATED ALWAYS must be specified")
		}
		out.computed = append(out.computed, columnDefault{col, c.RawExpr})
		return nil
	}
	switch c.Contype {
	case ast.CONSTR_NULL:
	case ast.CONSTR_NOTNULL:
		if col >= 0 {
			r.Columns[col].NotNull = true
		}
	case ast.CONSTR_CHECK:
		out.checks = append(out.checks, check{c, col})
	case ast.CONSTR_PRIMARY:
		return b.primaryKey(c, r, out, col)
	case ast.CONSTR_DEFAULT:
		for _, d := range out.defaults {
			if d.col == col {
				return b.errorf(at, stateSyntax,
					"multiple default values specified for column %q of table %q",
					r.Columns[col].Name, r.Name)
			}
		}
		out.defaults = append(out.defaults, columnDefault{col, c.RawExpr})
	case ast.CONSTR_UNIQUE:
		hint := "UNIQUE constraints need protocol version 2. Use the PRIMARY KEY instead."
		if r.Kind == catalog.Stream {
			hint = "A stream has no unique constraints. Use a table, or remove duplicates in a view."
		}
		return b.unsupported(at, "UNIQUE is", hint)
	case ast.CONSTR_FOREIGN:
		return b.unsupported(at, "FOREIGN KEY is",
			"Use a table, or find the rows without a parent in a view.")
	case ast.CONSTR_IDENTITY, ast.CONSTR_GENERATED:
		return b.unsupported(at, "GENERATED columns are", "Compute the value in a view.")
	default:
		if b.isExclusion(c) {
			return b.unsupported(at, "EXCLUDE on a stream is", "Use a table.")
		}
		return b.unsupported(at, "this kind of constraint is",
			"Use CHECK, NOT NULL, UNIQUE, PRIMARY KEY or FOREIGN KEY, or check the rule in a trigger.")
	}
	return nil
}

// hasEntries reports whether a constraint of a table becomes a catalog.Unique or catalog.Reference.
func (b *binder) hasEntries(c *ast.Constraint) bool {
	// Rows cannot be stored by a key that may have duplicates.
	deferrableKey := c.Contype == ast.CONSTR_PRIMARY && timingOf(c) != catalog.Immediate &&
		!b.rules.Has(legacy.DeferrableMisapplied)
	return c.Contype == ast.CONSTR_UNIQUE || c.Contype == ast.CONSTR_FOREIGN || deferrableKey ||
		b.isExclusion(c)
}

func (b *binder) primaryKey(
	c *ast.Constraint, r *catalog.Relation, out *tableShape, col int,
) error {
	at := c.Location()
	if out.key != nil {
		return b.errorf(at, stateBadTable, "multiple primary keys for table %q are not allowed",
			r.Name)
	}
	out.keyAt, out.keyName = at, c.Conname
	if col >= 0 {
		out.key = []int{col}
	}
	for _, n := range Items(c.Keys) {
		s, ok := n.(*ast.String)
		if !ok {
			continue
		}
		b.PaySearch(2 * len(r.Columns))
		i := columnNamed(r.Columns, s.SVal)
		if i < 0 {
			return b.errorf(n.Location(), stateNoColumn, "column %q named in key does not exist",
				s.SVal)
		}
		for _, k := range out.key {
			if k == i {
				return b.errorf(n.Location(), stateDuplicateColumn,
					"column %q appears twice in primary key constraint", s.SVal)
			}
		}
		out.key = append(out.key, i)
	}
	for _, k := range out.key {
		r.Columns[k].NotNull = true
	}
	return nil
}

// columnNamed returns the index of the named column, or -1.
func columnNamed(cols []catalog.Column, name string) int {
	for i, c := range cols {
		if c.Name == name {
			return i
		}
	}
	return -1
}

// bindExprs binds the defaults, generation expressions and CHECK constraints in sh.
func (b *binder) bindExprs(r *catalog.Relation, sh *tableShape) error {
	for _, d := range sh.defaults {
		b.PaySearch(len(b.newSequences))
		var err error
		c := &r.Columns[d.col]
		if err := b.checkNoSequence(r, d.col, d.expr.Location()); err != nil {
			return err
		}
		if c.Default, err = b.defaultExpr(d.expr, *c, false); err != nil {
			return err
		}
		if b.hasVolatile && r.Kind == catalog.Stream {
			return b.unsupported(d.expr.Location(), "random values and sequences in a stream are",
				"Let the producer supply the value. The column weir_offset numbers the rows.")
		}
	}
	b.usesNow, b.hasVolatile = false, false // defaults are evaluated by INSERT
	for _, d := range sh.computed {
		r.Columns[d.col].Computed = true
	}
	for _, d := range sh.computed {
		b.Pay(2 * len(r.Columns))
		if err := b.generatedColumn(d.expr, r, d.col, sh.scope); err != nil {
			return err
		}
	}
	b.Pay(2 * len(r.Columns))
	names := make([]string, len(r.Columns))
	types := make([]value.Type, len(r.Columns))
	for i, c := range r.Columns {
		names[i], types[i] = c.Name, c.Type
	}
	for _, c := range sh.checks {
		e, err := b.bindCondition(c.RawExpr, &exprContext{
			scope: sh.scope, clause: "CHECK", noTime: true,
		})
		if err != nil {
			return err
		}
		if err := b.checkExpr(e, types); err != nil {
			return b.positioned(c.Location(), err)
		}
		name, err := b.checkName(r, c, e)
		if err != nil {
			return err
		}
		b.noteTemplate(template{check: true, name: name}, c.RawExpr, e.Type(),
			&exprContext{scope: sh.scope, clause: "CHECK", noTime: true})
		r.Checks = append(r.Checks, catalog.Check{
			Name: name, SQL: expr.Print(e, names), Expr: expr.AppendExpr(nil, e),
		})
	}
	if len(b.params) > 0 {
		return b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	}
	return nil
}

// checkName returns the name of a CHECK constraint. Unless one is declared, it is
// table_column_check if the condition reads one column and table_check otherwise, with a number
// appended if that name is taken.
func (b *binder) checkName(r *catalog.Relation, c check, e expr.Expr) (string, error) {
	taken := func(name string) bool {
		b.payName(r)
		if !b.rules.Has(legacy.CheckNameCollides) && r.ID != 0 && !r.TakesConstraint(name) {
			return true
		}
		return name == catalog.KeyName(r) || slices.ContainsFunc(r.Checks,
			func(o catalog.Check) bool { return o.Name == name })
	}
	if c.Conname != "" {
		if taken(c.Conname) {
			return "", b.errorf(c.Location(), "42710",
				"constraint %q for relation %q already exists", c.Conname, r.Name)
		}
		return c.Conname, nil
	}
	column := ""
	if cols := expr.Columns(e); len(cols) == 1 {
		column = r.Columns[cols[0]].Name
	}
	return b.chooseCheckName(r.Name, column, "check", taken), nil
}
