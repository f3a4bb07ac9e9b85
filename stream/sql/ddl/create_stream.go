package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// CreateStream binds CREATE STREAM.
func (b *Binder) CreateStream(s *ast.CreateStmt) (statement.Statement, error) {
	r, exists, err := b.NewDefinition(s.Relation, catalog.Stream, s.IfNotExists)
	if err != nil || exists {
		return &statement.CreateStream{Relation: r, Exists: exists}, err
	}
	if err := b.tableOptions(s, r); err != nil {
		return nil, err
	}
	if r.AppendOnly = true; b.Options.LargeValues {
		r.Options = r.Options.With(catalog.OptionLargeRows, "on")
	}
	sh, err := b.shape(s, r)
	if err != nil {
		return nil, err
	}
	if sh.key != nil {
		return nil, b.Unsupported(sh.keyAt, "PRIMARY KEY on a stream is",
			"A stream keeps every row; use CREATE TABLE without a watermark for rows that replace each "+
				"other.")
	}
	if err := b.checkTableFeatures(s, r, sh); err != nil {
		return nil, err
	}
	if err := b.watermarks(r); err != nil {
		return nil, err
	}
	r.ShowsLate = b.Options.LateRows && len(r.Watermarks) > 0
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
	if err := b.CheckDefinition(r, s.Relation.Location()); err != nil {
		return nil, err
	}
	return &statement.CreateStream{Relation: r, Servers: servers}, nil
}

// checkTableFeatures rejects ON COMMIT, and what LIKE has copied that only a table can have.
func (b *Binder) checkTableFeatures(s *ast.CreateStmt, r *catalog.Relation, sh *tableShape) error {
	at := s.Relation.Location()
	volatile := func(c catalog.Column) bool {
		return len(c.Default) > 0 && expr.Draws(b.StoredExpr(c.Default))
	}
	switch {
	case !b.Options.StrictStatements:
		return nil
	case len(sh.constraints)+len(sh.indexes)+len(r.Uniques) > 0:
		return b.Unsupported(at, "indexes and unique constraints on a stream are",
			"Write EXCLUDING INDEXES.")
	case len(b.NewSequences) > 0 || slices.ContainsFunc(r.Columns, volatile):
		return b.Unsupported(at, "random values and sequences in a stream are",
			"Write EXCLUDING DEFAULTS EXCLUDING IDENTITY.")
	}
	return b.OnCommit(s.OnCommit, r, at)
}

// watermarks binds all WATERMARK FOR clauses. Each must name a different column.
func (b *Binder) watermarks(r *catalog.Relation) error {
	for _, raw := range b.Raw.Clauses.Watermarks {
		w, err := b.watermark(raw, r)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(r.Watermarks, func(o catalog.Watermark) bool {
			return o.Column == w.Column
		}) {
			return b.Errorf(raw.Column.At, scope.StateDuplicateColumn, "column %q has two watermarks",
				raw.Column.Name)
		}
		if len(r.Watermarks) == catalog.MaxWatermarks {
			return b.Errorf(raw.Column.At, scope.StateProgramLimit, "a stream has at most %d watermarks",
				catalog.MaxWatermarks)
		}
		r.Watermarks = append(r.Watermarks, *w)
	}
	return nil
}

// watermark binds WATERMARK FOR c AS c and WATERMARK FOR c AS c - INTERVAL '...'.
func (b *Binder) watermark(
	w parse.Watermark, r *catalog.Relation,
) (*catalog.Watermark, error) {
	i := ColumnNamed(r.Columns, w.Column.Name)
	if i < 0 {
		return nil, b.Errorf(w.Column.At, scope.StateNoColumn, "column %q does not exist", w.Column.Name)
	}
	t := r.Columns[i].Type
	if t.Kind != value.Timestamp && t.Kind != value.TimestampTZ {
		return nil, b.Errorf(w.Column.At, scope.StateMismatch,
			"a watermark needs a column of type timestamp or timestamptz, not %s", t)
	}
	out := &catalog.Watermark{Column: i, Global: w.Global}
	e := w.Expr
	if op, ok := e.(*ast.A_Expr); ok && op.Kind == ast.AEXPR_OP && scope.LastPart(op.Name) == "-" &&
		!parse.IsNil(op.Lexpr) {
		delay, err := b.FixedInterval(op.Rexpr, "the delay of a watermark")
		if err != nil {
			return nil, err
		}
		if delay < 0 {
			return nil, b.Errorf(w.Column.At, scope.StateBadParameter,
				"the delay of a watermark must not be negative")
		}
		out.DelayMicros, e = delay, op.Lexpr
	}
	if ref, ok := e.(*ast.ColumnRef); ok {
		if parts, star := scope.NameParts(ref.Fields); len(parts) == 1 && !star &&
			parts[0] == w.Column.Name {
			return out, nil
		}
	}
	return nil, b.Unsupported(w.Column.At, "this expression for a watermark is",
		"Write WATERMARK FOR ts AS ts - INTERVAL '5 minutes'.")
}

// streamFlag binds the boolean options of a new stream: corrections and lineage. It also binds the
// level of a linked relation.
func (b *Binder) streamFlag(r *catalog.Relation, d *ast.DefElem) (known bool, err error) {
	var enabled bool
	switch {
	case d.Defname == "level" && b.Raw.Clauses.Link != nil:
		return true, b.levelOption(r, d)
	case r.Kind != catalog.Stream:
		return false, nil
	case d.Defname == catalog.OptionCorrections:
		enabled = b.Options.Corrections
	case d.Defname == catalog.OptionLineage:
		enabled = b.Options.Lineage
	default:
		return false, nil
	}
	if !enabled {
		return true, b.NeedsVersion3(d.Location(), "a stream with "+d.Defname)
	}
	on, err := b.boolOption(d)
	if r.Options = r.Options.With(d.Defname, ""); on {
		r.Options = r.Options.With(d.Defname, "true")
	}
	return true, err
}
