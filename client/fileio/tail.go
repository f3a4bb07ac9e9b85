package fileio

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"
)

const (
	// MaxLine is the maximum size of a line in bytes. Longer lines are truncated.
	MaxLine = 1 << 20
	// headSize is the number of leading bytes by which a file is recognised.
	headSize = 4 << 10
	readSize = 64 << 10
	// pollInterval is how long Read waits at the end of the log before it looks again.
	pollInterval = 250 * time.Millisecond
)

// ErrGone reports that the file in which reading should resume no longer exists, so lines may have
// been lost.
var ErrGone = errors.New("the file that was being read is gone")

// ErrNotLines reports a file in a binary format, whose bytes must not be taken for lines.
var ErrNotLines = errors.New("the file is a workbook or Parquet file, not lines of text: load it " +
	"with weir load, whose --follow also watches a directory for new files")

// Line is a complete line.
type Line struct {
	Next int64  // the position after the line
	Text []byte // without the line ending; valid until the next Read
	Cut  bool   // it was longer than MaxLine
}

// Lines tails a log file across rotations. A position is a byte offset into the concatenation of
// all files of the log, starting with the first that was read. Lines is not safe for concurrent
// use.
type Lines struct {
	path       string
	parts      []part // files that may have uncommitted lines; the last is open
	file       *os.File
	compressed bool
	in         io.Reader // the decompressed contents of file
	last       bool      // file has been rotated, so its end is final
	buf        []byte
	begin      int    // offset of the next line in buf
	seen       int    // bytes of that line already searched for a line ending
	over       int64  // bytes of that line dropped beyond MaxLine
	end        int64  // offset at which the end of the file was last reached
	known      []byte // the bytes just before end, to detect truncation
	at         int64  // position of the next line
	// oldest makes reading start at the oldest rotated file.
	oldest bool
}

// part identifies a file of the log that has been read.
type part struct {
	base int64  // position of its first byte
	head []byte // its first bytes, at most headSize
}

// Open returns a reader for the log at path, which need not exist yet. Call Seek before Read.
func Open(path string) *Lines { return &Lines{path: path} }

// Close closes the file.
func (l *Lines) Close() error {
	if l.file == nil {
		return nil
	}
	err := l.file.Close()
	l.file, l.in = nil, nil
	return err
}

// Mark returns the fingerprint of the file that contains a position, for use with Seek.
func (l *Lines) Mark(next int64) []byte {
	for i := len(l.parts) - 1; i >= 0; i-- {
		p := l.parts[i]
		if p.base < next || i == 0 {
			n := max(0, min(next-p.base, int64(len(p.head))))
			sum := sha256.Sum256(p.head[:n])
			mark := binary.BigEndian.AppendUint64(nil, uint64(p.base))
			return append(binary.BigEndian.AppendUint32(mark, uint32(n)), sum[:]...)
		}
	}
	return nil
}

// Committed declares that positions before next are no longer needed.
func (l *Lines) Committed(next int64) {
	for len(l.parts) > 1 && l.parts[1].base < next {
		l.parts = l.parts[1:]
	}
}

// Seek moves to a position that Read returned, given its mark. Position 0 is the beginning of the
// current log file. If the file that contained the position no longer exists, Seek returns ErrGone.
// With a nil mark, reading resumes at the oldest remaining file.
func (l *Lines) Seek(_ context.Context, next int64, mark []byte) error {
	if err := l.Close(); err != nil {
		return err
	}
	l.parts, l.at, l.oldest = nil, next, next > 0 && mark == nil
	if next == 0 || mark == nil {
		return nil
	}
	if len(mark) != 12+sha256.Size {
		return fmt.Errorf("invalid log file mark of %d bytes", len(mark))
	}
	base := int64(binary.BigEndian.Uint64(mark))
	size := binary.BigEndian.Uint32(mark[8:])
	for _, f := range slices.Backward(Rotations(l.path)) {
		if found, err := l.resume(f, base, size, mark[12:]); found || err != nil {
			return err
		}
	}
	return ErrGone
}

// resume opens a file at the current position, provided that its first bytes match the mark and it
// is long enough.
func (l *Lines) resume(file File, base int64, size uint32, sum []byte) (bool, error) {
	err := l.open(file, base)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	head := make([]byte, min(int64(headSize), l.at-base))
	n, err := io.ReadFull(l.in, head)
	if err == nil && n >= int(size) {
		got := sha256.Sum256(head[:size])
		if bytes.Equal(got[:], sum) {
			if _, err = io.CopyN(io.Discard, l.in, l.at-base-int64(n)); err == nil {
				l.parts[0].head = head
				return true, nil
			}
		}
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return false, fmt.Errorf("read %s: %w", file.Name, err)
	}
	l.parts = nil
	return false, l.Close()
}

