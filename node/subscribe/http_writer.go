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

// Media types of a changefeed.
const (
	typeEvents = "text/event-stream"
	typeLines  = "application/x-ndjson"
)

// errDisconnected marks a client that has disconnected or is too slow, so that nothing more can be
// sent to it.
var errDisconnected = errors.New("the subscriber has disconnected")

// writer writes the events of one HTTP changefeed.
type writer struct {
	w       http.ResponseWriter
	rc      *http.ResponseController
	limit   time.Duration
	lines   bool // newline-delimited JSON instead of server-sent events
	partial bool // the last event did not complete its height
	buf     bytes.Buffer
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
	_ = out.rc.SetReadDeadline(time.Time{}) // a read timeout would look like a disconnection
	return out
}

// close clears the write deadline, which would otherwise apply to the connection's next request.
func (o *writer) close() { _ = o.rc.SetWriteDeadline(time.Time{}) }

// send writes an event, with its rows if there are any.
func (o *writer) send(c *api.Changes, rows httpChanges) error {
	o.buf.Reset()
	silent := c.Columns == nil && c.Renamed == nil && rows.empty()
	switch {
	case o.lines:
		o.event(c, rows)
	case silent && c.Whole && !o.partial:
		// advances the browser's resume id without dispatching an event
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
	o.partial = !rows.empty() && !c.Whole || o.partial && silent && !c.Whole
	return o.write()
}

// warn writes the warnings of a chunk, if it has any.
func (o *writer) warn(p *Chunk) error {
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

// fail writes the error that ends the changefeed.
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

// event appends an event and a newline to the buffer.
func (o *writer) event(c *api.Changes, rows httpChanges) {
	if rows.empty() {
		o.json(c)
		return
	}
	o.buf.Write(rows.appendTo(o.buf.AvailableBuffer(), c))
}

// json appends a value and a newline to the buffer.
func (o *writer) json(v any) {
	enc := json.NewEncoder(&o.buf)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		panic(err) // encoding structs of strings and numbers cannot fail
	}
}

// write sends the buffer within the write timeout.
func (o *writer) write() error {
	_ = o.rc.SetWriteDeadline(time.Now().Add(o.limit))
	if _, err := o.w.Write(o.buf.Bytes()); err != nil {
		return errors.Join(errDisconnected, err)
	}
	if err := o.rc.Flush(); err != nil {
		return errors.Join(errDisconnected, err)
	}
	return nil
}
