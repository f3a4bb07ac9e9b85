package files

import (
	"errors"
	"io"

	"weir/edge/sink"
	"weir/edge/sink/format"
)

// write writes the changes of a chunk. If changes is false, the output has no weir_diff column and
// a deletion is an error.
func write(w format.Writer, p *sink.Chunk, changes bool) error {
	r := format.Row{Height: p.Height}
	for i := range p.Changes.Changes {
		c := &p.Changes.Changes[i]
		if c.Diff < 0 && !changes {
			return sink.Permanent("rows of the stream were removed at height %d: export to a new directory",
				p.Height)
		}
		r.Index, r.Diff, r.Values = p.Index(i), c.Diff, c.Row
		if err := w.Write(&r); errors.Is(err, format.ErrJSONNull) {
			return sink.Permanent("%w", err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// countingWriter counts the bytes written through it.
type countingWriter struct {
	to io.Writer
	n  int64
}

func (s *countingWriter) Write(b []byte) (int, error) {
	n, err := s.to.Write(b)
	s.n += int64(n)
	return n, err
}
