package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// declaredOrInferred returns the type of column i. The parser translates Flink's "name AS
// expression" to a generated column of the type parse.InferredType, which is a text until
// inferTypes has run.
func (b *Binder) declaredOrInferred(
	n *ast.ColumnDef, typeName *ast.TypeName, sh *tableShape, i int,
) (value.Type, error) {
	t, err := b.ColumnType(typeName)
	constraints := scope.Items(n.Constraints)
	if err == nil || !b.KnowsFlink() || len(constraints) != 1 ||
		scope.HasItems(typeName.ArrayBounds) || scope.LastPart(typeName.Names) != parse.InferredType {
		return t, err
	}
	if c, ok := constraints[0].(*ast.Constraint); !ok || c.Contype != ast.CONSTR_GENERATED {
		return t, err
	}
	sh.inferred[i] = true
	return scope.TextType, b.NeedsFlink(n.Location(), "a computed column without a type")
}

// inferTypes gives each column in sh.inferred the type of its expression.
func (b *Binder) inferTypes(r *catalog.Relation, sh *tableShape) error {
	for _, d := range sh.computed {
		if !sh.inferred[d.col] {
			continue
		}
		notices := b.Notices // the expression is bound again later
		s, err := b.Expr(d.expr,
			&expression.Context{Scope: sh.scope, Clause: "column generation expressions"})
		if err == nil {
			s, err = b.DefaultToText(s)
		}
		if b.Notices = notices; err != nil {
			return err
		}
		if s.Type().Kind == value.Record {
			return b.PseudoTypeError(r.Columns[d.col].Name, d.expr.Location())
		}
		r.Columns[d.col].Type, sh.scope.Cols[d.col].Type = s.Type(), s.Type()
	}
	return nil
}

// inlineComments stores the COMMENT clauses of CREATE TABLE, as COMMENT ON would.
func (b *Binder) inlineComments(r *catalog.Relation) error {
	for _, c := range b.Raw.Clauses.Comments {
		if err := b.NeedsFlink(c.At, "COMMENT in CREATE TABLE"); err != nil {
			return err
		}
		if len(c.Text) > catalog.MaxCommentBytes {
			return b.Limitf(c.At, scope.StateProgramLimit, "a comment can have at most %d bytes",
				catalog.MaxCommentBytes)
		}
		b.Pay(len(r.Columns) + len(r.Comments))
		comment := catalog.Comment{Text: c.Text}
		if c.Column != "" {
			i := ColumnNamed(r.Columns, c.Column)
			if i < 0 {
				return b.Errorf(c.At, scope.StateSyntax, "COMMENT belongs to a column or to the table")
			}
			comment.On, comment.Number = catalog.OnColumn, uint32(i)
		}
		r.Comments = r.Comments.With(comment)
	}
	return nil
}

// PhysicalColumns returns those of cols that Flink's INSERT without a column list fills: all but
// the computed ones. In a table without PROCTIME(), PostgreSQL's rule holds, and cols is returned.
func (b *Binder) PhysicalColumns(r *catalog.Relation, cols []int) (physical []int) {
	flink := r.Kind == catalog.Stream
	for _, i := range cols {
		c := r.Columns[i]
		proctime := !c.Computed && c.Type.Kind == value.TimestampTZ && len(c.Default) > 0 &&
			scope.IsProctime(b.StoredExpr(c.Default))
		if flink = flink || proctime; !c.Computed && !proctime {
			physical = append(physical, i)
		}
	}
	if !flink {
		return cols
	}
	return physical
}
