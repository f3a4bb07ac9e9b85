package writeset

import (
	"math"
	"slices"

	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// withVisible replaces the scans of hidden relations other than tables with Screen.Visible.
func (s *State) withVisible(p plan.Node) (plan.Node, *tx.Reject) {
	c := s.screen
	if c == nil || c.Visible == nil {
		return p, nil
	}
	return ReplaceScans(p, func(id uint32) ([][]value.Datum, bool) {
		if !c.hides(id) || s.Catalog().ByID(id).Kind == catalog.Table {
			return nil, false
		}
		c.pass(ownUnit(id))
		return c.Visible[id], true
	})
}

// ReplaceScans replaces the scans of those relations for which rowsOf has rows, with all columns.
// Such rows have no watermark, which the rows that are left out would have moved. So all their
// windows count as closed, and admit no late rows.
func ReplaceScans(p plan.Node, rowsOf func(relation uint32) ([][]value.Datum, bool)) (
	_ plan.Node, rej *tx.Reject,
) {
	replaced := map[plan.Node]bool{}
	p = plan.Transform(p, func(n plan.Node) plan.Node {
		if scan, ok := n.(*plan.Scan); ok {
			if rows, ok := rowsOf(scan.Relation); ok {
				n = valuesOf(scan, rows)
				replaced[n] = true
			}
		} else if slices.ContainsFunc(n.Children(), func(in plan.Node) bool { return replaced[in] }) {
			switch op := n.(type) {
			case *plan.Session:
				free := *op
				free.AtFrontier, n = false, &free
			case *plan.EmitOnClose, *plan.Frontier, *plan.DropClosed, *plan.LateInput, *plan.Lateness,
				*plan.Admit:
				onTime := n.Children()[0]
				if len(onTime.Schema()) != len(n.Schema()) {
					rej = tx.RejectSQL("0A000", "the query depends on the watermark of hidden rows")
					break
				}
				n = onTime
			}
			replaced[n] = true
		}
		return n
	})
	return p, rej
}

func valuesOf(scan *plan.Scan, rows [][]value.Datum) plan.Node {
	out := &plan.Values{Fields: scan.Fields, Rows: make([][]value.Datum, len(rows))}
	for i, row := range rows {
		out.Rows[i] = make([]value.Datum, len(scan.Columns))
		for j, c := range scan.Columns {
			if c < len(row) { // the column may be new
				out.Rows[i][j] = row[c]
			}
		}
	}
	return out
}

// AnswerScreened evaluates a plan behind the screen, whatever the privileges and the budget are.
func (s *State) AnswerScreened(p plan.Node) ([][]value.Datum, *tx.Reject) {
	defer func(before TxState) { s.TxState = before }(s.TxState)
	s.Budget, s.MaxRows = nil, math.MaxInt32
	all, rej := s.answer(p)
	if rej != nil {
		return nil, rej
	}
	return all.Rows, nil
}
