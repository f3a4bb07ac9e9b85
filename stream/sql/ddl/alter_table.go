package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// AlterTable binds ALTER TABLE and ALTER STREAM ... ADD COLUMN, SET and RESET (...). All columns
// that a statement adds come with one schema version.
func (b *Binder) AlterTable(s *ast.AlterTableStmt) (statement.Statement, error) {
	at := s.Relation.Location()
	st := &statement.AlterTable{Stream: b.Raw.Clauses.Stream}
	kind := catalog.Table
	if st.Stream {
		kind = catalog.Stream
	}
	if s.MissingOk && b.missing(s.Relation) {
		b.Notice("00000", "relation \""+s.Relation.RelName+"\" does not exist, skipping", "")
		return st, nil
	}
	old, err := b.Relation(s.Relation)
	if err != nil {
		return nil, err
	}
	if old.Kind != kind {
		return nil, b.Errorf(at, scope.StateWrongObject, "%q is not a %s", old.Name, kindWords[kind])
	}
	next := *old
	next.Columns = slices.Clone(old.Columns)
	next.Version++
	next.SQL = old.SQL + "; " + b.Raw.Canonical
	for _, n := range scope.Items(s.Cmds) {
		c, ok := n.(*ast.AlterTableCmd)
		if ok && (c.Subtype == ast.AT_SetRelOptions || c.Subtype == ast.AT_ResetRelOptions) {
			if err := b.setOptions(&next, c); err != nil {
				return nil, err
			}
			continue
		}
		def, isColumn := columnOf(c, ok)
		if !isColumn {
			return nil, b.Unsupported(at, "this form of ALTER is", b.alterHint())
		}
		if err := b.addColumn(&next, def, c.MissingOk); err != nil {
			return nil, err
		}
	}
	if len(next.Columns) == len(old.Columns) {
		if next.Retention == old.Retention && slices.Equal(next.Options, old.Options) {
			return st, nil
		}
		next.Version = old.Version // batches stay as they are
	}
	if err := b.CheckDefinition(&next, at); err != nil {
		return nil, err
	}
	if len(b.Params) > 0 {
		return nil, b.Errorf(0, scope.StateNoParameter, "parameters are not allowed in a definition")
	}
	b.WarnOfWholeRows(old, &next)
	st.Relation = &next
	return st, nil
}

// alterHint returns the hint for an unsupported subcommand. With Options.Programs, package alter
// binds ALTER TABLE, so only ALTER STREAM gets here.
func (b *Binder) alterHint() string {
	if !b.Options.Programs {
		return "Only ADD COLUMN and, for a stream, SET (retention = ...) are supported."
	}
	return "ALTER STREAM supports ADD COLUMN, SET (...), RESET (...), RENAME and SET SCHEMA. " +
		"To change the owner of a stream, use ALTER TABLE ... OWNER TO."
}

// missing reports whether a name means no relation.
func (b *Binder) missing(n *ast.RangeVar) bool {
	if !b.Options.Schemas {
		return b.Catalog.Lookup(n.RelName) == nil
	}
	in, name, err := b.ResolveName(n)
	return err != nil || in.Lookup(name) == nil
}

// columnOf is the column that a command adds.
func columnOf(c *ast.AlterTableCmd, ok bool) (*ast.ColumnDef, bool) {
	if !ok || c.Subtype != ast.AT_AddColumn {
		return nil, false
	}
	def, ok := c.Def.(*ast.ColumnDef)
	return def, ok
}

// addColumn adds one column to the next version. Rows that there are have its default, which is
// evaluated now.
func (b *Binder) addColumn(r *catalog.Relation, n *ast.ColumnDef, missingOK bool) error {
	at := n.Location()
	if ColumnNamed(r.Columns, n.Colname) >= 0 {
		if missingOK {
			b.Notice(scope.StateDuplicateColumn, "column \""+n.Colname+"\" of relation \""+r.Name+
				"\" already exists, skipping", "")
			return nil
		}
		return b.Errorf(at, scope.StateDuplicateColumn, "column %q of relation %q already exists",
			n.Colname, r.Name)
	}
	sh := &tableShape{scope: &scope.Scope{Tables: []string{r.Name}}}
	if err := b.columnDef(n, r, sh); err != nil {
		return err
	}
	if len(sh.checks) > 0 || sh.key != nil || len(sh.computed) > 0 {
		return b.Unsupported(at, "a constraint other than NOT NULL on an added column is", "")
	}
	c := &r.Columns[len(r.Columns)-1]
	c.Since = r.Version
	for _, d := range sh.defaults {
		var err error
		if c.Default, err = b.defaultExpr(d.expr, *c, true); err != nil {
			return err
		}
	}
	if len(c.Default) > 0 {
		fill, err := expr.EvalRow(b.DefaultOf(r, *c), nil, b.Env())
		if err != nil {
			return b.At(at, err)
		}
		c.Fill = row.AppendRowDatums(nil, []value.Datum{fill})
		if len(c.Fill) > MaxFillBytes {
			return b.Errorf(at, scope.StateProgramLimit,
				"the default of an added column is longer than %d bytes", MaxFillBytes)
		}
	}
	if c.NotNull && len(c.Fill) == 0 {
		e := b.Errorf(at, "23502", "column %q of relation %q contains null values", n.Colname,
			r.Name)
		e.Hint = "Give the column a DEFAULT for the existing rows."
		return e
	}
	return nil
}

// MaxFillBytes is the encoded length of a default that older rows get: each reader of each of them
// makes it.
const MaxFillBytes = 1024
