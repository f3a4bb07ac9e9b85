package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// assignGroupWindows binds Flink's GROUP BY HOP(ts, slide, size) and GROUP BY SESSION(ts, gap), by
// applying the table function of that name to the rows of FROM and WHERE. The bounds of the window
// become the last two columns of the plan and of sc. It returns nil if there is no such window.
func (b *binder) assignGroupWindows(in plan.Node, sc *scope, by *ast.NodeList) (plan.Node, error) {
	var call *ast.FuncCall
	var keys []ast.Node
	for _, n := range Items(by) {
		f, ok := StripParens(n).(*ast.FuncCall)
		switch {
		case !ok || !b.rules.Supports(feature.FlinkSQL) ||
			calledName(f) != "hop" && calledName(f) != "session" || !b.callsFlink(f):
			keys = append(keys, n)
		case call != nil:
			return nil, b.errorf(f.Location(), stateGrouping, "GROUP BY can have only one window")
		default:
			call = f
		}
	}
	if call == nil {
		return nil, nil
	}
	name, err := b.groupWindowName(call, sc)
	if err != nil {
		return nil, err
	}
	args := call.Args.Items
	time, err := b.groupColumn(args[0], sc)
	if err != nil {
		return nil, err
	}
	if time.T.Kind != value.Timestamp && time.T.Kind != value.TimestampTZ {
		return nil, b.errorf(args[0].Location(), stateMismatch,
			"the time of a window must be of type timestamp or timestamptz, not %s", time.T)
	}
	var out plan.Node
	if calledName(call) == "hop" {
		w := &plan.Window{Input: in, Kind: plan.Hop, TimeCol: time.Index}
		out, err = w, b.windowSizes(w, args[1:], 2)
	} else {
		s := &plan.Session{Input: in, TimeCol: time.Index}
		out, err = s, b.groupSession(s, args[1], keys, sc)
	}
	if err != nil {
		return nil, err
	}
	fields := out.Schema()
	for i := len(fields) - 2; i < len(fields); i++ {
		sc.cols = append(slices.Clip(sc.cols),
			scopeColumn{name: name, typ: fields[i].Type, index: i, hidden: true})
	}
	return out, nil
}

// groupSession sets the gap of a session, and partitions it by the other grouping keys.
func (b *binder) groupSession(
	s *plan.Session, gap ast.Node, keys []ast.Node, sc *scope,
) (err error) {
	if s.GapMicros, err = b.sessionGap(gap); err != nil {
		return err
	}
	// Flink also merges rows that are exactly one gap apart. SESSION_END subtracts this again.
	s.GapMicros++
	for _, k := range keys {
		col, err := b.groupColumn(k, sc)
		if err != nil {
			return err
		}
		if b.PaySearch(len(s.PartitionBy)); !slices.Contains(s.PartitionBy, col.Index) {
			s.PartitionBy = append(s.PartitionBy, col.Index)
		}
	}
	return nil
}

// groupColumn binds the time or a key of a group window.
func (b *binder) groupColumn(n ast.Node, sc *scope) (expr.Column, error) {
	if _, ok := StripParens(n).(*ast.ColumnRef); ok {
		s, err := b.bindExpr(n, &exprContext{scope: sc, clause: "GROUP BY"})
		if col, ok := s.expr.(expr.Column); ok || err != nil {
			return col, err
		}
	}
	return expr.Column{}, b.unsupported(n.Location(), "grouping a session by anything but columns is",
		"Compute the key in a subquery.")
}
