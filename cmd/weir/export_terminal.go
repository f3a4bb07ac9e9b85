package main

import (
	"io"
	"strings"

	"weir/internal/term"
)

// sanitisingWriter keeps control characters in untrusted text from reaching a terminal. It
// preserves newlines and tabs.
type sanitisingWriter struct{ to io.Writer }

func (t sanitisingWriter) Write(b []byte) (int, error) {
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
