package source

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"

	"weir/edge/frame"
	"weir/edge/record"
)

// maxRecords is how many records a message may have.
const maxRecords = 10_000

// refusal is why a message is not taken, and the status that says so.
type refusal struct {
	status int
	why    string
}

func (r *refusal) Error() string { return r.why }

var errLong = &refusal{
	http.StatusRequestEntityTooLarge, fmt.Sprintf("a message has at most %d bytes", MaxBody),
}

// unpack undoes Content-Encoding. A short message that is long then is refused like a long one.
func unpack(coding string, sent []byte) ([]byte, error) {
	switch strings.ToLower(coding) {
	case "", "identity":
		return sent, nil
	case "gzip", "x-gzip":
	default:
		return nil, &refusal{
			http.StatusUnsupportedMediaType,
			fmt.Sprintf("messages may be packed with gzip, not with %q", coding),
		}
	}
	in, err := gzip.NewReader(bytes.NewReader(sent))
	if err != nil {
		return nil, &refusal{http.StatusBadRequest, "the message is not packed with gzip"}
	}
	body, err := io.ReadAll(io.LimitReader(in, MaxBody+1))
	switch {
	case len(body) > MaxBody:
		return nil, errLong
	case err != nil:
		return nil, &refusal{http.StatusBadRequest, "the message is damaged: gzip cannot unpack it"}
	}
	return body, nil
}

// split makes the records of a message.
func (h *hook) split(kind string, body []byte) (out []record.Record, err error) {
	if h.rule.Fields == frame.JSON {
		if strings.HasPrefix(strings.ToLower(kind), "multipart/") {
			return nil, &refusal{
				http.StatusUnsupportedMediaType,
				"a message in parts is not taken: post JSON, or a form as curl -d sends it",
			}
		}
		for _, text := range objects(kind, body) {
			out = append(out, record.Record{Body: text})
		}
	} else {
		h.messages.Each(body, func(f frame.Frame) {
			f.Body = bytes.Clone(f.Body) // it is valid until the next one
			out = append(out, f.Record(time.Time{}))
		})
	}
	if len(out) > maxRecords {
		return nil, &refusal{
			http.StatusRequestEntityTooLarge,
			fmt.Sprintf("a message has at most %d records, not %d", maxRecords, len(out)),
		}
	}
	return out, nil
}

// objects are those of a message: JSON values one after another, the elements of arrays among them,
// or the fields of a form. Where lines are broken, the others count. What is none of these stays
// whole, and goes aside with its cause.
func objects(kind string, body []byte) [][]byte {
	body = bytes.TrimSpace(body)
	if len(body) > 0 && body[0] != '{' && body[0] != '[' { // curl -d says that JSON is a form
		if fields := form(kind, body); fields != nil {
			return [][]byte{fields}
		}
	}
	if all, ok := values(body); ok {
		return all
	}
	if first, _, _ := bytes.Cut(body, []byte("\n")); !json.Valid(first) {
		return [][]byte{body}
	}
	var out [][]byte
	for line := range bytes.Lines(body) {
		if line = bytes.TrimSpace(line); len(line) > 0 {
			out = append(out, line)
		}
	}
	return out
}

// values reads JSON values, and reports whether there is nothing else.
func values(body []byte) (out [][]byte, ok bool) {
	for in := json.NewDecoder(bytes.NewReader(body)); ; {
		var next json.RawMessage
		if err := in.Decode(&next); err != nil {
			return out, errors.Is(err, io.EOF)
		}
		if next[0] != '[' {
			out = append(out, next)
			continue
		}
		var elements []json.RawMessage
		if json.Unmarshal(next, &elements) != nil {
			return nil, false
		}
		for _, e := range elements {
			out = append(out, e)
		}
	}
}

// form is an object with the fields of a form, nil if the message is none. A field that is there
// several times is an array.
func form(kind string, body []byte) []byte {
	if kind, _, _ := mime.ParseMediaType(kind); kind != "application/x-www-form-urlencoded" {
		return nil
	}
	fields, err := url.ParseQuery(string(body))
	if err != nil {
		return nil
	}
	members := make(map[string]any, len(fields))
	for name, texts := range fields {
		members[name] = texts
		if len(texts) == 1 {
			members[name] = texts[0]
		}
	}
	text, err := json.Marshal(members)
	if err != nil {
		return nil
	}
	return text
}
