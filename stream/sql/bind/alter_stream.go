package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/row"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// alterTable binds ALTER TABLE and ALTER STREAM ... ADD COLUMN, SET and RESET (...). All columns
// that a statement adds come with one schema version.
func (b *binder) alterTable(s *ast.AlterTableStmt) (statement.Statement, error) {
	at := s.Relation.Location()
	st := &statement.AlterTable{Stream: b.raw.Clauses.Stream}
	kind := catalog.Table
	if st.Stream {
		kind = catalog.Stream
	}
	if s.MissingOk && b.missing(s.Relation) {
		b.notice("00000", "relation \""+s.Relation.RelName+"\" does not exist, skipping", "")
		return st, nil
	}
	old, err := b.relation(s.Relation)
	if err != nil {
		return nil, err
	}
	if old.Kind != kind {
		return nil, b.errorf(at, stateWrongObject, "%q is not a %s", old.Name, kindWords[kind])
	}
	next := *old
	next.Columns = slices.Clone(old.Columns)
	next.Version++
	next.SQL = old.SQL + "; " + b.raw.Canonical
	for _, n := range Items(s.Cmds) {
		c, ok := n.(*ast.AlterTableCmd)
		if ok && (c.Subtype == ast.AT_SetRelOptions || c.Subtype == ast.AT_ResetRelOptions) {
			if err := b.setOptions(&next, c); err != nil {
				return nil, err
			}
			continue
		}
		def, isColumn := columnOf(c, ok)
		if !isColumn && !b.rules.Supports(feature.AlterTable) {
			return nil, b.unsupported(at, "this form of ALTER is",
				"Only ADD COLUMN and, for a stream, SET (retention = ...) are supported.")
		} else if !isColumn {
			return nil, b.unsupported(at, "this form of ALTER is",
				"ALTER STREAM supports ADD COLUMN, SET (...), RESET (...), RENAME and SET SCHEMA. "+
					"To change the owner of a stream, use ALTER TABLE ... OWNER TO.")
		}
		if err := b.addColumnVersion(&next, def, c.MissingOk); err != nil {
			return nil, err
		}
	}
	if len(next.Columns) == len(old.Columns) {
		if next.Retention == old.Retention && slices.Equal(next.Options, old.Options) {
			return st, nil
		}
		next.Version = old.Version // batches stay as they are
	}
	if err := b.checkDefinition(&next, at); err != nil {
		return nil, err
	}
	if len(b.params) > 0 {
		return nil, b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	}
	st.Relation = &next
	return st, b.checkWholeRows(old, &next)
}

// missing reports whether a name means no relation.
func (b *binder) missing(n *ast.RangeVar) bool {
	if !b.rules.Supports(feature.Schemas) {
		return b.catalog.Lookup(n.RelName) == nil
	}
	in, name, err := b.resolveName(n)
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

// addColumnVersion adds one column to the next version. Rows that there are have its default, which
// is evaluated now.
func (b *binder) addColumnVersion(r *catalog.Relation, n *ast.ColumnDef, missingOK bool) error {
	at := n.Location()
	if columnNamed(r.Columns, n.Colname) >= 0 {
		if missingOK {
			b.notice(stateDuplicateColumn, "column \""+n.Colname+"\" of relation \""+r.Name+
				"\" already exists, skipping", "")
			return nil
		}
		return b.errorf(at, stateDuplicateColumn, "column %q of relation %q already exists",
			n.Colname, r.Name)
	}
	sh := &tableShape{scope: &scope{tables: []string{r.Name}}}
	if err := b.columnDef(n, r, sh); err != nil {
		return err
	}
	if len(sh.checks) > 0 || sh.key != nil || len(sh.computed) > 0 {
		return b.unsupported(at, "a constraint other than NOT NULL on an added column is",
			"Add the column first, and then a CHECK with ADD CONSTRAINT.")
	}
	c := &r.Columns[len(r.Columns)-1]
	c.Since = r.Version
	for _, d := range sh.defaults {
		var err error
		if c.Default, err = b.defaultExpr(d.expr, *c, true); err != nil {
			return err
		}
	}
	checks := len(r.Checks)
	if err := b.applyDomain(r, len(r.Columns)-1); err != nil {
		return err
	} else if len(r.Checks) > checks {
		return b.unsupported(at, "adding a column of a domain with constraints to a stream is",
			"Add a column of the base type, and then a CHECK with ADD CONSTRAINT.")
	}
	if len(c.Default) > 0 {
		fill, err := expr.EvalRow(b.defaultOf(r, *c), nil, b.env())
		if err != nil {
			return b.positioned(at, err)
		}
		c.Fill = row.AppendRowDatums(nil, []value.Datum{fill})
		if len(c.Fill) > maxFillBytes {
			return b.errorf(at, stateProgramLimit,
				"the default of an added column is longer than %d bytes", maxFillBytes)
		}
	}
	if c.NotNull && len(c.Fill) == 0 {
		e := b.errorf(at, "23502", "column %q of relation %q contains null values", n.Colname,
			r.Name)
		e.Hint = "Give the column a DEFAULT for the existing rows."
		return e
	}
	return nil
}

// maxFillBytes is the encoded length of a default that older rows get: each reader of each of them
// makes it.
const maxFillBytes = 1024
