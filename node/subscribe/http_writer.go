package subscribe

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"weir/client/api"
)

// The media types of a feed.
const (
	typeEvents = "text/event-stream"
	typeLines  = "application/x-ndjson"
)

// errReader marks a reader that is gone or too slow; nothing can be told to it any more.
var errReader = errors.New("the reader of changes has disconnected")

// writer writes one reader's feed.
type writer struct {
	w     http.ResponseWriter
	rc    *http.ResponseController
	limit time.Duration
	lines bool // of JSON, instead of events
	part  bool // the last event was not the last of its height
	buf   bytes.Buffer
}

func newWriter(w http.ResponseWriter, r *http.Request, limit time.Duration) *writer {
	out := &writer{w: w, rc: http.NewResponseController(w), limit: limit}
	out.lines = strings.Contains(r.Header.Get("Accept"), typeLines)
	w.Header().Set("Content-Type", typeEvents)
	if out.lines {
		w.Header().Set("Content-Type", typeLines)
	}
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_ = out.rc.SetReadDeadline(time.Time{}) // it would look like a reader who left
	return out
}

// close lifts the last event's limit, which would else fall on the connection's next request.
func (o *writer) close() { _ = o.rc.SetWriteDeadline(time.Time{}) }

// send writes an event, with changes if there are any.
func (o *writer) send(c *api.Changes, rows httpChanges) error {
	o.buf.Reset()
	silent := c.Columns == nil && rows.empty()
	switch {
	case o.lines:
		o.event(c, rows)
	case silent && c.Whole && !o.part: // a browser resumes there; its page is told nothing
		fmt.Fprintf(&o.buf, ":\nid: %d\n\n", c.Height)
	case silent && !c.Whole:
		o.buf.WriteString(":\n\n")
	default:
		if c.Whole {
			fmt.Fprintf(&o.buf, "id: %d\n", c.Height)
		}
		o.buf.WriteString("event: changes\ndata: ")
		o.event(c, rows)
		o.buf.WriteByte('\n')
	}
	o.part = !rows.empty() && !c.Whole || o.part && silent && !c.Whole
	return o.write()
}

// warn writes the warnings of a piece, if it has any.
func (o *writer) warn(p *Piece) error {
	if p.Warnings == nil {
		return nil
	}
	c := &api.Changes{Height: p.Height}
	for _, w := range p.Warnings {
		c.Warnings = append(c.Warnings, w.Message+". "+w.Hint)
	}
	if o.buf.Reset(); o.lines {
		o.json(c)
		return o.write()
	}
	o.buf.WriteString("event: warning\ndata: ")
	o.json(c)
	o.buf.WriteByte('\n')
	return o.write()
}

// fail writes the error that ends the feed.
func (o *writer) fail(e *api.Error) error {
	o.buf.Reset()
	if o.lines {
		o.json(&api.Changes{Error: e})
		return o.write()
	}
	o.buf.WriteString("event: error\ndata: ")
	o.json(e)
	o.buf.WriteByte('\n')
	return o.write()
}

// event appends an event and a line end.
func (o *writer) event(c *api.Changes, rows httpChanges) {
	if rows.empty() {
		o.json(c)
		return
	}
	o.buf.Write(rows.appendTo(o.buf.AvailableBuffer(), c))
}

// json appends a value and a line end.
func (o *writer) json(v any) {
	enc := json.NewEncoder(&o.buf)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		panic(err) // structs of texts and numbers always encode
	}
}

// write sends what is in the buffer under the limit.
func (o *writer) write() error {
	_ = o.rc.SetWriteDeadline(time.Now().Add(o.limit))
	if _, err := o.w.Write(o.buf.Bytes()); err != nil {
		return errors.Join(errReader, err)
	}
	if err := o.rc.Flush(); err != nil {
		return errors.Join(errReader, err)
	}
	return nil
}
