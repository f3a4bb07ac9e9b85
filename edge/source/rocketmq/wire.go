package rocketmq

import (
	"bufio"
	"context"
	"crypto/hmac"
	"crypto/sha1" // by which RocketMQ knows its users
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"time"
)

// Request codes, the response flag, and response codes.
const (
	pullMessages     = 11
	searchOffset     = 29 // first offset not older than a timestamp
	getMaxOffset     = 30 // offset that the next message will get
	getMinOffset     = 31
	routeOfTopic     = 105
	responseFlag     = 1
	success          = 0
	topicMissing     = 17
	nothingNew       = 19
	retryImmediately = 20
	offsetOutOfRange = 21
)

const (
	// maxFrame is the maximum size of a response in bytes.
	maxFrame = 64 << 20
	// requestTimeout is how long a server may take to respond.
	requestTimeout = 10 * time.Second
)

// login holds the credentials that sign requests.
type login struct {
	key    string
	secret []byte
}

// sign adds the access key and an HMAC-SHA1 signature to the fields of a request.
func (l *login) sign(fields map[string]string) {
	fields["AccessKey"] = l.key
	mac := hmac.New(sha1.New, l.secret)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		_, _ = io.WriteString(mac, fields[name])
	}
	fields["Signature"] = base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// header is the header of a request or response.
type header struct {
	Code     int               `json:"code"`
	Language string            `json:"language"`
	Version  int               `json:"version"`
	Opaque   int32             `json:"opaque"`
	Flag     int               `json:"flag"`
	Remark   string            `json:"remark,omitempty"`
	Fields   map[string]string `json:"extFields,omitempty"`
}

// refusal is a response with an unexpected code.
type refusal struct {
	code   int
	remark string
}

func (r *refusal) Error() string {
	return fmt.Sprintf("RocketMQ answers %q (%d)", r.remark, r.code)
}

// conn is a connection with at most one request in flight.
type conn struct {
	net.Conn
	in    *bufio.Reader
	login *login
	last  int32
}

func dial(ctx context.Context, address string, l *login) (*conn, error) {
	d := net.Dialer{Timeout: requestTimeout}
	c, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &conn{Conn: c, in: bufio.NewReader(c), login: l}, nil
}

// roundTrip sends a request and returns its response. After an error, the connection is unusable.
func (c *conn) roundTrip(
	ctx context.Context, wait time.Duration, code int, fields map[string]string,
) (*header, []byte, error) {
	if err := c.SetDeadline(time.Now().Add(wait)); err != nil {
		return nil, nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) })()
	if c.login != nil {
		c.login.sign(fields)
	}
	c.last++
	text, _ := json.Marshal(header{ // cannot fail
		Code: code, Language: "GO", Version: 431, Opaque: c.last, Fields: fields,
	})
	frame := binary.BigEndian.AppendUint32(nil, uint32(4+len(text)))
	frame = binary.BigEndian.AppendUint32(frame, uint32(len(text)))
	if _, err := c.Write(append(frame, text...)); err != nil {
		return nil, nil, err
	}
	for {
		h, body, err := readFrame(c.in)
		if err != nil || h.Flag&responseFlag != 0 && h.Opaque == c.last {
			return h, body, err
		}
	}
}

// readFrame reads one frame, and returns its header and body.
func readFrame(in io.Reader) (*header, []byte, error) {
	var lengths [8]byte
	if _, err := io.ReadFull(in, lengths[:]); err != nil {
		return nil, nil, err
	}
	all := binary.BigEndian.Uint32(lengths[:])
	format, size := lengths[4], binary.BigEndian.Uint32(lengths[4:])&0xffffff
	if all > maxFrame || all < 4 || size > all-4 {
		return nil, nil,
			fmt.Errorf("an answer has %d bytes and a header of %d: this is not a RocketMQ server",
				all, size)
	}
	if format != 0 {
		return nil, nil, errors.New("the server writes headers in a format that was not asked for")
	}
	// allocates only as much as is actually sent
	frame, err := io.ReadAll(io.LimitReader(in, int64(all-4)))
	if err != nil {
		return nil, nil, err
	}
	if len(frame) < int(all-4) {
		return nil, nil, io.ErrUnexpectedEOF
	}
	h := new(header)
	if err := json.Unmarshal(frame[:size], h); err != nil {
		return nil, nil, fmt.Errorf("header of an answer: %w", err)
	}
	return h, frame[size:], nil
}