// open opens a file whose first byte is at position base.
func (l *Lines) open(file File, base int64) error {
	f, err := os.Open(file.Name)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil && file.Info != nil && !os.SameFile(info, file.Info) {
		err = fs.ErrNotExist // rotated again in the meantime
	}
	if err == nil && isTable(f) {
		err = fmt.Errorf("%s: %w", file.Name, ErrNotLines)
	}
	var in io.Reader
	if err == nil {
		in, err = Decompress(f)
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	if err := l.Close(); err != nil {
		return errors.Join(err, f.Close())
	}
	l.file, l.in, l.last, l.compressed = f, in, false, IsCompressed(f)
	l.buf, l.begin, l.seen, l.over = l.buf[:0], 0, 0, 0
	l.end, l.known = 0, nil
	l.parts = append(l.parts, part{base: base})
	return nil
}

// Read returns between one and limit lines. It blocks until a line is available or ctx is done.
func (l *Lines) Read(ctx context.Context, limit int) ([]Line, error) {
	for {
		if l.file != nil {
			if out, err := l.readLines(limit); len(out) > 0 || err != nil {
				return out, err
			}
		}
		switch switched, err := l.nextFile(); {
		case err != nil:
			return nil, err
		case switched:
			continue
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// readLines returns complete lines, or none if it has reached the current end of the file.
func (l *Lines) readLines(limit int) ([]Line, error) {
	for {
		if out := l.splitLines(limit); len(out) > 0 {
			return out, nil
		}
		n, err := l.fill()
		if n > 0 {
			continue
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("read %s: %w", l.file.Name(), err)
		}
		if l.last && l.begin < len(l.buf) {
			return []Line{l.line(len(l.buf)-l.begin, 0)}, nil
		}
		return nil, nil
	}
}

// fill appends more of the file to the buffer.
func (l *Lines) fill() (int, error) {
	l.buf, l.begin = l.buf[:copy(l.buf, l.buf[l.begin:])], 0
	if more := len(l.buf) - (MaxLine + 1); more > 0 {
		l.buf, l.over = l.buf[:MaxLine+1], l.over+int64(more)
	}
	l.seen = len(l.buf)
	if cap(l.buf)-len(l.buf) < readSize/2 {
		l.buf = append(make([]byte, 0, len(l.buf)+readSize), l.buf...)
	}
	n, err := l.in.Read(l.buf[len(l.buf):cap(l.buf)])
	p := &l.parts[len(l.parts)-1]
	p.head = append(p.head, l.buf[len(l.buf):len(l.buf)+min(n, headSize-len(p.head))]...)
	l.buf = l.buf[:len(l.buf)+n]
	return n, err
}

// splitLines removes up to limit complete lines from the buffer.
func (l *Lines) splitLines(limit int) (out []Line) {
	for len(out) < limit {
		end := bytes.IndexByte(l.buf[l.begin+l.seen:], '\n')
		if end < 0 {
			return out
		}
		out = append(out, l.line(l.seen+end, 1))
	}
	return out
}

// line consumes the next line, which has size bytes followed by a line ending of end bytes.
func (l *Lines) line(size, end int) Line {
	text := bytes.TrimSuffix(l.buf[l.begin:l.begin+size], []byte("\r"))
	l.begin += size + end
	l.at += int64(size+end) + l.over
	l.over, l.seen = 0, 0
	return Line{Next: l.at, Text: text[:min(len(text), MaxLine)], Cut: len(text) > MaxLine}
}

// nextFile switches to the next file of the log if the current one has been rotated and read to its
// end.
func (l *Lines) nextFile() (switched bool, err error) {
	next := File{Name: l.path}
	if l.file == nil && l.oldest {
		next = Rotations(l.path)[0]
	}
	if l.file != nil {
		if truncated, err := l.truncated(); truncated || err != nil {
			return truncated, err
		}
		after, err := After(l.path, l.file)
		if err != nil || len(after) == 0 || len(after) == 1 && after[0].size() == 0 {
			return false, err // the writer may still append to this file
		}
		if !l.last { // read any lines written just before the rotation
			l.last = true
			return true, nil
		}
		next = after[0]
	}
	if err = l.open(next, l.at); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	l.oldest = false
	return err == nil, err
}

// unchanged reports whether the bytes before the previous end of the file are still the same, and
// records the bytes before the new end. This detects a file that was truncated and has grown past
// its old size again.
func (l *Lines) unchanged(end int64) (bool, error) {
	if l.compressed {
		return true, nil
	}
	before := func(end int64) ([]byte, error) {
		text := make([]byte, min(end, 64))
		n, err := l.file.ReadAt(text, end-int64(len(text)))
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("read %s: %w", l.file.Name(), err)
		}
		return text[:n], nil
	}
	now, err := before(l.end)
	if err != nil || !bytes.Equal(now, l.known) {
		return false, err
	}
	l.end = end
	l.known, err = before(end)
	return true, err
}

// truncated reports whether the log has been truncated. If so, reading continues in the rotated
// copy, which may contain unread lines.
func (l *Lines) truncated() (bool, error) {
	mine, err := l.file.Stat()
	if err != nil {
		return false, err
	}
	now, err := os.Stat(l.path)
	p := l.parts[len(l.parts)-1]
	if err != nil || !os.SameFile(now, mine) {
		return false, nil // a missing file is handled when it is opened
	}
	read := l.at - p.base + int64(len(l.buf)-l.begin) + l.over
	if now.Size() >= read {
		same, err := l.unchanged(read)
		if same || err != nil {
			return false, err
		}
	}
	before := l.parts
	err = l.Seek(context.Background(), l.at, l.Mark(l.at))
	l.parts = append(before, l.parts...)
	if errors.Is(err, ErrGone) {
		err = nil
	}
	return true, err
}
