package main

import (
	"io"
	"strings"

	"weir/internal/term"
)

// terminal keeps text of others from steering a terminal. Lines and tabs stay.
type terminal struct{ to io.Writer }

func (t terminal) Write(b []byte) (int, error) {
	lines := strings.Split(string(b), "\n")
	for i, l := range lines {
		fields := strings.Split(l, "\t")
		for at, f := range fields {
			fields[at] = term.Printable(f)
		}
		lines[i] = strings.Join(fields, "\t")
	}
	if _, err := io.WriteString(t.to, strings.Join(lines, "\n")); err != nil {
		return 0, err
	}
	return len(b), nil
}
