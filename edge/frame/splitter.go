package frame

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"time"

	"weir/edge/record"
)

const (
	// minSilence is the shortest silence that separates frames on a serial line by default. USB
	// adapters buffer bytes for up to 16 ms.
	minSilence = 20 * time.Millisecond
	// networkSilence is the default silence for sources without a baud rate. Networks delay bytes for
	// longer than serial lines do.
	networkSilence = time.Second
	// defaultSilenceChars is the default silence in character times. It is the value of Modbus RTU,
	// which most later protocols adopted.
	defaultSilenceChars = 3.5
	// maxQuotedBytes is the number of bytes of an incomplete frame that are quoted in its gap.
	maxQuotedBytes = 64
)

// Frame is one record split from a byte stream. Body is valid until the next call to the Splitter.
type Frame struct {
	Body       []byte
	Incomplete string // why the frame is incomplete; empty if it is complete
	Continued  bool   // the next Frame is a further piece of the same oversized one
}

// Record converts the frame to a record received at the given time. An incomplete frame becomes a
// gap.
func (f Frame) Record(at time.Time) record.Record {
	if f.Incomplete == "" {
		return record.Record{At: at, Body: f.Body}
	}
	cause := fmt.Sprintf("%s: %q", f.Incomplete, f.Body[:min(len(f.Body), maxQuotedBytes)])
	return record.Record{At: at, Gap: &record.Gap{Since: at, Until: at, Cause: cause}}
}

// Splitter splits one byte stream into frames. It buffers at most one frame.
type Splitter struct {
	rule        Rule
	silence     time.Duration
	maxBuffered int // maximum length of buf
	emit        func(Frame)
	buf         []byte // bytes not yet emitted
	seen        int    // length of the prefix of buf already searched for a delimiter
	lost        string // why the start of the next frame is unknown; empty if in sync
}

// NewSplitter returns a Splitter that passes each frame to emit. char is the transmission time of
// one character, or 0 if the source has no baud rate.
func (r Rule) NewSplitter(char time.Duration, emit func(Frame)) *Splitter {
	r.Framing = cmp.Or(r.Framing, Line)
	c := &Splitter{rule: r, maxBuffered: MaxFrame + 1, emit: emit}
	if r.Framing == Delim {
		c.maxBuffered = MaxFrame + len(r.Delim)
	}
	if r.Framing == Line || r.Framing == Delim || r.Framing == None {
		return c
	}
	switch chars := cmp.Or(r.Chars, defaultSilenceChars); {
	case r.Quiet > 0:
		c.silence = r.Quiet
	case char == 0:
		c.silence = networkSilence
	default:
		c.silence = max(minSilence, time.Duration(chars*float64(char)))
	}
	return c
}

// IdleTimeout returns the silence after which the caller must call Idle, or 0 if the framing does
// not depend on silence.
func (c *Splitter) IdleTimeout() time.Duration { return c.silence }

// Add consumes the next bytes of the stream, and emits the frames that they complete.
func (c *Splitter) Add(data []byte) {
	if c.rule.Framing == None {
		for ; len(data) > MaxFrame; data = data[MaxFrame:] {
			c.emit(Frame{Body: data[:MaxFrame], Incomplete: tooLong, Continued: true})
			c.lost = tooLong
		}
		if len(data) > 0 {
			c.emit(Frame{Body: data, Incomplete: c.lost})
		}
		c.lost = ""
		return
	}
	for len(data) > 0 {
		n := min(c.maxBuffered-len(c.buf), len(data))
		c.buf, data = append(c.buf, data[:n]...), data[n:]
		c.split()
	}
}

const tooLong = "a frame has more than 65536 bytes"

// Idle notifies the Splitter that no byte has arrived for IdleTimeout. The next byte starts a new
// frame.
func (c *Splitter) Idle() {
	if c.silence == 0 {
		return
	}
	if c.rule.Framing == Idle {
		c.flush(c.lost)
		return
	}
	c.flush(cmp.Or(c.lost, "the line fell quiet in the middle of a frame"))
}

