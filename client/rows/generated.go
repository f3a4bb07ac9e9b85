package rows

import (
	"encoding/hex"
	"fmt"
	"slices"

	"weir/stream/batch"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/value"
)

// generated is a generated column of a stream.
type generated struct {
	column int
	expr   expr.Expr
}

// readGenerated decodes the expressions of the generated columns.
func (s *Schema) readGenerated() error {
	for i, c := range s.Relation.Columns {
		if c.Generated == "" {
			continue
		}
		var e expr.Expr
		code, err := hex.DecodeString(c.Generated)
		if err == nil {
			e, _, err = expr.DecodeExpr(code)
		}
		if err == nil {
			err = expr.Check(e, s.Types)
		}
		if err == nil && e.Type().Kind != s.Types[i].Kind {
			err = fmt.Errorf("its expression is of type %s", e.Type())
		}
		if err != nil {
			return fmt.Errorf("generated column %s of %s: %w", c.Name, s.Relation.Name, err)
		}
		s.generated = append(s.generated, generated{i, e})
	}
	return nil
}

// Generate returns cols with the generated columns computed, replacing their contents. Where an
// expression fails, the value is NULL, and validators will reject the row.
func (s *Schema) Generate(cols []*value.Vec) []*value.Vec {
	if len(s.generated) == 0 {
		return cols
	}
	in, out := &batch.Batch{Cols: cols, Len: cols[0].Len()}, slices.Clone(cols)
	for _, g := range s.generated {
		program, err := expr.Compile(g.expr) // a program has buffers, so callers cannot share one
		if err != nil {
			continue
		}
		computed, failed := program.Eval(in, fn.Env{Limits: fn.StoredLimits})
		out[g.column] = value.NewVec(s.Types[g.column], in.Len)
		var nulls value.Bitmap
		for _, f := range failed {
			nulls.Set(f.Row)
		}
		for i := range in.Len {
			if nulls.Get(i) {
				out[g.column].AppendNull()
			} else {
				out[g.column].AppendDatum(computed.Datum(i))
			}
		}
	}
	return out
}

// CheckGenerated returns an error, without a line, if a row has a value that Generate would change.
// NULL stands for no value.
func (s *Schema) CheckGenerated(cols []*value.Vec, row int) *InputError {
	for _, g := range s.generated {
		if cols[g.column].IsNull(row) {
			continue
		}
		values := make([]value.Datum, len(cols))
		for i, col := range cols {
			values[i] = col.Datum(row)
		}
		computed, fault := expr.EvalRow(g.expr, values, fn.Env{Limits: fn.StoredLimits})
		if fault != nil || !value.Equal(computed, values[g.column]) {
			name := s.Relation.Columns[g.column].Name
			return &InputError{Column: name, Reason: fmt.Sprintf("the column is generated, and its "+
				"expression does not give %q; to load the computed values, use --ignore %q",
				value.Format(values[g.column]), name)}
		}
	}
	return nil
}
