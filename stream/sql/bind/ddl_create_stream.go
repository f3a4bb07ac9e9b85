package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// createStream binds CREATE STREAM.
func (b *binder) createStream(s *ast.CreateStmt) (statement.Statement, error) {
	r, exists, err := b.newDefinition(s.Relation, catalog.Stream, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateStream{Relation: r, Exists: exists}, err
	}
	if err := b.tableOptions(s, r); err != nil {
		return nil, err
	}
	if r.AppendOnly = true; b.rules.Supports(feature.LargeRows) {
		r.Options = r.Options.With(catalog.OptionLargeRows, "on")
	}
	sh, err := b.shape(s, r)
	if err != nil {
		return nil, err
	}
	if sh.key != nil {
		return nil, b.unsupported(sh.keyAt, "PRIMARY KEY on a stream is",
			"A stream keeps every row; use CREATE TABLE without a watermark for rows that replace each "+
				"other.")
	}
	if err := b.checkTableFeatures(s, r, sh); err != nil {
		return nil, err
	}
	if err := b.watermarks(r); err != nil {
		return nil, err
	}
	r.ShowsLate = b.rules.Supports(feature.LateRows) && len(r.Watermarks) > 0
	if err := b.bindExprs(r, sh); err != nil {
		return nil, err
	}
	if err := b.checkGenerated(r, s.Relation.Location()); err != nil {
		return nil, err
	}
	servers, err := b.link(r)
	if err != nil {
		return nil, err
	}
	if err := b.checkDefinition(r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return &statement.CreateStream{Relation: r, Servers: servers}, nil
}

// checkTableFeatures rejects ON COMMIT, and what LIKE has copied that only a table can have.
func (b *binder) checkTableFeatures(s *ast.CreateStmt, r *catalog.Relation, sh *tableShape) error {
	at := s.Relation.Location()
	volatile := func(c catalog.Column) bool {
		return len(c.Default) > 0 && expr.Draws(b.storedExpr(c.Default))
	}
	switch {
	case b.rules.Has(legacy.StreamTakesTableFeatures):
		return nil
	case len(sh.constraints)+len(sh.indexes)+len(r.Uniques) > 0:
		return b.unsupported(at, "indexes and unique constraints on a stream are",
			"Write EXCLUDING INDEXES.")
	case len(b.newSequences) > 0 || slices.ContainsFunc(r.Columns, volatile):
		return b.unsupported(at, "random values and sequences in a stream are",
			"Write EXCLUDING DEFAULTS EXCLUDING IDENTITY.")
	}
	return b.onCommit(s.OnCommit, r, at)
}

// watermarks binds all WATERMARK FOR clauses. Each must name a different column.
func (b *binder) watermarks(r *catalog.Relation) error {
	for _, raw := range b.raw.Clauses.Watermarks {
		w, err := b.watermark(raw, r)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(r.Watermarks, func(o catalog.Watermark) bool {
			return o.Column == w.Column
		}) {
			return b.errorf(raw.Column.At, stateDuplicateColumn, "column %q has two watermarks",
				raw.Column.Name)
		}
		if len(r.Watermarks) == catalog.MaxWatermarks {
			return b.errorf(raw.Column.At, stateProgramLimit, "a stream has at most %d watermarks",
				catalog.MaxWatermarks)
		}
		r.Watermarks = append(r.Watermarks, *w)
	}
	return nil
}

// watermark binds WATERMARK FOR c AS c and WATERMARK FOR c AS c - INTERVAL '...'.
func (b *binder) watermark(
	w parse.Watermark, r *catalog.Relation,
) (*catalog.Watermark, error) {
	i := columnNamed(r.Columns, w.Column.Name)
	if i < 0 {
		return nil, b.errorf(w.Column.At, stateNoColumn, "column %q does not exist", w.Column.Name)
	}
	t := r.Columns[i].Type
	if t.Kind != value.Timestamp && t.Kind != value.TimestampTZ {
		return nil, b.errorf(w.Column.At, stateMismatch,
			"a watermark needs a column of type timestamp or timestamptz, not %s", t)
	}
	out := &catalog.Watermark{Column: i, Global: w.Global}
	e := w.Expr
	if op, ok := e.(*ast.A_Expr); ok && op.Kind == ast.AEXPR_OP && LastPart(op.Name) == "-" &&
		!parse.IsNil(op.Lexpr) {
		delay, err := b.fixedInterval(op.Rexpr, "the delay of a watermark")
		if err != nil {
			return nil, err
		}
		if delay < 0 {
			return nil, b.errorf(w.Column.At, stateBadParameter,
				"the delay of a watermark must not be negative")
		}
		out.DelayMicros, e = delay, op.Lexpr
	}
	if ref, ok := e.(*ast.ColumnRef); ok {
		if parts, star := NameParts(ref.Fields); len(parts) == 1 && !star &&
			parts[0] == w.Column.Name {
			return out, nil
		}
	}
	return nil, b.unsupported(w.Column.At, "this expression for a watermark is",
		"Write WATERMARK FOR ts AS ts - INTERVAL '5 minutes'.")
}

// streamFlag binds the boolean options of a new stream: corrections and lineage. It also binds the
// level and max_lag of a linked relation, and append_only.
func (b *binder) streamFlag(r *catalog.Relation, d *ast.DefElem) (known bool, err error) {
	var enabled bool
	switch {
	case d.Defname == "level" && b.raw.Clauses.Link != nil:
		return true, b.levelOption(r, d)
	case b.isMaxLagOption(r, d):
		return true, b.maxLagOption(r, d, false)
	case b.isAppendOnlyOption(d):
		return true, b.appendOnlyOption(r, d, false)
	case r.Kind != catalog.Stream:
		return false, nil
	case d.Defname == catalog.OptionCorrections:
		enabled = b.rules.Supports(feature.Corrections)
	case d.Defname == catalog.OptionLineage:
		enabled = b.rules.Supports(feature.Lineage)
	default:
		return false, nil
	}
	if !enabled {
		return true, b.needsVersion3(d.Location(), "a stream with "+d.Defname)
	}
	on, err := b.boolOption(d)
	if r.Options = r.Options.With(d.Defname, ""); on {
		r.Options = r.Options.With(d.Defname, "true")
	}
	return true, err
}
