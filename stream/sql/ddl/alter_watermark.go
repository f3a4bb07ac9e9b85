package ddl

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// AlterWatermark binds ALTER STREAM ... SET WATERMARK and ADVANCE WATERMARK.
func (b *Binder) AlterWatermark(a *parse.AlterWatermark) (statement.Statement, error) {
	if !b.Options.EventTime {
		return nil, b.Errorf(a.Stream.At, scope.StateSyntax,
			"SET WATERMARK and ADVANCE WATERMARK need protocol version 3")
	}
	r, err := b.relationNamed(a.Stream)
	if err != nil {
		return nil, err
	}
	if r.Kind != catalog.Stream {
		return nil, b.Errorf(a.Stream.At, scope.StateWrongObject, "%q is not a stream", r.Name)
	}
	if a.To != nil {
		return b.advanceWatermark(r, a)
	}
	raw := b.Raw.Clauses.Watermarks[0]
	w, err := b.watermark(raw, r)
	if err != nil {
		return nil, err
	}
	k, err := b.watermarkOn(r, raw.Column)
	switch {
	case err != nil:
		return nil, err
	case len(b.Params) > 0:
		return nil, b.Errorf(0, scope.StateNoParameter, "parameters are not allowed in a definition")
	case w.Global != r.Watermarks[k].Global:
		return nil, b.Unsupported(raw.Column.At, "adding or removing GLOBAL is",
			"Only the delay of a watermark can change.")
	}
	st := &statement.AlterTable{Stream: true}
	if *w != r.Watermarks[k] {
		next := *r
		next.Watermarks, next.SQL = slices.Clone(r.Watermarks), r.SQL+"; "+b.Raw.Canonical
		next.Watermarks[k], st.Relation = *w, &next
	}
	return st, nil
}

// watermarkOn returns the index in r.Watermarks of the watermark on a column.
func (b *Binder) watermarkOn(r *catalog.Relation, column parse.Name) (int, error) {
	i := ColumnNamed(r.Columns, column.Name)
	if i < 0 {
		return 0, b.Errorf(column.At, scope.StateNoColumn, "column %q does not exist", column.Name)
	}
	k := slices.IndexFunc(r.Watermarks, func(w catalog.Watermark) bool { return w.Column == i })
	if k < 0 {
		e := b.Errorf(column.At, scope.StateWrongObject, "column %q of stream %q has no watermark",
			column.Name, r.Name)
		e.Hint = "Watermarks are declared in CREATE STREAM."
		return 0, e
	}
	return k, nil
}

func (b *Binder) advanceWatermark(r *catalog.Relation, a *parse.AlterWatermark) (
	statement.Statement, error,
) {
	if len(r.Watermarks) == 0 {
		return nil, b.Errorf(a.Stream.At, scope.StateWrongObject, "stream %q has no watermark", r.Name)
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
		s, err := b.Expr(a.To, &expression.Context{Scope: &scope.Scope{}, Clause: "ADVANCE WATERMARK"})
		if err != nil {
			return nil, err
		}
		to, err := b.CoerceAssign(s, r.Columns[w.Column].Type)
		if err == nil {
			err = b.CheckExpr(to, nil)
		}
		if err != nil {
			return nil, b.At(a.To.Location(), err)
		}
		st.Advances = append(st.Advances, statement.Advance{Stream: r.ID, Watermark: k, To: to})
	}
	if b.HasVolatile {
		return nil, b.Unsupported(a.To.Location(), "random values and sequences in a watermark are", "")
	}
	return st, nil
}

// idleOption sets or resets the idle_timeout of a stream. known is false for any other option.
func (b *Binder) idleOption(r *catalog.Relation, d *ast.DefElem, reset bool) (known bool, _ error) {
	// Imports do not restart the idle timeout, so for a linked stream it is a fixed lag.
	wait := d.Defname == "wait" && (r.Linked() || b.Raw.Clauses.Link != nil)
	if d.Defname != catalog.IdleTimeout && !wait || r.Kind != catalog.Stream || !b.Options.EventTime {
		return false, nil
	}
	if reset {
		r.Options = r.Options.With(catalog.IdleTimeout, "")
		return true, nil
	}
	text, ok := d.Arg.(*ast.String)
	if !ok {
		return true, b.Errorf(d.Location(), scope.StateBadParameter,
			"%s must be an interval, such as '1 minute'", d.Defname)
	}
	if len(r.Watermarks)+len(b.Raw.Clauses.Watermarks) == 0 {
		return true, b.Errorf(d.Location(), scope.StateBadParameter,
			"%s needs a stream with a WATERMARK", d.Defname)
	}
	micros, err := b.spanText(d.Location(), d.Defname, text.SVal)
	r.Options = r.Options.With(catalog.IdleTimeout, strconv.FormatInt(micros, 10))
	return true, err
}
