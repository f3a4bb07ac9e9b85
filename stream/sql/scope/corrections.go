package scope

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// A stream with corrections is bound as a scan that is not append-only: see plan.Scan.Retractable.
// In the end each such scan becomes one of the log as it is, less the corrections.

// correctionsOf returns the stream whose log a scan reads, and its corrections.
func (b *Binder) correctionsOf(s *plan.Scan) (stream, corrections *catalog.Relation) {
	stream = b.Catalog.ByID(s.Relation)
	if stream != nil && stream.Of != 0 {
		stream = b.Catalog.ByID(stream.Of)
	}
	if stream == nil || !stream.Corrected() {
		return nil, nil
	}
	b.PayDefinition(stream)
	return stream, b.Catalog.CorrectionsOf(stream)
}

// correctionScan reads some columns of the corrections of the stream that s scans.
func correctionScan(s *plan.Scan, corrections *catalog.Relation, columns []int) *plan.Scan {
	out := &plan.Scan{
		Relation: corrections.ID, Name: corrections.Name, Version: s.Version, Columns: columns,
		AppendOnly: true, Stored: true, Implied: true, Through: s.Through,
	}
	for _, c := range columns {
		col := corrections.Columns[c]
		out.Fields = append(out.Fields, plan.Field{Name: col.Name, Type: col.Type})
	}
	return out
}

// withoutRetracted takes the retracted rows out of the streams that a query reads, by anti joins.
func (b *Binder) withoutRetracted(n plan.Node) (_ plan.Node, err error) {
	out := plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok || !s.Retractable() {
			return n
		}
		stream, corrections := b.correctionsOf(s)
		if stream == nil {
			return n
		}
		if corrections == nil { // a proof must not leave them out
			err = b.Errorf(0, StateNoTable, "the corrections of %q are missing", stream.Name)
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
			return Picked(join, len(s.Columns))
		}
		return join
	})
	if err != nil || out == n {
		return n, err
	}
	logical := b.Logical
	err = b.Checked(out)
	b.Logical = logical
	return out, err
}

// narrowCorrections repeats for the corrections the conditions that a rewritten query has on the
// offsets of their stream, so that it reads, and a proof shows, only those that matter.
func (b *Binder) narrowCorrections(n plan.Node) plan.Node {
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

// SubtractCorrections makes the finished plan of a materialized view follow corrections. Where it
// reads the rows that were on time and the late ones apart, a correction goes with the former if
// its row is not below a watermark, else with the latter: there the view decides by the watermark
// that it missed, as for a late row.
func (b *Binder) SubtractCorrections(n plan.Node) (plan.Node, error) {
	out := plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok || !s.Retractable() {
			return n
		}
		stream, corrections := b.correctionsOf(s)
		if corrections == nil {
			return n
		}
		place := stream.RetractedColumns(s.Version)
		var columns []int
		column := func(c int) expr.Expr {
			if !slices.Contains(columns, c) {
				columns = append(columns, c)
			}
			return ColumnAt(slices.Index(columns, c), corrections.Columns[c].Type)
		}
		rows := &plan.Project{}
		for i, c := range s.Columns {
			rows.Exprs = append(rows.Exprs, column(place[c]))
			rows.Names = append(rows.Names, s.Fields[i].Name)
		}
		conds := []expr.Expr{Test("is_false", column(catalog.CorrectedErased))}
		if kind := b.Catalog.ByID(s.Relation).Kind; kind != catalog.Stream {
			var inTime []expr.Expr
			for i := range stream.Watermarks {
				inTime = append(inTime, IsNull(column(catalog.CorrectedWatermark+i)))
			}
			if conds = append(conds, AllOf(inTime)); kind == catalog.Late {
				conds[1] = Test("is_false", conds[1])
			}
		}
		rows.Input = Filtered(correctionScan(s, corrections, columns), conds)
		log := *s
		log.AppendOnly = true
		return &plan.Retract{Input: &log, Retracted: rows}
	})
	if out == n {
		return n, nil
	}
	logical := b.Logical
	err := b.Checked(out)
	b.Logical = logical
	b.PayCompile(out)
	return out, err
}

// Unsubtracted undoes SubtractCorrections, for a plan that becomes a part of another.
func Unsubtracted(n plan.Node) plan.Node {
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