// End notifies the Splitter that the stream has ended. broken is true unless the sender closed it
// deliberately, in which case the last line needs no terminator.
func (c *Splitter) End(broken bool) {
	switch {
	case broken:
		c.flush(cmp.Or(c.lost, "the connection broke in the middle of a frame"))
	case c.rule.Framing == Fixed || c.rule.Framing == Length:
		c.flush(cmp.Or(c.lost, "the stream ended in the middle of a frame"))
	default:
		c.flush(c.lost)
	}
}

// flush emits all buffered bytes, with the given cause if they are an incomplete frame.
func (c *Splitter) flush(cause string) {
	if len(c.buf) > MaxFrame {
		c.emit(Frame{Body: c.buf[:MaxFrame], Incomplete: tooLong, Continued: true})
		c.buf, cause = c.buf[MaxFrame:], tooLong
	}
	if len(c.buf) > 0 {
		c.emit(Frame{Body: c.buf, Incomplete: cause})
	}
	c.buf, c.seen, c.lost = c.buf[:0], 0, ""
}

// split emits the complete frames in buf.
func (c *Splitter) split() {
	from := 0
	for {
		end, size := c.find(c.buf[from:])
		if size == 0 {
			break
		}
		if end > 0 {
			c.emit(Frame{Body: c.buf[from : from+end], Incomplete: c.lost})
		}
		c.seen, c.lost, from = 0, "", from+size
	}
	if from == 0 && len(c.buf) == c.maxBuffered {
		c.lost = cmp.Or(c.lost, tooLong)
		c.emit(Frame{Body: c.buf[:MaxFrame], Incomplete: c.lost, Continued: true})
		from, c.seen = MaxFrame, max(0, c.seen-MaxFrame)
	}
	if from > 0 {
		c.buf = append(c.buf[:0], c.buf[from:]...)
	}
}

// find returns the length of the first frame in data, without its delimiter (end) and with it
// (size). size is 0 if the frame is not complete yet.
func (c *Splitter) find(data []byte) (end, size int) {
	switch c.rule.Framing {
	case Line:
		n := bytes.IndexByte(data[c.seen:], '\n')
		line := data[c.seen:]
		if n >= 0 {
			line = line[:n]
		}
		if r := bytes.IndexByte(line, '\r'); r >= 0 {
			n = r
		}
		if n >= 0 {
			return c.seen + n, c.seen + n + 1
		}
		c.seen = len(data)
	case Delim:
		if n := bytes.Index(data[c.seen:], []byte(c.rule.Delim)); n >= 0 {
			return c.seen + n, c.seen + n + len(c.rule.Delim)
		}
		c.seen = max(0, len(data)-len(c.rule.Delim)+1)
	case Fixed:
		if c.lost == "" && len(data) >= c.rule.Size {
			return c.rule.Size, c.rule.Size
		}
	case Length:
		if n := c.length(data); c.lost == "" && n > 0 && len(data) >= n {
			return n, n
		}
	}
	return 0, 0
}

// length returns the frame size that the length field specifies, or 0 if the field has not arrived
// yet or is invalid.
func (c *Splitter) length(data []byte) int {
	l := c.rule.Length
	if len(data) < l.At+l.Size {
		return 0
	}
	var wide [4]byte
	field := data[l.At : l.At+l.Size]
	var n int64
	if l.Order == "little" {
		copy(wide[:], field)
		n = int64(binary.LittleEndian.Uint32(wide[:]))
	} else {
		copy(wide[4-l.Size:], field)
		n = int64(binary.BigEndian.Uint32(wide[:]))
	}
	if n += int64(l.Add); n < int64(l.At+l.Size) || n > MaxFrame {
		c.lost = cmp.Or(c.lost, fmt.Sprintf("the frame declares an invalid length of %d bytes", n))
		return 0
	}
	return int(n)
}
