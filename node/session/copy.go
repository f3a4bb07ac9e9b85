package session

import (
	"context"
	"errors"
	"fmt"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/pgwire/format"
	"weir/node/plancache"
	"weir/stream/catalog"
	"weir/stream/sql"
	"weir/stream/value"
)

// MaxCopyIntoTable is how much one COPY can bring into a table on any network, written as INSERTs.
// Newer rules allow more: what one transaction carries; else 54000.
const MaxCopyIntoTable = 120 << 10

var (
	_ pgwire.CopyOut       = (*prepared)(nil)
	_ pgwire.CopyFormatted = (*prepared)(nil)
	_ pgwire.CopyIn        = (*prepared)(nil)
)

// copies returns the statement if it is COPY.
func (p *prepared) copies() (*sql.Copy, bool) {
	st, ok := p.stmt.(*sql.Copy)
	return st, ok
}

// CopiesOut implements pgwire.CopyOut.
func (p *prepared) CopiesOut() bool {
	st, ok := p.copies()
	return ok && st.Query != nil
}

// CopyFormat implements pgwire.CopyFormatted.
func (p *prepared) CopyFormat() pgwire.CopyFormat {
	st, _ := p.copies()
	return formatOf(st)
}

// CopiesIn implements pgwire.CopyIn.
func (p *prepared) CopiesIn() int {
	st, ok := p.copies()
	if !ok || st.Query != nil {
		return 0
	}
	return len(st.Columns)
}

// CopyIn implements pgwire.CopyIn.
func (p *prepared) CopyIn(
	ctx context.Context, data pgwire.CopyData, out pgwire.RowWriter,
) (tag string, err error) {
	if tag, err = p.copyIn(ctx, data, out); err != nil {
		p.s.fail()
	}
	return tag, Refusal(err)
}

func (p *prepared) copyIn(
	ctx context.Context, more pgwire.CopyData, out pgwire.RowWriter,
) (string, error) {
	st, _ := p.copies()
	if err := p.s.writable(st); err != nil {
		return "", err
	}
	load, err := p.s.large(ctx, st)
	if err != nil {
		return "", err
	}
	data, whole, err := collect(more, load != nil)
	if err == nil && !whole {
		return p.s.load(ctx, st, load, data, more, out)
	}
	if err == nil && !st.Binary {
		err = checkText(data)
	}
	if err != nil {
		return "", err
	}
	rows, err := format.ReadCopy(data, formatOf(st))
	if err != nil {
		return "", err
	}
	texts, ends, err := insertTexts(st, rows)
	if err == nil && len(texts) > 0 {
		err = p.s.copyIn(ctx, texts, out)
	}
	if bad, ok := errors.AsType[*badText](err); ok {
		err = p.s.badRowOf(ctx, bad, st, rows, ends)
	}
	if err != nil {
		return "", inLine(err, st, rows)
	}
	return fmt.Sprintf("COPY %d", len(rows)), nil
}

// badText is the error of a text of bulk.InsertTexts that cannot be bound.
type badText struct{ badRow }

// badRowOf finds the row that keeps a text from being bound: ends says where the rows of each end.
func (s *session) badRowOf(
	ctx context.Context, bad *badText, st *sql.Copy, rows [][]*string, ends []int,
) error {
	state, err := s.newest(ctx)
	for i := append([]int{0}, ends...)[bad.At]; err == nil && i < ends[bad.At]; i++ {
		one, _, _ := insertTexts(st, rows[i:i+1])
		if _, err := s.bindText(state, one[0]); err != nil {
			return &badRow{At: i, Err: err}
		}
	}
	return bad.Err
}

func (s *session) bindText(state State, text string) (sql.Statement, error) {
	raws, err := plancache.Parse(text)
	if err != nil {
		return nil, err
	}
	b, err := s.bindOver(state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
	if err != nil {
		return nil, err
	}
	return b.stmt, nil
}

// copyIn sends INSERTs as one transaction.
func (s *session) copyIn(ctx context.Context, texts []string, out pgwire.RowWriter) error {
	state, err := s.newest(ctx)
	if err != nil {
		return err
	}
	var into *sql.Insert
	bound := make([]*sql.Insert, len(texts))
	var given [][]value.Datum
	for i, text := range texts {
		stmt, err := s.bindText(state, text)
		if err != nil {
			return &badText{badRow{At: i, Err: err}}
		}
		st := stmt.(*sql.Insert)
		bound[i] = st
		if st.Kind == catalog.Stream {
			rows, err := s.insertRows(ctx, state, st)
			if err != nil {
				return err
			}
			into, given = st, append(given, rows...)
		} else if texts[i], err = s.withSettings(state, st, text); err != nil {
			return err
		}
	}
	if into != nil {
		return s.copyRows(ctx, state, into, given, out)
	}
	if s.status == pgwire.TxBlock {
		return s.copyInBlock(ctx, texts, bound, out)
	}
	if s.block.Private() {
		insert := func() error { return s.copyInBlock(ctx, texts, bound, out) }
		_, err := s.runImplicitTxn(ctx, insert, out)
		return err
	}
	q := body{Limits: state.TxLimits()}
	for _, text := range texts {
		if q.Add(Statement{Text: text}, false) != nil {
			return &pgwire.Error{
				SQLState: "54000", Message: "the data exceed the size limit of a transaction",
				Hint: "COPY them in parts, or COPY them into a stream and use " +
					"INSERT INTO ... SELECT.",
			}
		}
	}
	done, err := s.send(ctx, Write{Statements: texts, Uncounted: true})
	if err != nil {
		return err
	}
	return tell(done.Notices, out)
}

// copyInBlock inserts rows into a table in a transaction block.
func (s *session) copyInBlock(
	ctx context.Context, texts []string, bound []*sql.Insert, out pgwire.RowWriter,
) (err error) {
	for i, text := range texts {
		one := Statement{Text: text}
		if s.inOptimisticTxn() {
			_, err = s.try(ctx, one, bound[i], out)
		} else {
			err = s.block.Queue.Add(one, false)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
