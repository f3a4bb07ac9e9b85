package pgwire

import (
	"encoding/binary"
	"io"

	"github.com/jackc/pgx/v5/pgproto3"
)

// peekVersion inspects the protocol version in the startup message. Any 3.x is served as 3.0, and
// the client is told so. newer reports a minor version that the message decoder does not know,
// which is rewritten to 3.0.
func (c *conn) peekVersion() (newer bool, err error) {
	var first [8]byte // the length of the message, and the version
	n, err := io.ReadFull(c.in, first[:])
	if n < len(first) {
		return false, err
	}
	code := binary.BigEndian.Uint32(first[4:])
	switch {
	case code == pgproto3.ProtocolVersion30, code == pgproto3.ProtocolVersion32:
	case code>>16 == pgproto3.ProtocolVersion30>>16:
		newer = true
		binary.BigEndian.PutUint32(first[4:], pgproto3.ProtocolVersion30)
	case code>>16 < 1000: // higher values are request codes, such as CancelRequest
		return false, fatalf(stateUnsupported,
			"unsupported frontend protocol %d.%d: server supports 3.0 to 3.0", code>>16, code&0xffff)
	}
	c.in.Unread(first[:])
	return newer, nil
}
