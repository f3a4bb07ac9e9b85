package pgwire

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
)

// This file implements client_encoding. Text is converted where messages enter and leave, so a
// session sees only UTF-8. No character is ever replaced.

// charset returns the session's current client_encoding, or nil for UTF-8.
func (o *output) charset() *format.Charset {
	if o.variables == nil {
		return nil
	}
	if name := o.variables("client_encoding"); name != o.encodingName {
		o.encoding, _ = format.FindCharset(name)
		o.encodingName = name
	}
	return o.encoding
}

// copyCharset returns the encoding of a COPY, which defaults to the client's.
func (o *output) copyCharset(f CopyFormat) (*format.Charset, error) {
	if f.Encoding == "" {
		return o.charset(), nil
	}
	code, ok := format.FindCharset(f.Encoding)
	switch {
	case !ok:
		return nil, format.UnknownCharset(f.Encoding,
			`argument to option "encoding" must be a valid encoding name`)
	case f.Binary != nil: // as in PostgreSQL, the option does not apply to binary values
		return o.charset(), nil
	}
	return code, nil
}

// commitsAfterRows reports whether a statement needs an implicit transaction because it may write,
// and must be rolled back if its result cannot be converted.
func (c *conn) commitsAfterRows(p Prepared) bool {
	code := c.out.charset()
	if f, ok := p.(CopyFormatted); ok && copiesOut(p) {
		code, _ = c.out.copyCharset(f.CopyFormat())
	}
	return code != nil && !c.replication && p.Columns() != nil && strategyOf(p) == RunToCompletion
}

// Encode implements Peer.
func (p *peer) Encode(buf []byte, start int) ([]byte, error) {
	code := p.out.charset()
	if code == nil {
		return buf, nil
	}
	buf, err := code.Encode(buf[:start], bytes.Clone(buf[start:]))
	if err != nil {
		return nil, err
	}
	return buf, nil
}

// decodeTexts converts texts of the client to UTF-8.
func (c *conn) decodeTexts(texts ...*string) error {
	code := c.out.charset()
	if code == nil {
		return nil
	}
	for _, text := range texts {
		out, _, err := code.Decode([]byte(*text), true)
		if err != nil {
			return err
		}
		*text = string(out)
	}
	return nil
}

// decodeMessage converts the query and the names in a message of the extended protocol.
func (c *conn) decodeMessage(m pgproto3.FrontendMessage) error {
	switch m := m.(type) {
	case *pgproto3.Parse:
		return c.decodeTexts(&m.Name, &m.Query)
	case *pgproto3.Bind:
		return c.decodeTexts(&m.DestinationPortal, &m.PreparedStatement)
	case *pgproto3.Describe:
		return c.decodeTexts(&m.Name)
	case *pgproto3.Execute:
		return c.decodeTexts(&m.Portal)
	case *pgproto3.Close:
		return c.decodeTexts(&m.Name)
	}
	return nil
}

// encodeRow converts the DataRow that starts at start and ends the output buffer. With an error,
// the row is removed.
func (w *resultWriter) encodeRow(start int) error {
	const header = 1 + 4 + 2
	w.scratch = append(w.scratch[:0], w.out.buf[start+header:]...)
	values := w.scratch
	w.out.buf = w.out.buf[:start+header]
	for j, column := range w.columns {
		n := int32(binary.BigEndian.Uint32(values))
		if w.out.buf, values = append(w.out.buf, values[:4]...), values[4:]; n < 0 {
			continue
		}
		at := len(w.out.buf)
		buf, err := w.charset.EncodeColumn(w.out.buf, column, values[:n], w.formats[j])
		if err != nil {
			w.out.buf = w.out.buf[:start]
			return err
		}
		w.out.buf, values = buf, values[n:]
		w.shut(at)
	}
	binary.BigEndian.PutUint32(w.out.buf[start+1:], uint32(len(w.out.buf)-start-1))
	return nil
}

// encodeMessage returns a message with its texts in the client's encoding. If that lacks one of
// the characters, a description fails its statement, and an error becomes 22P05. A message that
// belongs to no statement, or may follow a commit, becomes a warning with that code.
func (o *output) encodeMessage(m pgproto3.BackendMessage) (pgproto3.BackendMessage, error) {
	if o.charset() == nil {
		return m, nil
	}
	var failed *Error
	encode := func(texts ...*string) {
		for _, text := range texts {
			out, err := o.encoding.Encode(nil, []byte(*text))
			if *text = string(out); err != nil && failed == nil {
				failed = wireError(err)
			}
		}
	}
	explain := func(e pgproto3.ErrorResponse) *pgproto3.ErrorResponse {
		encode(&e.Message, &e.Detail, &e.Hint, &e.Where, &e.SchemaName, &e.TableName,
			&e.ColumnName, &e.DataTypeName, &e.ConstraintName)
		return &e
	}
	switch old := m.(type) {
	case *pgproto3.ErrorResponse:
		if m = explain(*old); failed != nil {
			return untranslatable(old, failed), nil
		}
	case *pgproto3.RowDescription:
		d := &pgproto3.RowDescription{}
		for _, f := range old.Fields {
			name := string(f.Name)
			encode(&name)
			f.Name = []byte(name)
			d.Fields = append(d.Fields, f)
		}
		if m = d; failed != nil {
			return nil, failed
		}
	case *pgproto3.NoticeResponse:
		m = (*pgproto3.NoticeResponse)(explain(pgproto3.ErrorResponse(*old)))
	case *pgproto3.ParameterStatus:
		status := *old
		encode(&status.Value)
		m = &status
	case *pgproto3.NotificationResponse:
		n := *old
		encode(&n.Channel, &n.Payload)
		m = &n
	}
	if failed != nil {
		failed.Detail = "A notice, a notification or the value of a setting was not sent."
		return (*pgproto3.NoticeResponse)(errorResponse(failed, "WARNING")), nil
	}
	return m, nil
}

// untranslatable returns the error that replaces e, whose conversion has failed.
func untranslatable(e *pgproto3.ErrorResponse, failed *Error) *pgproto3.ErrorResponse {
	out := errorResponse(failed, e.Severity)
	out.Detail = "It is in the text of an error with SQLSTATE " + e.Code + "."
	if strings.HasSuffix(e.Detail, committedDetail) {
		out.Detail += "\n" + committedDetail
	}
	if strings.HasPrefix(e.Code, "08") { // 22P05 would tell the client that nothing has changed
		out.Code = e.Code
	}
	return out
}
