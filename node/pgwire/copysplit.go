package pgwire

import (
	"encoding/binary"
	"io"
)

// copyPieceBytes is the size of the pieces into which large CopyData messages are split.
const copyPieceBytes = 64 << 10

// copySplitter passes on a client's messages, but splits a large CopyData message into several. The
// boundaries of such messages have no meaning, so they can have any size although the decoder holds
// each message in memory.
type copySplitter struct {
	in    io.Reader
	piece int // the largest body of a CopyData message that is passed on

	started bool // the startup message, which has no type byte, has begun
	buf     [5]byte
	filled  int    // bytes of the next header that are in buf
	header  []byte // the part of a header that has not been passed on
	body    int    // bytes left of the current message or piece
	later   int    // bytes of the client's message after the current piece
}

// Read implements io.Reader.
func (s *copySplitter) Read(p []byte) (int, error) {
	if len(s.header) == 0 && s.body == 0 {
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	if len(s.header) > 0 {
		n := copy(p, s.header)
		s.header = s.header[n:]
		return n, nil
	}
	n, err := s.in.Read(p[:min(len(p), s.body)])
	s.body -= n
	return n, err
}

// next begins the next message or piece. It leaves invalid lengths for the decoder to report.
func (s *copySplitter) next() error {
	if s.later == 0 {
		header := s.buf[:]
		if !s.started {
			header = s.buf[1:]
		}
		n, err := io.ReadFull(s.in, header[s.filled:])
		if s.filled += n; err != nil {
			return err
		}
		s.started, s.filled, s.header = true, 0, header
		size := max(int(int32(binary.BigEndian.Uint32(s.buf[1:]))), 4) - 4
		if s.buf[0] != 'd' || size <= s.piece {
			s.body = size
			return nil
		}
		s.later = size
	}
	s.body = min(s.later, s.piece)
	s.later -= s.body
	s.header = binary.BigEndian.AppendUint32(s.buf[:1], uint32(s.body+4))
	return nil
}
