package from

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// GroupWindow binds Flink's GROUP BY HOP(ts, slide, size) and GROUP BY SESSION(ts, gap), by
// applying the table function of that name to the rows of FROM and WHERE. The bounds of the window
// become the last two columns of the plan and of sc. It returns nil if there is no such window.
func (b *Binder) GroupWindow(in plan.Node, sc *scope.Scope, by *ast.NodeList) (plan.Node, error) {
	var call *ast.FuncCall
	var keys []ast.Node
	for _, n := range scope.Items(by) {
		f, ok := scope.StripParens(n).(*ast.FuncCall)
		switch {
		case !ok || !b.Options.FlinkSQL ||
			scope.CalledName(f) != "hop" && scope.CalledName(f) != "session" || !b.CallsFlink(f):
			keys = append(keys, n)
		case call != nil:
			return nil, b.Errorf(f.Location(), scope.StateGrouping, "GROUP BY can have only one window")
		default:
			call = f
		}
	}
	if call == nil {
		return nil, nil
	}
	name, err := b.GroupWindowName(call, sc)
	if err != nil {
		return nil, err
	}
	args := call.Args.Items
	time, err := b.groupColumn(args[0], sc)
	if err != nil {
		return nil, err
	}
	if time.T.Kind != value.Timestamp && time.T.Kind != value.TimestampTZ {
		return nil, b.Errorf(args[0].Location(), scope.StateMismatch,
			"the time of a window must be of type timestamp or timestamptz, not %s", time.T)
	}
	var out plan.Node
	if scope.CalledName(call) == "hop" {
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
		sc.Cols = append(slices.Clip(sc.Cols),
			scope.Column{Name: name, Type: fields[i].Type, Index: i, Hidden: true})
	}
	return out, nil
}

// groupSession sets the gap of a session, and partitions it by the other grouping keys.
func (b *Binder) groupSession(
	s *plan.Session, gap ast.Node, keys []ast.Node, sc *scope.Scope,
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
func (b *Binder) groupColumn(n ast.Node, sc *scope.Scope) (expr.Column, error) {
	if _, ok := scope.StripParens(n).(*ast.ColumnRef); ok {
		s, err := b.Expr(n, &expression.Context{Scope: sc, Clause: "GROUP BY"})
		if col, ok := s.Expr.(expr.Column); ok || err != nil {
			return col, err
		}
	}
	return expr.Column{}, b.Unsupported(n.Location(), "grouping a session by anything but columns is",
		"Compute the key in a subquery.")
}
