package from

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/plan"
	"weir/stream/sql/expression"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

var timeType = value.Of(value.TimestampTZ)

// systemTime returns the FOR SYSTEM_TIME AS OF clause of a relation in FROM, or nil.
func (b *Binder) systemTime(n *ast.RangeVar) *parse.SystemTime {
	times := b.Raw.Clauses.SystemTimes
	b.Pay(len(times))
	i := slices.IndexFunc(times, func(t parse.SystemTime) bool { return t.Relation == n.Location() })
	if i < 0 {
		return nil
	}
	b.BoundTimes = append(b.BoundTimes, i)
	return &times[i]
}

// CheckSystemTimes rejects a statement with a FOR SYSTEM_TIME AS OF clause that does not follow a
// table that it reads.
func (b *Binder) CheckSystemTimes() error {
	if len(b.Notices) > 0 && b.Notices[0].SQLState == scope.StateDuplicateTable {
		return nil // IF NOT EXISTS skipped the query
	}
	for i, t := range b.Raw.Clauses.SystemTimes {
		if b.Pay(len(b.BoundTimes)); !slices.Contains(b.BoundTimes, i) {
			return b.Errorf(t.At, scope.StateSyntax,
				"FOR SYSTEM_TIME AS OF must follow a table that the statement reads")
		}
	}
	return nil
}

// historyOf returns the history relation of table r, for the clause at byte offset at.
func (b *Binder) historyOf(r *catalog.Relation, at int) (*catalog.Relation, error) {
	h := b.Catalog.HistoryOf(r)
	switch {
	case h == nil && r.Kind != catalog.Table:
		return nil, b.Errorf(at, scope.StateWrongObject, "%q is not a table with history", r.Name)
	case h == nil:
		e := b.Errorf(at, scope.StateUnsupported, "FOR SYSTEM_TIME AS OF is not supported over "+
			"table %q, which keeps no history", r.Name)
		e.Hint = "Create the table WITH (history = true), or WITH SYSTEM VERSIONING."
		if b.Options.Histories {
			e.Hint = "Use ALTER TABLE ... ADD SYSTEM VERSIONING to start recording its history."
		}
		return nil, e
	case r.Seeding():
		e := b.Errorf(at, value.StateNotCovered, "the history of %q is not complete yet", r.Name)
		e.Hint = "Try again when weir_histories.since has a value."
		return nil, e
	}
	b.Bases = append(b.Bases, r.ID)
	return h, nil
}

// tableAsOf plans a read of a table as of a time: the latest version of each key up to that time,
// unless that version is a deletion.
func (b *Binder) tableAsOf(n *ast.RangeVar, clause *parse.SystemTime) (plan.Node, []string, error) {
	r, err := b.Relation(n)
	if err != nil {
		return nil, nil, err
	}
	h, err := b.historyOf(r, clause.At)
	if err != nil {
		return nil, nil, err
	}
	t, err := b.pointInTime(r, clause)
	if err != nil {
		return nil, nil, err
	}
	rows, names := versionScan(r, h)
	width := len(r.Columns)
	from := scope.ColumnAt(width+catalog.HistValidFrom, timeType)
	last := &plan.TopN{
		Input: &plan.Filter{Input: rows, Pred: scope.Compare("<=", from, t)},

		PartitionBy: r.Key, Limit: 1,
	}
	for _, c := range h.Key[len(r.Key):] {
		last.Keys = append(last.Keys, plan.SortKey{Col: width + c, Desc: true})
	}
	deleted := scope.ColumnAt(width+catalog.HistDeleted, scope.BoolType)
	// The time is checked in a separate join input, so that the check fails even if the table has no
	// rows.
	checks := []expr.Expr{
		&expr.Call{Fn: library.HistoryReached, Args: []expr.Expr{t}, T: scope.BoolType},
		historyCovers(r, t),
	}
	return &plan.Join{
		Kind: plan.SemiJoin, Right: scope.Filtered(scope.OneRow(), checks),
		Left: &plan.Filter{Input: last, Pred: scope.Test("is_false", deleted)},
	}, names, nil
}

