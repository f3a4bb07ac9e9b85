package rocketmq

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"weir/edge/record"
)

// maxMessage is the maximum size of a message after decompression. It equals a broker's default
// size limit.
const maxMessage = 4 << 20

// The system flags of a message.
const (
	compressed  = 1 << 0
	bornV6      = 1 << 4
	storedV6    = 1 << 5
	batched     = 1 << 7
	compression = 8 // shift of the three bits that select the algorithm
)

// The magic numbers of the two message versions. Version 2 uses two bytes for the length of the
// topic name.
const magic1, magic2 = 0xdaa320a7, 0xdaa320ab

// storeID is the time and the commit log offset at which a broker stored a message. It is unique to
// that message.
type storeID struct{ at, logOffset int64 }

// bytes encodes the ID as a position mark.
func (s storeID) bytes() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(s.at)),
		uint64(s.logOffset))
}

// errTruncated reports a message that is shorter than its fields require.
var errTruncated = errors.New("a message in the response is truncated")

// fieldReader reads the fields of a message. Reading past the end yields zeros and sets truncated.
type fieldReader struct {
	data      []byte
	truncated bool
}

func (f *fieldReader) next(n int) []byte {
	if n < 0 || n > len(f.data) {
		f.truncated, f.data = true, nil
		return make([]byte, min(max(n, 0), 16))
	}
	out := f.data[:n:n]
	f.data = f.data[n:]
	return out
}

func (f *fieldReader) int32() int32 { return int32(binary.BigEndian.Uint32(f.next(4))) }
func (f *fieldReader) int64() int64 { return int64(binary.BigEndian.Uint64(f.next(8))) }

// parseMessage parses the first message of a pull response. The record points into data, unless the
// message was compressed.
func parseMessage(data []byte) (r record.Record, s storeID, rest []byte, err error) {
	if len(data) < 8 {
		return r, s, nil, errTruncated
	}
	size := binary.BigEndian.Uint32(data)
	if size < 8 || uint64(size) > uint64(len(data)) {
		return r, s, nil, errTruncated
	}
	f := &fieldReader{data: data[4:size]}
	magic := uint32(f.int32())
	if magic != magic1 && magic != magic2 {
		return r, s, nil, fmt.Errorf("a message has the unknown version %x", magic)
	}
	f.next(12) // CRC, queue ID and sender's flag
	r.Next = f.int64() + 1
	s.logOffset = f.int64()
	flags := f.int32()
	r.At = time.UnixMilli(f.int64())
	f.next(hostSize(flags, bornV6))
	s.at = f.int64()
	f.next(hostSize(flags, storedV6))
	f.next(12) // reconsume count and transaction offset
	r.Body = f.next(int(f.int32()))
	if magic == magic1 {
		f.next(int(f.next(1)[0]))
	} else {
		f.next(int(binary.BigEndian.Uint16(f.next(2))))
	}
	r.Key = property(f.next(int(binary.BigEndian.Uint16(f.next(2)))), "KEYS")
	switch {
	case f.truncated:
		return r, s, nil, errTruncated
	case flags&batched != 0:
		return r, s, nil, errors.New("the topic stores batches of messages unsplit (BatchCQ), which " +
			"cannot be read")
	case flags&compressed != 0:
		body, err := decompress(r.Body, flags>>compression&7)
		if err != nil { // a producer must not be able to stop the reader
			r.Key, r.Gap = nil, &record.Gap{
				Since: r.At, Until: r.At, Missing: 1, Cause: fmt.Sprintf("offset %d: %v", r.Next-1, err),
			}
		}
		r.Body = body
	}
	return r, s, data[size:], nil
}

// hostSize returns the encoded size of an address and port.
func hostSize(flags int32, v6 int32) int {
	if flags&v6 != 0 {
		return 20
	}
	return 8
}

// property returns the value of a message property. Each name is terminated by the byte 1, and each
// value by the byte 2.
func property(all []byte, name string) []byte {
	for len(all) > 0 {
		var one []byte
		one, all, _ = bytes.Cut(all, []byte{2})
		if key, value, ok := bytes.Cut(one, []byte{1}); ok && string(key) == name {
			return value
		}
	}
	return nil
}

// decompress decompresses a message body of up to maxMessage bytes.
func decompress(data []byte, algorithm int32) (out []byte, err error) {
	var in io.Reader
	switch algorithm {
	case 1:
		in = lz4.NewReader(bytes.NewReader(data))
	case 2:
		z, err := zstd.NewReader(bytes.NewReader(data), zstd.WithDecoderConcurrency(1),
			zstd.WithDecoderMaxMemory(maxMessage))
		if err != nil {
			return nil, err
		}
		defer z.Close()
		in = z
	default:
		if in, err = zlib.NewReader(bytes.NewReader(data)); err != nil {
			return nil, fmt.Errorf("unpack a message: %w", err)
		}
	}
	out, err = io.ReadAll(io.LimitReader(in, maxMessage+1))
	if err == nil && len(out) > maxMessage {
		err = fmt.Errorf("it has more than %d MiB", maxMessage>>20)
	}
	if err != nil {
		return nil, fmt.Errorf("unpack a message: %w", err)
	}
	return out, nil
}
