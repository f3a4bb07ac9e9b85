package app

import (
	"slices"
	"strings"

	"weir/app/entries"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/statement"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/plan"
	"weir/stream/sql"
)

// admitRights refuses statements through which protocol version 2 would let a role read data
// without the privilege, or restart a view that a vote has suspended. It binds against committed
// state, so it misses cases that depend on an earlier statement of the same transaction. Only
// version 3 closes that gap.
func admitRights(s *Snapshot, t *tx.Tx) (err error) {
	defer Recover(&err)
	if r := s.Rules(); !r.Supports(feature.ReadRights) ||
		!r.Has(legacy.ViewsBypassPrivileges) && !r.Has(legacy.OwnerLiftsVotedSuspension) {
		return nil
	}
	role, ops := t.Header.GetRole(), t.Header.GetOperations()
	meter := cost.New(cost.MaxWork)
	for _, op := range ops {
		text := op.GetStatement().GetSql()
		if !mayReadOrRebuild(text) {
			continue
		}
		o := sql.Options{Rules: s.Rules(), Role: role}
		path, err := entries.Path(s.Catalog, s.Reader(units.KindAuth), role, op.GetStatement().GetPath())
		if err != nil {
			return err
		}
		o.Path, o.Meter = path, meter
		stmt, rej := statement.Bind(text, s.Catalog, o)
		if rej != nil && meter.Gone() {
			return rej // a block has no such limit, and would run the statement unchecked
		}
		if rej != nil {
			continue // block execution reports the error
		}
		if err := admitReadings(s, role, stmt); err != nil {
			return err
		}
		for _, v := range restartedViews(s, stmt, len(ops) > 1) {
			if st, _ := s.Status(v.ID); st.Reason == replicated.ReasonVoted {
				return members.SuspendedByVote(v)
			}
		}
	}
	return nil
}

// mayReadOrRebuild is a cheap textual filter. It returns false for the most frequent statements,
// which need not be bound: INSERT ... VALUES, and single-table UPDATE and DELETE.
func mayReadOrRebuild(text string) bool {
	text = strings.ToLower(text)
	//weir:superlinear the words are constants
	has := func(word string) bool { return strings.Contains(text, word) }
	words := []string{"select", "table", "using", "truncate", "copy", "view"}
	return slices.ContainsFunc(words, has) || has("update") && has("from")
}

// admitReadings refuses a query that passes the privilege checks of version 2 but fails those of
// version 3.
func admitReadings(s *Snapshot, role string, stmt sql.Statement) error {
	grants := s.Reader(units.KindAuth)
	frozen := &entries.Readers{Catalog: s.Catalog, Grants: grants, OpenErrors: true}
	strict := &entries.Readers{Catalog: s.Catalog, Grants: grants}
	for _, p := range queriesOf(stmt) {
		if p == nil || frozen.Check(role, plan.UnmergedReadings(p)) != nil {
			continue
		}
		if err := strict.Check(role, plan.Readings(p)); err != nil {
			return err
		}
	}
	return nil
}

// queriesOf returns the plans whose rows stmt can store or return. Some may be nil.
func queriesOf(stmt sql.Statement) (out []plan.Node) {
	all := []sql.Statement{stmt}
	for _, p := range stmt.Common().Parts {
		all = append(all, p.Statement)
	}
	for _, one := range all {
		switch st := one.(type) {
		case *sql.Select:
			out = append(out, st.Plan)
		case *sql.Insert:
			if out = append(out, st.Source); st.Conflict != nil && st.Conflict.Asked != nil {
				out = append(out, st.Conflict.Asked.Plan)
			}
		case *sql.Update:
			out = append(out, st.Source)
		case *sql.Delete:
			out = append(out, st.Source)
		case *sql.CreateModel:
			out = append(out, st.Source)
		case *sql.CreateTableAs:
			out = append(out, st.Source)
		case *sql.CreateView:
			out = append(out, st.Plan)
		}
		if r := sql.Returns(one); r != nil && r.Asked != nil {
			out = append(out, r.Asked.Plan)
		}
	}
	return out
}

// restartedViews returns the views that stmt may rebuild even if they are suspended. TRUNCATE
// rebuilds those over a large table, and a load those over an empty one. mayChange means that other
// operations of the transaction could change the size of the table.
func restartedViews(s *Snapshot, stmt sql.Statement, mayChange bool) (out []*catalog.Relation) {
	switch st := stmt.(type) {
	case *sql.CreateView:
		if st.Replaces {
			out = append(out, st.Relation)
		}
	case *sql.Truncate:
		for _, id := range st.Tables {
			voted := votedReaders(s, id)
			if len(voted) > 0 && (mayChange || hasMoreRows(s, id, table.StatementRows)) {
				out = append(out, voted...)
			}
		}
	case *sql.Attach:
		voted := votedReaders(s, st.Table)
		if len(voted) > 0 && (mayChange || !hasMoreRows(s, st.Table, 0)) {
			return voted
		}
	}
	return out
}

// votedReaders returns the views over a table that a vote has suspended.
func votedReaders(s *Snapshot, id uint32) []*catalog.Relation {
	return slices.DeleteFunc(s.Catalog.Readers(id), func(v *catalog.Relation) bool {
		status, _ := s.Status(v.ID)
		return status.Reason != replicated.ReasonVoted
	})
}

// hasMoreRows reports whether a table has more than n rows.
func hasMoreRows(s *Snapshot, id uint32, n int) bool {
	s.Version.Reader(units.RowsOf(s.Catalog.ByID(id))).Scan([]byte{units.Tag}, []byte{units.Tag + 1},
		func(_, _ []byte) bool {
			n--
			return n >= 0
		})
	return n < 0
}
