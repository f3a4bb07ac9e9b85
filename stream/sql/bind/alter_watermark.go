package bind

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// alterWatermark binds ALTER STREAM ... SET WATERMARK and ADVANCE WATERMARK.
func (b *binder) alterWatermark(a *parse.AlterWatermark) (statement.Statement, error) {
	if !b.rules.Supports(feature.AlterWatermark) {
		return nil, b.errorf(a.Stream.At, stateSyntax,
			"SET WATERMARK and ADVANCE WATERMARK need protocol version 3")
	}
	r, err := b.relationNamed(a.Stream)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.Stream {
		return nil, b.errorf(a.Stream.At, stateWrongObject, "%q is not a stream", r.Name)
	}
	if a.To != nil {
		return b.advanceWatermark(r, a)
	}
	raw := b.raw.Clauses.Watermarks[0]
	w, err := b.watermark(raw, r)
	if err != nil {
		return nil, err
	}
	k, err := b.watermarkOn(r, raw.Column)
	switch {
	case err != nil:
		return nil, err
	case len(b.params) > 0:
		return nil, b.errorf(0, stateNoParameter, "parameters are not allowed in a definition")
	case w.Global != r.Watermarks[k].Global:
		return nil, b.unsupported(raw.Column.At, "adding or removing GLOBAL is",
			"Only the delay of a watermark can change.")
	}
	st := &statement.AlterTable{Stream: true}
	if *w != r.Watermarks[k] {
		next := *r
		next.Watermarks, next.SQL = slices.Clone(r.Watermarks), r.SQL+"; "+b.raw.Canonical
		next.Watermarks[k], st.Relation = *w, &next
	}
	return st, nil
}

// watermarkOn returns the index in r.Watermarks of the watermark on a column.
func (b *binder) watermarkOn(r *catalog.Relation, column parse.Name) (int, error) {
	i := columnNamed(r.Columns, column.Name)
	if i < 0 {
		return 0, b.errorf(column.At, stateNoColumn, "column %q does not exist", column.Name)
	}
	k := slices.IndexFunc(r.Watermarks, func(w catalog.Watermark) bool { return w.Column == i })
	if k < 0 {
		e := b.errorf(column.At, stateWrongObject, "column %q of stream %q has no watermark",
			column.Name, r.Name)
		e.Hint = "Watermarks are declared in CREATE STREAM."
		return 0, e
	}
	return k, nil
}

func (b *binder) advanceWatermark(r *catalog.Relation, a *parse.AlterWatermark) (
	statement.Statement, error,
) {
	if len(r.Watermarks) == 0 {
		return nil, b.errorf(a.Stream.At, stateWrongObject, "stream %q has no watermark", r.Name)
	}
	named := -1
	if a.Column.Name != "" {
		var err error
		if named, err = b.watermarkOn(r, a.Column); err != nil {
			return nil, err
		}
	}
	st := &statement.AlterTable{Stream: true}
	for k, w := range r.Watermarks {
		if named >= 0 && k != named {
			continue
		}
		s, err := b.bindExpr(a.To, &exprContext{scope: &scope{}, clause: "ADVANCE WATERMARK"})
		if err != nil {
			return nil, err
		}
		to, err := b.coerceAssign(s, r.Columns[w.Column].Type)
		if err == nil {
			err = b.checkExpr(to, nil)
		}
		if err != nil {
			return nil, b.positioned(a.To.Location(), err)
		}
		st.Advances = append(st.Advances, statement.Advance{Stream: r.ID, Watermark: k, To: to})
	}
	if b.hasVolatile {
		return nil, b.unsupported(a.To.Location(), "random values and sequences in a watermark are",
			"Give the time as a constant.")
	}
	return st, nil
}

// idleOption sets or resets the idle_timeout of a stream. known is false for any other option.
func (b *binder) idleOption(r *catalog.Relation, d *ast.DefElem, reset bool) (known bool, _ error) {
	// Imports do not restart the idle timeout, so for a linked stream it is a fixed lag.
	wait := d.Defname == "wait" && (r.Linked() || b.raw.Clauses.Link != nil)
	if d.Defname != catalog.IdleTimeout && !wait || r.Kind != catalog.Stream ||
		!b.rules.Supports(feature.IdleTimeout) {
		return false, nil
	}
	if reset {
		r.Options = r.Options.With(catalog.IdleTimeout, "")
		return true, nil
	}
	text, ok := d.Arg.(*ast.String)
	if !ok {
		return true, b.errorf(d.Location(), stateBadParameter,
			"%s must be an interval, such as '1 minute'", d.Defname)
	}
	if len(r.Watermarks)+len(b.raw.Clauses.Watermarks) == 0 {
		return true, b.errorf(d.Location(), stateBadParameter,
			"%s needs a stream with a WATERMARK", d.Defname)
	}
	micros, err := b.spanText(d.Location(), d.Defname, text.SVal)
	r.Options = r.Options.With(catalog.IdleTimeout, strconv.FormatInt(micros, 10))
	return true, err
}
