package bind

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// A stream with corrections is first bound as a scan that is not append-only (see
// plan.Scan.Retractable). When the plan is finished, each such scan is replaced by a scan of the
// stream's log minus its corrections.

// correctionsOf returns the stream whose log s reads and the stream's corrections relation. Both
// are nil if the stream does not allow corrections.
func (b *binder) correctionsOf(s *plan.Scan) (stream, corrections *catalog.Relation) {
	stream = b.catalog.ByID(s.Relation)
	if stream != nil && stream.Of != 0 {
		stream = b.catalog.ByID(stream.Of)
	}
	if stream == nil || !stream.Corrected() {
		return nil, nil
	}
	b.payDefinition(stream)
	return stream, b.catalog.CorrectionsOf(stream)
}

// correctionScan returns a scan of the given columns of the corrections to the stream that s scans.
func correctionScan(s *plan.Scan, corrections *catalog.Relation, columns []int) *plan.Scan {
	out := &plan.Scan{
		Relation: corrections.ID, Name: corrections.Name, Version: s.Version, Columns: columns,
		AppendOnly: true, Stored: true, Implied: true, Through: s.Through, Policies: s.Policies,
	}
	for _, c := range columns {
		col := corrections.Columns[c]
		out.Fields = append(out.Fields, plan.Field{Name: col.Name, Type: col.Type})
	}
	return out
}

// withoutRetracted adds anti joins that remove retracted rows from the streams that a query reads.
func (b *binder) withoutRetracted(n plan.Node) (_ plan.Node, err error) {
	out := plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok || !s.Retractable() {
			return n
		}
		stream, corrections := b.correctionsOf(s)
		if stream == nil {
			return n
		}
		if corrections == nil { // a proof must include the corrections
			err = b.errorf(0, stateNoTable, "the corrections of %q are missing", stream.Name)
			return n
		}
		log, offset := *s, len(stream.Columns)+catalog.HiddenOffset
		log.AppendOnly = true
		if !slices.Contains(s.Columns, offset) {
			log.Columns = append(slices.Clip(s.Columns), offset)
			log.Fields = append(slices.Clip(s.Fields), ScanOf(stream).Fields[offset])
		}
		join := &plan.Join{
			Kind: plan.AntiJoin, Left: &log, LeftKeys: []int{slices.Index(log.Columns, offset)},
			Right: correctionScan(s, corrections, []int{catalog.HiddenOffset}), RightKeys: []int{0},
		}
		if len(log.Columns) > len(s.Columns) {
			return projectFirst(join, len(s.Columns))
		}
		return join
	})
	if err != nil || out == n {
		return n, err
	}
	logical := b.logical
	err = b.checkPlan(out)
	b.logical = logical
	return out, err
}

// narrowCorrections copies the predicates that a rewritten query has on a stream's offsets to the
// scan of its corrections. The query then reads only the relevant corrections, and a proof includes
// only those.
func (b *binder) narrowCorrections(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		j, ok := n.(*plan.Join)
		if !ok || !j.Corrects() {
			return n
		}
		left, offset := j.Left, j.LeftKeys[0]
		for p, ok := left.(*plan.Project); ok; p, ok = left.(*plan.Project) {
			c, ok := p.Exprs[offset].(expr.Column)
			if !ok {
				return n
			}
			left, offset = p.Input, c.Index
		}
		f, ok := left.(*plan.Filter)
		if !ok {
			return n
		}
		var conds []expr.Expr
		for _, c := range Conjuncts(f.Pred) {
			if b.PayExpr(c); slices.Equal(expr.Columns(c), []int{offset}) && !expr.CanFail(c) {
				conds = append(conds, expr.Remap(c, func(int) int { return 0 }))
			}
		}
		return j.With([]plan.Node{j.Left, Filtered(j.Right, conds)})
	})
}

// subtractCorrections rewrites the finished plan of a materialized view so that it applies
// corrections. If the view reads on-time and late rows separately, a correction is subtracted from
// the on-time rows if its row is not below a watermark, and from the late rows otherwise. In the
// latter case the view treats it like a late row, and decides by the watermark that it missed.
func (b *binder) subtractCorrections(n plan.Node) (plan.Node, error) {
	out := plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok || !s.Retractable() {
			return n
		}
		rows := b.retractedRows(s)
		if rows == nil {
			return n
		}
		log := *s
		log.AppendOnly = true
		return &plan.Retract{Input: &log, Retracted: rows}
	})
	if out == n {
		return n, nil
	}
	logical := b.logical
	err := b.checkPlan(out)
	b.logical = logical
	b.PayCompile(out)
	return out, err
}

// retractedRows returns a plan for the retracted rows that belong to a scan, or nil if its stream
// has no corrections. The given columns of the corrections follow those of the scan.
func (b *binder) retractedRows(s *plan.Scan, extra ...int) plan.Node {
	stream, corrections := b.correctionsOf(s)
	if corrections == nil {
		return nil
	}
	positions := stream.RetractedColumns(s.Version)
	var columns []int
	column := func(c int) expr.Expr {
		if !slices.Contains(columns, c) {
			columns = append(columns, c)
		}
		return ColumnAt(slices.Index(columns, c), corrections.Columns[c].Type)
	}
	rows := &plan.Project{}
	for i, c := range s.Columns {
		rows.Exprs = append(rows.Exprs, column(positions[c]))
		rows.Names = append(rows.Names, s.Fields[i].Name)
	}
	for _, c := range extra {
		rows.Exprs = append(rows.Exprs, column(c))
		rows.Names = append(rows.Names, corrections.Columns[c].Name)
	}
	conds := []expr.Expr{Test("is_false", column(catalog.CorrectedErased))}
	if kind := b.catalog.ByID(s.Relation).Kind; kind != catalog.Stream {
		var inTime []expr.Expr
		for i := range stream.Watermarks {
			inTime = append(inTime, isNull(column(catalog.CorrectedWatermark+i)))
		}
		if conds = append(conds, allOf(inTime)); kind == catalog.Late {
			conds[1] = Test("is_false", conds[1])
		}
	}
	rows.Input = Filtered(correctionScan(s, corrections, columns), conds)
	return rows
}

// undoCorrections reverses subtractCorrections, for a plan that is inlined into another.
func undoCorrections(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		r, ok := n.(*plan.Retract)
		if !ok {
			return n
		}
		s := *r.Input.(*plan.Scan)
		s.AppendOnly = false
		return &s
	})
}
