package session

import (
	"context"
	"fmt"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// append sends INSERT INTO a stream as a batch in the gateway's lane of the session's role, or
// buffers its rows in a block.
func (s *session) append(ctx context.Context, state State, st *sql.Insert,
	out pgwire.RowWriter,
) (string, error) {
	given, err := s.insertRows(ctx, state, st)
	if err != nil {
		return "", err
	}
	if st.Rows == nil {
		missing, err := state.Notices(st.Source)
		if err == nil {
			err = tell(missing, out)
		}
		if err != nil {
			return "", err
		}
	}
	if len(given) == 0 {
		return "INSERT 0 0", nil
	}
	if len(given) > int(tx.DefaultLimits().BatchRows) {
		return "", &pgwire.Error{
			SQLState: "54000",
			Message: fmt.Sprintf("an INSERT can have at most %d rows",
				tx.DefaultLimits().BatchRows),
			Hint: "Use weir load for more.",
		}
	}
	r, err := streamRows(state, st, given)
	if err != nil {
		return "", err
	}
	if err := s.streamStands(ctx, st); err != nil {
		return "", err
	}
	tag := fmt.Sprintf("INSERT 0 %d", r.N)
	if s.status == pgwire.TxBlock {
		return tag, s.block.Queue.AddRows(r)
	}
	done, err := s.send(ctx, Write{Rows: []Rows{r}})
	if err != nil {
		return "", err
	}
	return tag, tell(done.Notices, out)
}

// streamStands makes sure that a stream is there before the body that brings its rows.
func (s *session) streamStands(ctx context.Context, st *sql.Insert) error {
	if s.block.Trial == nil {
		return nil
	}
	state, err := s.Node.Newest(ctx, s.wrote)
	if err != nil || state.Catalog().ByID(st.Target) != nil {
		return err
	}
	if s.implicit {
		return s.next(ctx)
	}
	return &pgwire.Error{
		SQLState: "55000", Message: fmt.Sprintf("stream %q takes rows after COMMIT", st.Name),
		Hint: "Create it in a transaction of its own.",
	}
}

// streamRows are rows as their stream takes them, or the *bulk.BadRow that keeps all of them out.
func streamRows(state State, st *sql.Insert, given [][]value.Datum) (Rows, error) {
	def := state.Catalog().ByID(st.Target)
	if def == nil {
		return Rows{}, tx.Rejectf(tx.CodeUnknownRelation, "%q does not exist", st.Name)
	}
	types := make([]value.Type, len(def.Columns))
	for i, c := range def.Columns {
		types[i] = c.Type
	}
	if err := generate(def, given); err != nil {
		return Rows{}, err
	}
	b := batch.FromRows(types, given, nil)
	r := Rows{Relation: def.ID, Version: def.Version, Cols: b.Cols, N: b.Len}
	if at, err := state.Judge(r); err != nil {
		return Rows{}, &badRow{At: at, Err: err}
	}
	return r, nil
}

// generate computes the generated columns of rows for a stream; validators only check them.
func generate(def *catalog.Relation, rows [][]value.Datum) error {
	for c, column := range def.Columns {
		if !column.Computed {
			continue
		}
		e, _, err := expr.DecodeExpr(column.Default)
		if err != nil {
			return fmt.Errorf("generated column %q: %w", column.Name, err)
		}
		for i, row := range rows {
			d, fault := expr.EvalRow(e, row, expr.Env{})
			if fault != nil {
				return &badRow{At: i, Err: fault}
			}
			row[c] = d
		}
	}
	return nil
}

// insertRows are the rows that an INSERT gives: VALUES in written order, a query in the order of
// its answer.
func (s *session) insertRows(ctx context.Context, state State, st *sql.Insert) (
	[][]value.Datum, error,
) {
	if st.Rows == nil {
		if err := state.MayRead(s.role, st.Source); err != nil {
			return nil, err
		}
		a, err := s.Queries.Answer(ctx, state, st.Source)
		if err != nil {
			return nil, ofQuery(err)
		}
		defer a.Free()
		res := a.Rows()
		for i, r := range res.Rows { // hidden columns are behind the others
			res.Rows[i] = r[:len(res.Visible)]
		}
		return res.Rows, nil
	}
	out := make([][]value.Datum, len(st.Rows))
	for i, list := range st.Rows {
		for _, e := range list {
			d, fault := expr.EvalRow(e, nil, expr.Env{Now: state.Now()})
			if fault != nil {
				return nil, fault
			}
			out[i] = append(out[i], d)
		}
	}
	return out, nil
}
