package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// declaredOrInferred returns the type of column i. The parser translates Flink's "name AS
// expression" to a generated column of the type parse.InferredType, which is a text until
// inferTypes has run.
func (b *binder) declaredOrInferred(
	n *ast.ColumnDef, typeName *ast.TypeName, sh *tableShape, i int,
) (value.Type, error) {
	t, err := b.columnType(typeName)
	constraints := Items(n.Constraints)
	if err == nil || !b.knowsFlink() || len(constraints) != 1 ||
		HasItems(typeName.ArrayBounds) || LastPart(typeName.Names) != parse.InferredType {
		return t, err
	}
	if c, ok := constraints[0].(*ast.Constraint); !ok || c.Contype != ast.CONSTR_GENERATED {
		return t, err
	}
	sh.inferred[i] = true
	return textType, b.needsFlink(n.Location(), "a computed column without a type")
}

// inferTypes gives each column in sh.inferred the type of its expression.
func (b *binder) inferTypes(r *catalog.Relation, sh *tableShape) error {
	for _, d := range sh.computed {
		if !sh.inferred[d.col] {
			continue
		}
		notices := b.info.Notices // the expression is bound again later
		s, err := b.bindExpr(d.expr,
			&exprContext{scope: sh.scope, clause: "column generation expressions"})
		if err == nil {
			s, err = b.defaultToText(s)
		}
		if b.info.Notices = notices; err != nil {
			return err
		}
		if !isStorable(s.typ()) {
			return b.pseudoTypeError(r.Columns[d.col].Name, d.expr.Location())
		}
		r.Columns[d.col].Type, sh.scope.cols[d.col].typ = s.typ(), s.typ()
	}
	return nil
}

// inlineComments stores the COMMENT clauses of CREATE TABLE, as COMMENT ON would.
func (b *binder) inlineComments(r *catalog.Relation) error {
	for _, c := range b.raw.Clauses.Comments {
		if err := b.needsFlink(c.At, "COMMENT in CREATE TABLE"); err != nil {
			return err
		}
		if len(c.Text) > catalog.MaxCommentBytes {
			return b.limitf(c.At, stateProgramLimit, "a comment can have at most %d bytes",
				catalog.MaxCommentBytes)
		}
		b.Pay(len(r.Columns) + len(r.Comments))
		comment := catalog.Comment{Text: c.Text}
		if c.Column != "" {
			i := columnNamed(r.Columns, c.Column)
			if i < 0 {
				return b.errorf(c.At, stateSyntax, "COMMENT belongs to a column or to the table")
			}
			comment.On, comment.Number = catalog.OnColumn, uint32(i)
		}
		r.Comments = r.Comments.With(comment)
	}
	return nil
}

// physicalColumns returns those of cols that Flink's INSERT without a column list fills: all but
// the computed ones. In a table without PROCTIME(), PostgreSQL's rule holds, and cols is returned.
func (b *binder) physicalColumns(r *catalog.Relation, cols []int) (physical []int) {
	flink := r.Kind == catalog.Stream
	for _, i := range cols {
		c := r.Columns[i]
		proctime := !c.Computed && c.Type.Kind == value.TimestampTZ && len(c.Default) > 0 &&
			isProctime(b.storedExpr(c.Default))
		if flink = flink || proctime; !c.Computed && !proctime {
			physical = append(physical, i)
		}
	}
	if !flink {
		return cols
	}
	return physical
}
