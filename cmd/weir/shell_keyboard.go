package main

import (
	"bytes"
	"context"
	"io"
)

const (
	ctrlC = 3
	// dropLine goes to the end of the line, deletes all before it, and enters what is left.
	dropLine = "\x05\x15\r"
)

// keyboard is what a person types. Keys that come while a statement runs wait for the next line,
// but Ctrl-C, which stops the statement.
type keyboard struct {
	chunks <-chan []byte
	done   <-chan struct{}
	rest   []byte
	drop   bool // Ctrl-C was typed into the line that is read
}

// shellListen reads keys until ctx ends, or there are none any more.
func shellListen(ctx context.Context, in io.Reader) *keyboard {
	chunks := make(chan []byte)
	go func() { // it ends with the process if the terminal is silent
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

// Read implements io.Reader for the editor of lines.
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
	if i := bytes.IndexByte(k.rest, ctrlC); i >= 0 { // what came before it is dropped too
		k.drop = true
		k.rest = append([]byte(dropLine), k.rest[i+1:]...)
	}
	n := copy(p, k.rest)
	k.rest = k.rest[n:]
	return n, nil
}

// dropped reports whether the line that was read is to be forgotten, with those before it.
func (k *keyboard) dropped() bool {
	d := k.drop
	k.drop = false
	return d
}

// watch calls stop if Ctrl-C is typed before ctx ends.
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
