package session

import (
	"context"
	"fmt"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// appendToStream executes an INSERT into a stream. It sends the rows as a batch in the gateway
// key's lane for the session's role, or buffers them if a transaction is open.
func (s *session) appendToStream(ctx context.Context, state State, st *sql.Insert,
	out pgwire.RowWriter,
) (string, error) {
	given, err := s.insertRows(ctx, state, st)
	if err != nil {
		return "", err
	}
	if st.Rows == nil {
		missing, err := state.Notices(st.Source)
		if err == nil {
			err = sendNotices(missing, out)
		}
		if err != nil {
			return "", err
		}
	}
	if len(given) == 0 {
		return "INSERT 0 0", nil
	}
	r, err := s.streamRows(state, st, given)
	if err != nil {
		return "", err
	}
	if err := s.markNewStream(ctx, &r); err != nil {
		return "", err
	}
	tag := fmt.Sprintf("INSERT 0 %d", r.N)
	if s.status == pgwire.TxBlock {
		return tag, s.bufferRows(ctx, r)
	}
	if r.N > int(state.TxLimits().BatchRows) {
		return tag, s.commitRows(ctx, []Rows{r}, out)
	}
	done, err := s.send(ctx, Write{Rows: []Rows{r}})
	if err != nil {
		return "", err
	}
	return tag, sendNotices(done.Notices, out)
}

// streamRows converts rows to a batch for their stream and validates it. If a row is invalid, it
// returns a *badRow and none are inserted.
func (s *session) streamRows(state State, st *sql.Insert, given [][]value.Datum) (Rows, error) {
	def := state.Catalog().ByID(st.Target)
	if def == nil {
		return Rows{}, tx.Rejectf(tx.CodeUnknownRelation, "%q does not exist", st.Name)
	}
	if err := s.checkBatchRole(); err != nil {
		return Rows{}, err
	}
	if err := checkStreamSettings(def, st); err != nil {
		return Rows{}, err
	}
	if err := s.checkNotRestoredTwice(def); err != nil {
		return Rows{}, err
	}
	types := make([]value.Type, len(def.Columns))
	for i, c := range def.Columns {
		types[i] = c.Type
	}
	if err := computeGenerated(def, given); err != nil {
		return Rows{}, err
	}
	b := batch.FromRows(types, given, nil)
	r := Rows{Relation: def.ID, Version: def.Version, Cols: b.Cols, N: b.Len}
	r.Hold = s.dump.holds[def.Named()].WatermarkHold
	if at, err := state.ValidateRows(r); err != nil {
		return Rows{}, &badRow{At: at, Err: err}
	}
	r.Cols = b.Project(def.ShownColumns()).Cols // a batch has no dropped columns
	return r, nil
}

// computeGenerated computes the generated columns of rows for a stream. Validators only check them.
func computeGenerated(def *catalog.Relation, rows [][]value.Datum) error {
	for c, column := range def.Columns {
		if !column.Computed {
			continue
		}
		e, _, err := expr.DecodeExpr(column.Default)
		if err != nil {
			return fmt.Errorf("generated column %q: %w", column.Name, err)
		}
		for i, row := range rows {
			d, fault := expr.EvalRow(e, row, fn.Env{Limits: def.Limits()})
			if fault != nil {
				return &badRow{At: i, Err: fault}
			}
			row[c] = d
		}
	}
	return nil
}

// insertRows returns the rows of an INSERT: those of VALUES in written order, or those of its query
// in result order. For a stream this node chooses the random values, since it signs the rows.
func (s *session) insertRows(ctx context.Context, state State, st *sql.Insert) (
	[][]value.Datum, error,
) {
	env := fn.Env{Now: state.Now(), Limits: fn.StoredLimits}
	evaluate := func(p plan.Node) (*engine.Rows, error) { return s.evaluate(ctx, state, p) }
	if st.Kind == catalog.Stream && plan.Draws(st.Source) {
		if !onlyRandom(st.Source) {
			return nil, &pgwire.Error{
				SQLState: "0A000", Message: "sequences in INSERT into a stream are not supported",
				Hint: "Use gen_random_uuid(). The column weir_offset numbers the rows.",
			}
		}
		env.Draws = randomOnly{}
		evaluate = (&engine.VolatileEvaluator{Env: env, Run: evaluate}).Answer
	}
	if st.Rows == nil {
		if err := state.MayRead(s.currentRole(), st.Source); err != nil {
			return nil, err
		}
		if err := checkSealedSource(state, st.Source); err != nil {
			return nil, err
		}
		res, err := evaluate(st.Source)
		if err != nil {
			return nil, evaluationError(err)
		}
		for i, r := range res.Rows { // drop the hidden columns, which come last
			res.Rows[i] = r[:len(res.Visible)]
		}
		return res.Rows, nil
	}
	out := make([][]value.Datum, len(st.Rows))
	for i, list := range st.Rows {
		out[i] = make([]value.Datum, 0, len(list))
		for _, e := range list {
			d, fault := expr.EvalRow(e, nil, env)
			if fault != nil {
				return nil, fault
			}
			out[i] = append(out[i], d)
		}
	}
	return out, nil
}
