package pgwire

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
)

// This file implements client_encoding for replication connections. A PostgreSQL subscriber always
// asks for the encoding of its database, and offers no way to change that. Other connections must
// use UTF-8.

// adoptEncoding makes the connection convert text if it is for replication and asks for another
// encoding. The session then sees only UTF-8.
func (c *conn) adoptEncoding(options map[string]string) {
	code, _ := format.FindCharset(options["client_encoding"])
	if code != nil && strings.EqualFold(options["replication"], "database") {
		c.out.charset, options["client_encoding"] = code, "UTF8"
	}
}

func (p *peer) Encode(buf []byte, start int) ([]byte, error) {
	if p.out.charset == nil {
		return buf, nil
	}
	buf, err := p.out.charset.Encode(buf[:start], bytes.Clone(buf[start:]))
	if err != nil {
		return nil, err
	}
	return buf, nil
}

// encodedQuery runs a query in the client's encoding.
func (c *conn) encodedQuery(text string) error {
	query, _, err := c.out.charset.Decode([]byte(text), true)
	if err == nil {
		return c.simple(string(query))
	}
	if err := c.report(err); err != nil {
		return err
	}
	return c.ready()
}

// encodeRow converts the values of the DataRow that starts at buf[start] and ends buf. They are in
// text format, because such a connection has only the simple query protocol.
func (o *output) encodeRow(start int) error {
	const header = 1 + 4 + 2
	values := bytes.Clone(o.buf[start+header:])
	buf := o.buf[:start+header]
	for len(values) > 0 {
		n := int32(binary.BigEndian.Uint32(values))
		if buf, values = append(buf, values[:4]...), values[4:]; n < 0 {
			continue
		}
		at := len(buf)
		more, err := o.charset.Encode(buf, values[:n])
		if err != nil {
			o.buf = o.buf[:start]
			return err
		}
		buf, values = more, values[n:]
		binary.BigEndian.PutUint32(buf[at-4:], uint32(len(buf)-at))
	}
	o.buf = buf
	return nil
}

// encodeMessage returns a message with its texts in the client's encoding. They are names and
// explanations, not values, so a character that the encoding lacks becomes a question mark.
func (o *output) encodeMessage(m pgproto3.BackendMessage) pgproto3.BackendMessage {
	encode := func(text string) string {
		var out []byte
		for _, r := range text {
			if more, err := o.charset.Encode(out, []byte(string(r))); err == nil {
				out = more
			} else {
				out = append(out, '?')
			}
		}
		return string(out)
	}
	explain := func(e pgproto3.ErrorResponse) *pgproto3.ErrorResponse {
		e.Message, e.Detail, e.Hint = encode(e.Message), encode(e.Detail), encode(e.Hint)
		return &e
	}
	switch m := m.(type) {
	case *pgproto3.ErrorResponse:
		return explain(*m)
	case *pgproto3.NoticeResponse:
		return (*pgproto3.NoticeResponse)(explain(pgproto3.ErrorResponse(*m)))
	case *pgproto3.ParameterStatus:
		if m.Name == "client_encoding" {
			return &pgproto3.ParameterStatus{Name: m.Name, Value: o.charset.Name()}
		}
	case *pgproto3.RowDescription:
		out := &pgproto3.RowDescription{}
		for _, f := range m.Fields {
			f.Name = []byte(encode(string(f.Name)))
			out.Fields = append(out.Fields, f)
		}
		return out
	}
	return m
}

// copyCharset returns the encoding of a COPY, which defaults to the client's.
func (o *output) copyCharset(name string) (*format.Charset, error) {
	if name == "" {
		return o.charset, nil
	}
	return findCharset(name)
}
