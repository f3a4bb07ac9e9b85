package session

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// selectLoad is the fallback for INSERT ... SELECT or CREATE TABLE AS whose query validators can
// evaluate neither in one transaction nor as a job. The node evaluates the query instead, and
// bulk-loads the result like the rows of a COPY.
type selectLoad struct {
	Source plan.Node
	// Create is the statement that creates the table, or "" if the table exists.
	Create string
	// Copy is a COPY statement for the table.
	Copy string

	columns []string // the names of the result's columns; "" for a dropped one
}

// selectLoadFor returns the fallback for a statement that failed with err, or nil if there is none.
func selectLoadFor(stmt sql.Statement, cat *catalog.Catalog, err error) *selectLoad {
	// Only a rejection guarantees that the statement had no effect.
	if rej := tx.AsReject(err); rej == nil || rej.SQLState != "54000" ||
		stmt.Common().Draws || stmt.Common().Routines || len(stmt.Common().Parts) > 0 {
		return nil
	}
	var def *catalog.Relation
	s := &selectLoad{}
	switch st := stmt.(type) {
	case *sql.CreateTableAs:
		def, s.Source = st.Relation, st.Source
	case *sql.Insert:
		if st.Kind == catalog.Table && st.Rows == nil && st.Conflict == nil && st.Returning == nil &&
			st.Through == nil {
			def, s.Source = cat.ByID(st.Target), st.Source
		}
	}
	if _, temporary := sql.Temporary(cat, stmt); s.Source == nil || temporary {
		return nil
	}
	name := qualifiedName(cat, def)
	var typed []string
	s.columns = make([]string, len(def.Columns))
	for _, i := range def.ShownColumns() {
		c := def.Columns[i]
		s.columns[i] = c.Name
		typed = append(typed, texts.QuoteIdent(c.Name)+" "+typeText(c.Type, cat))
	}
	if _, makes := stmt.(*sql.CreateTableAs); makes {
		s.Create = "CREATE TABLE " + name + " (" + strings.Join(typed, ", ") + ")"
	}
	s.Copy = "COPY " + name + " FROM STDIN"
	return s
}

// loadSelect evaluates the query of sel and loads its rows, in the open transaction. It returns
// refused if no load is possible.
func (s *session) loadSelect(
	ctx context.Context, b *bound, sel *selectLoad, refused error, out pgwire.RowWriter,
) (string, error) {
	if !s.inOptimisticTxn() {
		return "", refused
	}
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	a, err := s.runQuery(ctx, &Query{Select: &sql.Select{Plan: sel.Source}, State: state}, out)
	if err != nil {
		return "", err
	}
	defer a.Free()
	if sel.Create != "" {
		_, err := s.runInTxn(ctx, bufferedStatement{Text: sel.Create}, &sql.CreateTable{}, out)
		if err != nil {
			return "", err
		}
		state = s.txn.Local
	}
	tag := commandTag(b.stmt, int64(a.Len()))
	into, err := s.bindText(state, sel.Copy)
	if err != nil || a.Len() == 0 {
		return tag, err
	}
	l, err := s.prepareBulkLoad(ctx, into.(*sql.Copy))
	if l == nil {
		return "", cmp.Or(err, refused)
	}
	if err := out.Notice(evaluatedHere); err != nil {
		return "", err
	}
	return tag, s.finishLoad(ctx, l, sel.addRows(ctx, l, a), out)
}

// stageSelect is loadSelect for an INSERT with ON CONFLICT or triggers, which a staged job executes
// with the rows.
func (s *session) stageSelect(
	ctx context.Context, b *bound, text string, refused error, out pgwire.RowWriter,
) (string, error) {
	st := b.stmt.(*sql.Insert)
	def := b.state.Catalog().ByID(st.Target)
	sel := &selectLoad{Source: withoutDefaults(st.Source, st.Named)}
	lo, hi, ok := sql.InsertSource(text)
	if !ok || plan.Draws(sel.Source) || !s.inOptimisticTxn() {
		return "", refused
	}
	var named []string
	for i, c := range def.Columns {
		if sel.columns = append(sel.columns, c.Name); slices.Contains(st.Named, i) {
			named = append(named, c.Name)
		}
	}
	state, err := s.newest(ctx)
	if err != nil {
		return "", err
	}
	in, err := s.newRowsInsert(state, text[:lo], text[hi:], def, named)
	if err != nil {
		return "", refused
	}
	a, err := s.runQuery(ctx, &Query{Select: &sql.Select{Plan: sel.Source}, State: state}, out)
	if err != nil {
		return "", err
	}
	defer a.Free()
	if err := out.Notice(evaluatedHere); err != nil {
		return "", err
	}
	fill := func(l *bulkLoad) error { return sel.addRows(ctx, l, a) }
	n, err := s.insertRowsStaged(ctx, in, fill, out)
	return commandTag(st, n), err
}

// withoutDefaults returns the source of an INSERT with NULL in the columns that it does not name,
// since only validators may take the values of their sequences.
func withoutDefaults(source plan.Node, named []int) plan.Node {
	switch n := source.(type) {
	case *plan.Sort:
		return n.With([]plan.Node{withoutDefaults(n.Input, named)})
	case *plan.Project:
		out := *n
		out.Exprs = slices.Clone(n.Exprs)
		for i, e := range n.Exprs {
			if expr.Draws(e) && !slices.Contains(named, i) && !n.Schema()[i].Hidden {
				out.Exprs[i] = expr.Const{D: value.NullDatum, T: e.Type()}
			}
		}
		return &out
	}
	return source
}

var evaluatedHere = &pgwire.Error{
	Severity: "NOTICE", SQLState: "00000",
	Message: "this node evaluated the query, and validators accept its rows as those of a COPY",
}

// addRows adds the result of the query to a load.
func (s *selectLoad) addRows(ctx context.Context, l *bulkLoad, a *HeldAnswer) error {
	cols := make([]*value.Vec, len(l.target.columns))
	for lo := 0; lo < a.Len(); {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		b, err := a.Part(lo, min(lo+minPartRows, a.Len()))
		if err != nil {
			return err
		}
		for i, name := range l.target.columns {
			cols[i] = b.Cols[slices.Index(s.columns, name)]
		}
		if err := l.addColumns(cols, b.Len); err != nil {
			return err
		}
		lo += b.Len
	}
	return nil
}
