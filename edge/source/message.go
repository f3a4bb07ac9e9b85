package source

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"weir/edge/frame"
)

// maxMessage is the maximum size of a message in bytes.
const maxMessage = 1 << 20

// MessageSplitter turns discrete messages, such as datagrams, into frames. Each message is one
// frame, unless the frame setting specifies a framing.
type MessageSplitter struct {
	rule    frame.Rule
	unsplit bool
}

// NewMessageSplitter returns a MessageSplitter for a frame setting.
func NewMessageSplitter(text string) (m MessageSplitter, err error) {
	m.rule, err = frame.Parse(text)
	m.unsplit = m.rule.Framing == frame.None ||
		m.rule.Framing == frame.Line && !slices.Contains(strings.Fields(text), string(frame.Line))
	return m, err
}

// Each calls emit for each frame of a message. Trailing line terminators are removed from an
// unsplit message, unless the framing is none.
func (m MessageSplitter) Each(data []byte, emit func(frame.Frame)) {
	if !m.unsplit {
		splitter := m.rule.NewSplitter(0, emit)
		splitter.Add(data)
		splitter.End(false)
		return
	}
	if m.rule.Framing != frame.None {
		data = bytes.TrimRight(data, "\r\n")
	}
	switch {
	case len(data) > maxMessage:
		emit(frame.Frame{
			Body: data,
			Incomplete: fmt.Sprintf("a message has %d bytes, more than %d", len(data),
				maxMessage),
		})
	case len(data) > 0:
		emit(frame.Frame{Body: data})
	}
}
