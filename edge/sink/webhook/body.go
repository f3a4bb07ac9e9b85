package webhook

import (
	"bytes"
	"encoding/json"
	"fmt"

	"weir/client/api"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

// body builds the body of a request:
//
//	{"sink":"bills","relation":"bills","height":120,"changes":[
//	{"index":1,"diff":1,"row":{"meter":"m1","total":3.20}}]}
type body struct {
	head    string
	buf     bytes.Buffer
	rows    format.Writer // writes to buf
	changes int

	first int64         // index of the first change
	last  sink.Position // position after the last change
}

func (b *body) begin(name string, rel *api.Relation) (err error) {
	b.reset()
	b.head = fmt.Sprintf(`{"sink":%s,"relation":%s,"height":`, quoted(name), quoted(rel.Name))
	b.rows, err = format.New("ndjson", &b.buf, rel.Columns, format.Options{})
	if err != nil {
		return sink.Permanent("%w", err)
	}
	return nil
}

func quoted(text string) []byte {
	out, _ := json.Marshal(text) // encoding a string cannot fail
	return out
}

// add appends change i of a chunk.
func (b *body) add(p *sink.Chunk, i int) error {
	c := &p.Changes.Changes[i]
	b.last = p.PositionAfter(i)
	if b.changes == 0 {
		b.first = b.last.Index
		fmt.Fprintf(&b.buf, "%s%d,\"changes\":[", b.head, p.Height)
	} else {
		b.buf.WriteByte(',')
	}
	b.changes++
	fmt.Fprintf(&b.buf, "\n{\"index\":%d,\"diff\":%d,\"row\":", b.last.Index, c.Diff)
	if err := b.rows.Write(&format.Row{Values: c.Row}); err != nil {
		return err
	}
	if err := b.rows.Flush(); err != nil {
		return err
	}
	b.buf.Truncate(b.buf.Len() - 1) // remove the newline
	b.buf.WriteByte('}')
	return nil
}

// bytes returns the complete body.
func (b *body) bytes() []byte {
	return append(bytes.Clone(b.buf.Bytes()), "]}\n"...)
}

func (b *body) reset() {
	b.buf.Reset()
	b.changes = 0
}
