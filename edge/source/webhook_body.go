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
	"unicode/utf8"

	"weir/edge/frame"
	"weir/edge/record"
)

// maxRecords is the maximum number of records in a message.
const maxRecords = 10_000

// refusal is the reason for rejecting a request, with its HTTP status.
type refusal struct {
	status int
	why    string
}

func (r *refusal) Error() string { return r.why }

var errTooLarge = &refusal{
	http.StatusRequestEntityTooLarge, fmt.Sprintf("a message may have at most %d bytes", MaxBody),
}

// decompress reverses the Content-Encoding. The size limit also applies to the decompressed body.
func decompress(coding string, sent []byte) ([]byte, error) {
	switch strings.ToLower(coding) {
	case "", "identity":
		return sent, nil
	case "gzip", "x-gzip":
	default:
		return nil, &refusal{
			http.StatusUnsupportedMediaType,
			fmt.Sprintf("messages may be compressed with gzip, not with %q", coding),
		}
	}
	in, err := gzip.NewReader(bytes.NewReader(sent))
	if err != nil {
		return nil, &refusal{http.StatusBadRequest, "the message is not compressed with gzip"}
	}
	body, err := io.ReadAll(io.LimitReader(in, MaxBody+1))
	switch {
	case len(body) > MaxBody:
		return nil, errTooLarge
	case err != nil:
		return nil, &refusal{http.StatusBadRequest, "the message is damaged: gzip cannot decompress it"}
	}
	return body, nil
}

// split splits a message into records.
func (h *httpSource) split(contentType string, body []byte) (out []record.Record, err error) {
	if h.messages.rule.Format == frame.JSON {
		if strings.HasPrefix(strings.ToLower(contentType), "multipart/") {
			return nil, &refusal{
				http.StatusUnsupportedMediaType,
				"multipart messages are not supported: post JSON, or a form as curl -d sends it",
			}
		}
		for _, text := range objects(contentType, body) {
			out = append(out, record.Record{Body: text})
		}
	} else {
		h.messages.Each(body, func(f frame.Frame) {
			f.Body = bytes.Clone(f.Body) // valid only until the next frame
			out = append(out, f.Record(time.Time{}))
		})
	}
	if len(out) > maxRecords {
		return nil, &refusal{
			http.StatusRequestEntityTooLarge,
			fmt.Sprintf("a message may have at most %d records, not %d", maxRecords, len(out)),
		}
	}
	return out, nil
}

// objects extracts the JSON records of a message: a sequence of values, with arrays flattened, or
// the fields of a form. If some lines are malformed, each line is a record, so that the valid ones
// are still used. Any other body is returned as a single record, which becomes a dead letter.
func objects(contentType string, body []byte) [][]byte {
	body = bytes.TrimSpace(body)
	if len(body) > 0 && body[0] != '{' && body[0] != '[' { // curl -d labels JSON as a form
		if fields := formToJSON(contentType, body); fields != nil {
			return [][]byte{fields}
		}
	}
	if all, ok := jsonValues(body); ok {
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

// jsonValues parses a sequence of JSON values, flattening top-level arrays. ok is false if the body
// contains anything else.
func jsonValues(body []byte) (out [][]byte, ok bool) {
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

// formToJSON converts a URL-encoded form to a JSON object, in which a repeated field becomes an
// array. It returns nil if the message is not a form in UTF-8.
func formToJSON(contentType string, body []byte) []byte {
	if contentType, _, _ := mime.ParseMediaType(
		contentType); contentType != "application/x-www-form-urlencoded" {
		return nil
	}
	fields, err := url.ParseQuery(string(body))
	if err != nil {
		return nil
	}
	members := make(map[string]any, len(fields))
	for name, texts := range fields {
		if !utf8.ValidString(name + " " + strings.Join(texts, " ")) {
			return nil // encoding/json would replace the invalid bytes
		}
		members[name] = texts
		if len(texts) == 1 {
			members[name] = texts[0]
		}
	}
	text, _ := json.Marshal(members) // encoding strings cannot fail
	return text
}