// pointInTime binds the time of an AS OF clause. It rejects a constant time that precedes the start
// of the table's history.
func (b *Binder) pointInTime(r *catalog.Relation, clause *parse.SystemTime) (expr.Expr, error) {
	if b.InView && !b.InPlainView {
		return nil, b.timeInView(clause.At)
	}
	hadVolatile := b.HasVolatile
	b.HasVolatile = false
	s, err := b.Expr(clause.Time, &expression.Context{Scope: &scope.Scope{}, Clause: "AS OF"})
	if err != nil {
		return nil, err
	}
	if b.HasVolatile {
		return nil, b.Unsupported(s.At, "a volatile function in AS OF is", "")
	}
	b.HasVolatile = hadVolatile
	t, err := b.CoerceImplicit(s, timeType)
	if err != nil {
		return nil, b.At(s.At, err)
	}
	d, constant := b.ConstantOf(t)
	since, bounded := r.HistorySince()
	if constant && !d.IsNull() && bounded && d.I < since {
		e := b.Errorf(s.At, value.StateNotCovered, "the history of %q does not cover %s", r.Name,
			value.Format(d))
		e.Detail = "It is complete since " + value.Format(value.NewTimestampTZ(since)) + "."
		return nil, e
	}
	if constant && !d.IsNull() {
		return expr.Const{D: d, T: timeType}, nil
	}
	// replaces a NULL time
	never := expr.Const{D: value.NewTimestampTZ(value.MaxTimestamp), T: timeType}
	return &expr.Coalesce{Args: []expr.Expr{t, never}, T: timeType}, nil
}

func (b *Binder) timeInView(at int) error {
	return b.Unsupported(at, "a table as of one time in a materialized view is",
		"Use CREATE VIEW or CREATE TABLE AS, or join the table as of a time of each row.")
}

// historyCovers returns an expression that is true if the history of a table covers time t, and
// fails otherwise.
func historyCovers(table *catalog.Relation, t expr.Expr) expr.Expr {
	since, ok := table.HistorySince()
	if !ok {
		since = value.MinTimestamp
	}
	return &expr.Call{Fn: library.HistoryCovers, T: scope.BoolType, Args: []expr.Expr{
		t,
		expr.Const{D: value.NewTimestampTZ(since), T: timeType},
		expr.Const{D: value.NewInt8(int64(table.ID)), T: scope.Int8Type},
	}}
}

// withCurrentBounds updates the values in a node of a stored plain view that are determined at each
// use: the current role, and the time from which each history is complete.
func (b *Binder) withCurrentBounds(n plan.Node, at int) (_ plan.Node, err error) {
	list, changed := slices.Clone(n.Scalars()), false
	for i, e := range list {
		if b.InView && expr.Calls(e, library.HistoryReached) {
			return nil, b.timeInView(at)
		}
		if !expr.ReadsRole(e) && !expr.Calls(e, library.HistoryCovers) {
			continue
		}
		if e, err = b.WithRole(e, "current_user", "", at); err != nil {
			return nil, err
		}
		changed = true
		list[i] = expr.Rewrite(e, func(e expr.Expr) expr.Expr {
			call, ok := e.(*expr.Call)
			if !ok || call.Fn != library.HistoryCovers {
				return e
			}
			id, _ := call.Args[2].(expr.Const)
			table := b.Catalog.ByID(uint32(id.D.I))
			if table == nil { // a proof must include its definition
				err = b.Errorf(at, scope.StateNoTable, "relation %d does not exist", id.D.I)
				return e
			}
			b.Bases = append(b.Bases, table.ID)
			if table.Options.Get(catalog.OptionGap) == "" {
				return e
			}
			return historyCovers(table, call.Args[0])
		})
		if err != nil {
			return nil, err
		}
	}
	if !changed {
		return n, nil
	}
	return n.WithScalars(list), nil
}
