package sqlshell

import (
	"bytes"
	"context"
	"io"
)

const (
	ctrlC = 3
	// dropLine is the key sequence that moves to the end of the line, deletes the line and presses
	// Enter.
	dropLine = "\x05\x15\r"
)

// keyboard delivers terminal input. Keys that are typed while a statement runs are buffered for the
// next line, except for Ctrl-C, which cancels the statement.
type keyboard struct {
	chunks <-chan []byte
	done   <-chan struct{}
	rest   []byte
	drop   bool // Ctrl-C was typed on the current line
}

// newKeyboard starts reading keys from in, until ctx is done or the input ends.
func newKeyboard(ctx context.Context, in io.Reader) *keyboard {
	chunks := make(chan []byte)
	go func() { // may stay blocked in Read until the process exits
		defer close(chunks)
		for {
			b := make([]byte, 1024)
			n, err := in.Read(b)
			if n > 0 {
				select {
				case chunks <- b[:n]:
				case <-ctx.Done():
					return
				}
			}
			if err != nil {
				return
			}
		}
	}()
	return &keyboard{chunks: chunks, done: ctx.Done()}
}

// Read implements io.Reader for the line editor.
func (k *keyboard) Read(p []byte) (int, error) {
	if len(k.rest) == 0 {
		select {
		case b, ok := <-k.chunks:
			if !ok {
				return 0, io.EOF
			}
			k.rest = b
		case <-k.done:
			return 0, io.EOF
		}
	}
	if i := bytes.IndexByte(k.rest, ctrlC); i >= 0 { // discard the input before it too
		k.drop = true
		k.rest = append([]byte(dropLine), k.rest[i+1:]...)
	}
	n := copy(p, k.rest)
	k.rest = k.rest[n:]
	return n, nil
}

// dropped reports whether Ctrl-C has discarded the last line, and with it the earlier lines of the
// statement.
func (k *keyboard) dropped() bool {
	d := k.drop
	k.drop = false
	return d
}

// watch calls stop if Ctrl-C is typed before ctx is done.
func (k *keyboard) watch(ctx context.Context, stop func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case b, ok := <-k.chunks:
			if !ok {
				stop()
				return
			}
			if i := bytes.IndexByte(b, ctrlC); i >= 0 {
				stop()
				k.rest = nil
				b = b[i+1:]
			}
			k.rest = append(k.rest, b...)
		}
	}
}

// maxHistory is the number of lines in the input history.
const maxHistory = 1000

// history holds the lines that were typed, except empty lines and consecutive duplicates.
type history struct{ lines []string }

// Add implements term.History.
func (h *history) Add(line string) {
	if line == "" || len(h.lines) > 0 && h.lines[len(h.lines)-1] == line {
		return
	}
	h.lines = append(h.lines, line)
	h.lines = h.lines[max(0, len(h.lines)-maxHistory):]
}

// Len implements term.History.
func (h *history) Len() int { return len(h.lines) }

// At implements term.History. Index 0 is the newest line.
func (h *history) At(i int) string { return h.lines[len(h.lines)-1-i] }
