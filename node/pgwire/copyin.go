package pgwire

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
)

// MaxCopyBytes bounds the data of a COPY ... FROM STDIN that are held together; beyond it 54000.
const MaxCopyBytes = 16 << 20

// CopyIn is implemented by a Prepared that takes rows from the client, if CopiesIn returns how many
// columns they have and not 0.
type CopyIn interface {
	CopyFormatted
	CopiesIn() int
	CopyIn(ctx context.Context, data CopyData, out RowWriter) (tag string, err error)
}

// CopyData reads the next data of a COPY, text in UTF-8, which are good until the next call; the
// client is read no further meanwhile. Behind the last it returns ErrCopyDone.
type CopyData func() ([]byte, error)

// ErrCopyDone ends the data of a COPY.
var ErrCopyDone = errors.New("pgwire: the data have ended")

// takeCopy executes a portal that takes rows from the client.
func (c *conn) takeCopy(p *portal, in CopyIn) error {
	p.start(c)
	p.finished, p.running = true, true
	defer func() { p.running = false }()
	var tag string
	var err error
	c.cancelable(p.cancel, func() { tag, err = c.copyIn(p.writer.ctx, in, p.writer, true) })
	if err != nil {
		return err
	}
	return c.complete(tag)
}

// copyIn asks the client for data and hands them on. extended tells that an Execute message has
// started the COPY.
func (c *conn) copyIn(ctx context.Context, p CopyIn, out RowWriter, extended bool) (string, error) {
	ask := &pgproto3.CopyInResponse{ColumnFormatCodes: make([]uint16, p.CopiesIn())}
	binary := p.CopyFormat().Binary != nil
	code, err := c.out.copyCharset(p.CopyFormat())
	if err != nil {
		return "", err
	}
	if binary {
		ask.OverallFormat = 1
		for i := range ask.ColumnFormatCodes {
			ask.ColumnFormatCodes[i] = 1
		}
	}
	if err = c.out.send(ask); err == nil {
		err = c.out.flush()
	}
	if err != nil {
		return "", err
	}
	data := func() ([]byte, error) {
		data, err := c.copyData(ctx)
		// Only after the data can the server see whether the COPY stands alone.
		if extended && errors.Is(err, ErrCopyDone) && c.pipelineContinues(false) {
			c.beginImplicit()
		}
		return data, err
	}
	if code != nil && !binary {
		data = decoded(data, code)
	}
	return p.CopyIn(ctx, data, out)
}

// decoded converts COPY data to UTF-8. This must precede parsing, because the second byte of a
// character can be a backslash or a delimiter. A character may span two messages.
func decoded(next CopyData, code *format.Charset) CopyData {
	var rest []byte
	line := 1
	return func() ([]byte, error) {
		data, err := next()
		last := errors.Is(err, ErrCopyDone)
		if err != nil && !last {
			return nil, err
		}
		text, more, invalid := code.Decode(slices.Concat(rest, data), last)
		if rest, line = more, line+bytes.Count(text, []byte{'\n'}); invalid != nil {
			e := errorf(invalid.SQLState, "%s", invalid.Msg)
			e.Where = "COPY, line " + strconv.Itoa(line)
			return nil, e
		}
		return text, err
	}
}

// copyData reads the next message of COPY data.
func (c *conn) copyData(ctx context.Context) ([]byte, error) {
	for {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		c.in.Expect()
		m, err := c.messages.Receive()
		if err != nil {
			return nil, receiveError(err)
		}
		switch m := m.(type) {
		case *pgproto3.CopyData:
			return m.Data, nil
		case *pgproto3.CopyDone:
			return nil, ErrCopyDone
		case *pgproto3.CopyFail:
			if err := c.decodeTexts(&m.Message); err != nil {
				return nil, err
			}
			return nil, errorf(stateCancelled, "COPY from stdin failed: %s", m.Message)
		case *pgproto3.Flush, *pgproto3.Sync:
		default:
			return nil, fatalf(stateProtocol, "unexpected message %T during COPY from stdin", m)
		}
	}
}
