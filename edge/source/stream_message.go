package source

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"weir/edge/frame"
)

// maxMessage is how long a message may be.
const maxMessage = 1 << 20

// Messages are datagrams and the like. Each is a record, unless the settings say how to cut it.
type Messages struct {
	rule  frame.Rule
	whole bool
}

// NewMessages reads the frame of settings.
func NewMessages(text string) (m Messages, err error) {
	m.rule, err = frame.Parse(text)
	m.whole = m.rule.Framing == frame.None ||
		m.rule.Framing == frame.Line && !slices.Contains(strings.Fields(text), string(frame.Line))
	return m, err
}

// Each gives the records of a message. What ends a line at the end of a text is no part of it.
func (m Messages) Each(data []byte, give func(frame.Frame)) {
	if !m.whole {
		cut := m.rule.NewSplitter(0, give)
		cut.Add(data)
		cut.End(false)
		return
	}
	if m.rule.Framing != frame.None {
		data = bytes.TrimRight(data, "\r\n")
	}
	switch {
	case len(data) > maxMessage:
		give(frame.Frame{
			Body: data,
			Incomplete: fmt.Sprintf("a message has %d bytes, more than %d", len(data),
				maxMessage),
		})
	case len(data) > 0:
		give(frame.Frame{Body: data})
	}
}
