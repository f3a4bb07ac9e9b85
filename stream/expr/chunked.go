package expr

import (
	"weir/stream/batch"
	"weir/stream/fn"
	"weir/stream/value"
)

// Piece is the maximum number of rows for which an expression with variable-length intermediate
// results is evaluated at once. This bounds memory: each row may need 64 KiB for each
// subexpression, even if the final result is a number.
const Piece = 2048

// makesTexts reports whether e or any of its subexpressions computes a text, document or array.
func makesTexts(e Expr) (makes bool) {
	Walk(e, func(e Expr) bool {
		switch e.(type) {
		case Column, Const, *Blob:
		default:
			makes = makes || e.Type().Kind.Class() == value.ClassBytes
		}
		return !makes
	})
	return makes
}

// MakesTexts reports whether the program computes texts, documents or arrays, even as intermediate
// results.
func (p *Program) MakesTexts() bool { return p.texts }

// evalChunked is like Eval, but processes Piece rows at a time.
func (p *Program) evalChunked(b *batch.Batch, env fn.Env) (*value.Vec, []fn.RowError) {
	out, errs := value.NewVec(p.t, b.Len), []fn.RowError(nil)
	for lo := 0; lo < b.Len; lo += Piece {
		if env.Interrupt != nil {
			env.Interrupt()
		}
		part, failed := p.Eval(b.Slice(lo, min(lo+Piece, b.Len)), env)
		env.Limits.Hold(int64(len(out.Bytes) + 2*len(part.Bytes)))
		out.AppendVec(part)
		for _, e := range failed {
			e.Row += lo
			errs = append(errs, e)
		}
	}
	return out, errs
}
