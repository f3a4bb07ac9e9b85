package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// copyChunkValues is about the number of values that a large COPY into a stream converts at a time.
const copyChunkValues = 32 << 10

// streamsCopy reports whether a COPY is for a stream, and can be passed on while it is being read.
// A restore commits in parts instead, so that its rows keep the watermarks that they had.
func (s *session) streamsCopy(state State, st *sql.Copy) bool {
	def := state.Catalog().ByID(st.Table)
	return def != nil && def.Kind == catalog.Stream && s.stagesStreamRows(state.TxLimits()) &&
		(s.status != 0 || !pgcatalog.Restoring(s.vars))
}

// copyLargeIntoStream adds the rows of a COPY to the open transaction, or to one of their own. data
// is what has been read already, and more returns the rest.
func (s *session) copyLargeIntoStream(
	ctx context.Context, st *sql.Copy, data []byte, more pgwire.CopyData, out pgwire.RowWriter,
) (string, error) {
	c, err := s.newStreamCopy(ctx, st)
	if err == nil {
		err = c.read(ctx, data, more)
	}
	// The rows are buffered before their transaction begins, because only the end of the data shows
	// whether that is the one of a pipeline. The server has then begun it.
	switch {
	case s.status != 0:
	case err == nil && s.BeginImplicit(ctx):
		if _, err = s.commit(ctx, out); err == nil {
			s.client.Committed()
		}
	default:
		_, _ = s.rollback(discardWriter{})
		err = cmp.Or(err, context.Cause(ctx), error(errNeedsRun))
	}
	if err != nil {
		return "", s.withCopyLine(err, st, nil)
	}
	return fmt.Sprintf("COPY %d", c.rows), nil
}

// streamCopy converts the data of a COPY to rows for a stream, one chunk at a time.
type streamCopy struct {
	s     *session
	st    *sql.Copy
	state State
	// insert has one row: the defaults, and NULL in the columns of the data, which are given.
	insert *sql.Insert
	given  []int

	cols  []*value.Vec // the chunk, in the columns of the data
	lines []int        // the line of each of its rows
	rows  int64        // in earlier chunks
}

func (s *session) newStreamCopy(ctx context.Context, st *sql.Copy) (*streamCopy, error) {
	state, err := s.newest(ctx)
	if err != nil {
		return nil, err
	}
	if s.status == 0 {
		s.txn.Buffer.Limits = state.TxLimits()
	}
	texts, _, _ := insertTexts(st, [][]*string{make([]*string, len(st.Columns))}, 1)
	stmt, err := s.bindText(state, texts[0])
	if err != nil {
		return nil, err
	}
	c := &streamCopy{s: s, st: st, state: state, insert: new(*stmt.(*sql.Insert))}
	def, row := state.Catalog().ByID(c.insert.Target), slices.Clone(c.insert.Rows[0])
	for i, name := range st.Columns {
		at := slices.IndexFunc(def.Columns, func(c catalog.Column) bool { return c.Name == name })
		if def.ID != st.Table || def.Columns[at].Type != st.Types[i] {
			return nil, errStreamChanged
		}
		row[at] = expr.Const{T: st.Types[i]} // without the checks of a domain
		c.given, c.cols = append(c.given, at), append(c.cols, value.NewVec(st.Types[i], 0))
	}
	c.insert.Rows = [][]expr.Expr{row}
	return c, nil
}

func (c *streamCopy) read(ctx context.Context, data []byte, more pgwire.CopyData) error {
	parser := format.NewCopyStream(c.s.copyFormat(c.st), c.st.Columns, c.cols)
	parser.Settings, parser.Keep = c.st.Settings, copyFilter(c.st)
	err := readCopy(parser, data, more, func() error {
		c.lines = append(c.lines, parser.Line)
		chunk := Rows{Cols: c.cols, N: len(c.lines)}
		if chunk.N*len(c.insert.Rows[0]) < copyChunkValues && chunk.size() < partBytes {
			return nil
		}
		return c.flush(ctx)
	})
	if err != nil || len(c.lines) == 0 {
		return err
	}
	return c.flush(ctx)
}

// flush completes and validates the rows of the chunk, and adds them to the transaction.
func (c *streamCopy) flush(ctx context.Context) error {
	insert := *c.insert
	insert.Rows = slices.Repeat(insert.Rows, len(c.lines))
	given, err := c.s.insertRows(ctx, c.state, &insert)
	if err != nil {
		return err
	}
	for i, v := range c.cols {
		for r, row := range given {
			row[c.given[i]] = v.Datum(r)
		}
	}
	r, err := c.s.streamRows(c.state, &insert, given)
	if bad, ok := errors.AsType[*badRow](err); ok {
		return &lineError{c.lines[bad.At], bad.Err}
	}
	if err == nil {
		err = c.s.markNewStream(ctx, &r)
	}
	if err != nil {
		return err
	}
	for _, v := range c.cols {
		v.Bytes = nil // or every column could keep the memory of a whole chunk
		v.Reset()
	}
	c.lines, c.rows = c.lines[:0], c.rows+int64(r.N)
	return c.s.bufferRows(ctx, r)
}
