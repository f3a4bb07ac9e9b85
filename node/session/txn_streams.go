package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file commits the stream rows that cannot be a batch of their transaction. Rows that are too
// many are staged in a load, which the transaction attaches. Rows for a stream that does not exist
// yet become the last statements of the transaction. Before feature.NewStreamRows, they follow in
// a transaction of their own, once every statement of the message has succeeded.

// maxStreamBytes limits the size of the rows that a transaction holds for one stream.
const maxStreamBytes = 32 << 20

// size returns the approximate size of the rows in bytes.
func (r Rows) size() (n int) {
	for _, v := range r.Cols {
		n += 8*r.N + len(v.Bytes)
	}
	return n
}

// checkStreamSize returns an error unless a transaction can hold so much for a stream.
func (q *txnBuffer) checkStreamSize(rows, bytes int) error {
	limit := int(q.Limits.BatchRows)
	if q.Limits.Rules.Supports(feature.StreamLoads) {
		limit = max(limit, table.StatementRows)
	}
	switch {
	case rows > limit:
		return dml.StreamTooLarge(limit, "rows")
	case bytes > maxStreamBytes:
		return dml.StreamTooLarge(maxStreamBytes>>20, "MiB")
	}
	return nil
}

// loadLargeBatches replaces the buffered rows that exceed a batch by the attachment of a load.
func (s *session) loadLargeBatches(ctx context.Context, out pgwire.RowWriter) error {
	q := &s.txn.Buffer
	for i := len(q.Rows) - 1; i >= 0 && s.status == pgwire.TxBlock; i-- {
		r := q.Rows[i]
		if r.loads != nil {
			q.Rows = slices.Delete(q.Rows, i, i+1)
			if err := s.attachStreamLoads(ctx, r, out); err != nil {
				return err
			}
			continue
		}
		if r.N <= int(q.Limits.BatchRows) && r.size() < q.Limits.TxBytes/2 ||
			len(splitRows(r, q.Limits)) == 1 {
			continue
		}
		to, ok := s.Sender.(BulkSender)
		if !ok || !q.Limits.Rules.Supports(feature.StreamLoads) {
			if r.N <= int(q.Limits.BatchRows) {
				continue // the rows may fit once they are compressed
			}
			return dml.StreamTooLarge(int(q.Limits.BatchRows), "rows")
		}
		q.Rows = slices.Delete(q.Rows, i, i+1)
		if err := s.loadIntoStream(ctx, to, r, out); err != nil {
			return err
		}
	}
	return nil
}

// loadIntoStream stages rows, and attaches them to their stream in the open transaction.
func (s *session) loadIntoStream(
	ctx context.Context, to BulkSender, r Rows, out pgwire.RowWriter,
) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	cat := state.Catalog()
	def := cat.ByID(r.Relation)
	if def == nil || def.Version != r.Version {
		return tx.ShownDiffers()
	}
	t, columns := &bulkTarget{Def: def}, make([]string, len(r.Cols))
	for i, v := range r.Cols {
		columns[i] = fmt.Sprintf("c%d %s", i, cmp.Or(
			sql.TypeSQL(cat.Along([]string{}), v.Type, 0), typeText(v.Type, cat)))
		t.types, t.payloadIndex = append(t.types, v.Type), append(t.payloadIndex, i)
	}
	t.part.Table = `CREATE TABLE "rows of a stream" (` + strings.Join(columns, ", ") + ")"
	l := newBulkLoad(ctx, to, s.role, t, state.Now(), state.TxLimits(), nil)
	if err = l.addColumns(r.Cols, r.N); err == nil {
		err = l.finish()
	}
	if s.lastWrite = max(s.lastWrite, l.Height); err == nil {
		j := job{id: l.id, into: qualifiedName(cat, def)}
		err = s.attachLoad(ctx, l, bufferedStatement{Text: j.statement(0)}, out)
	}
	if err != nil {
		l.Drop()
	}
	return err
}

// newStream identifies a stream that has no permanent ID yet.
type newStream struct{ name, owner string }

func (a *newStream) same(b *newStream) bool { return a == b || a != nil && b != nil && *a == *b }

// markNewStream marks the rows for a stream that the open transaction has created. Only an implicit
// transaction can have such rows.
func (s *session) markNewStream(ctx context.Context, r *Rows) error {
	if s.txn.Local == nil {
		return nil
	}
	committed, err := s.Latest(ctx)
	if err != nil {
		return err
	}
	cat := s.txn.Local.Catalog()
	def := cat.ByID(r.Relation)
	if was := committed.Catalog().ByID(def.ID); was != nil && was.Kind == catalog.Stream {
		return nil
	}
	if s.implicit {
		r.created = &newStream{qualifiedName(cat, def), def.Owner}
		return nil
	}
	hint := "Create it in a separate transaction."
	if pgcatalog.Restoring(s.vars) {
		hint = "Restore the dump without --single-transaction."
	}
	return &pgwire.Error{
		SQLState: "55000", Hint: hint, Message: fmt.Sprintf(
			"cannot insert into stream %q in the transaction that creates it", def.Name),
	}
}

func isForNewStream(r Rows) bool { return r.created != nil }

var errNewStreamChanged = &pgwire.Error{
	SQLState: "55000", Message: "cannot create a stream, insert into it and change it in one message",
	Hint: "Create it in a separate transaction.",
}

// checkAfterNewRows refuses the statements that must not overtake the rows for a new stream.
// findNewStream notices those that drop, rename or give away the stream.
func (s *session) checkAfterNewRows(stmt sql.Statement) error {
	st, alters := stmt.(*sql.AlterTable)
	_, erases := stmt.(*sql.Erase)
	if (erases || alters && (st.Stream || len(st.Advances) > 0)) &&
		slices.ContainsFunc(s.txn.Buffer.Rows, isForNewStream) {
		return errNewStreamChanged
	}
	return nil
}

// takeNewRows removes the rows for new streams from the buffer of a transaction that can commit.
func (s *session) takeNewRows() (list []Rows, err error) {
	for _, r := range s.txn.Buffer.Rows {
		if isForNewStream(r) && s.status == pgwire.TxBlock {
			if _, err := s.findNewStream(s.txn.Local, r); err != nil {
				return nil, err
			}
			list = append(list, r)
		}
	}
	s.txn.Buffer.Rows = slices.DeleteFunc(s.txn.Buffer.Rows, isForNewStream)
	return list, nil
}

// findNewStream returns a COPY into the stream of some rows, which has the stream's ID in a state.
func (s *session) findNewStream(state State, r Rows) (*sql.Copy, error) {
	stmt, err := s.bindText(state, "COPY "+r.created.name+" FROM STDIN")
	if err != nil {
		return nil, errNewStreamChanged
	}
	st := stmt.(*sql.Copy)
	def := state.Catalog().ByID(st.Table)
	if def.Kind != catalog.Stream || def.Version != r.Version || def.Owner != r.created.owner {
		return nil, errNewStreamChanged
	}
	return st, nil
}

// insertNewRows adds the result of takeNewRows to the open transaction, as statements.
func (s *session) insertNewRows(ctx context.Context, list []Rows, out pgwire.RowWriter) error {
	for _, r := range list {
		st, err := s.findNewStream(s.txn.Local, r)
		if err != nil {
			return err
		}
		r.Relation = st.Table
		if to, ok := s.bulkSender(); ok && r.size() > maxInlineCopyBytes {
			err = s.loadIntoStream(ctx, to, r, out)
		} else {
			err = s.insertAsText(ctx, st, r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// insertAsText runs and buffers the INSERT statements for the rows of a new stream.
func (s *session) insertAsText(ctx context.Context, st *sql.Copy, r Rows) error {
	def, rows := s.txn.Local.Catalog().ByID(st.Table), make([][]*string, r.N)
	for at, c := range def.ShownColumns() {
		for i := 0; i < r.N && !def.Columns[c].Computed; i++ {
			var text *string
			if d := r.Cols[at].Datum(i); !d.IsNull() {
				text = new(value.Format(d))
			}
			rows[i] = append(rows[i], text)
		}
	}
	texts, _, err := insertTexts(st, rows, 1)
	for i := 0; i < len(texts) && err == nil; i++ {
		one := bufferedStatement{Text: texts[i]}
		if _, err = s.txn.Run(ctx, one); err == nil {
			err = s.txn.Buffer.Add(one)
		}
	}
	return err
}

// commitNewRows commits the result of takeNewRows, after the transaction that it comes from.
func (s *session) commitNewRows(ctx context.Context, list []Rows, out pgwire.RowWriter) error {
	s.client.Committed()
	state, err := s.Latest(ctx)
	if err != nil {
		return err
	}
	for i, r := range list {
		st, err := s.findNewStream(state, r)
		if err != nil {
			return err
		}
		list[i].Relation, list[i].created = st.Table, nil
	}
	return s.commitRows(ctx, list, out)
}

// commitRows commits rows of any size in a transaction of their own.
func (s *session) commitRows(ctx context.Context, list []Rows, out pgwire.RowWriter) error {
	ok, err := s.runImplicitTxn(ctx, func() (err error) {
		for i := 0; i < len(list) && err == nil; i++ {
			err = s.bufferRows(ctx, list[i])
		}
		return err
	}, out)
	if !ok {
		return errNeedsRun
	}
	return err
}
