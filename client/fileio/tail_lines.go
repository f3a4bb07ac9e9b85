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
	"path/filepath"
	"slices"
)

const (
	// MaxLine is the longest line in bytes. Of longer ones the rest is passed over.
	MaxLine = 1 << 20
	// headSize is by how many bytes a file is known again.
	headSize = 4 << 10
	readSize = 64 << 10
)

// ErrGone says that the file is gone in which reading should go on, and lines may be missing.
var ErrGone = errors.New("the file that was being read is gone")

// Line is a finished line.
type Line struct {
	Next int64  // the place behind it
	Text []byte // without its end; until the next Read
	Cut  bool   // it was longer than MaxLine
}

// Lines gives the lines of a log that goes on growing. Places count the bytes of all its files,
// from the first that was read. Only one goroutine may call it.
type Lines struct {
	path   string
	watch  *Watcher
	parts  []part // whose lines may not be committed yet, the last is open
	file   *os.File
	packed bool
	in     io.Reader // of file, unpacked
	last   bool      // nothing is written to it any more: its end is an end
	buf    []byte
	begin  int    // of the next line in buf
	seen   int    // how many of its bytes have no end of a line
	over   int64  // bytes that it had beyond MaxLine
	end    int64  // of the file, when it was reached last
	known  []byte // what stood before it
	at     int64  // place of the next line
	// oldest begins with the oldest file there is.
	oldest bool
}

// part is a file that was read.
type part struct {
	base int64  // place of its first byte
	head []byte // its first bytes, at most headSize
}

// Open opens a log, which need not be there yet. Call Seek first.
func Open(path string) *Lines {
	l := &Lines{path: path, watch: NewWatcher()}
	l.watch.Add(filepath.Dir(path))
	return l
}

// Close closes the file.
func (l *Lines) Close() error { return errors.Join(l.shut(), l.watch.Close()) }

func (l *Lines) shut() error {
	if l.file == nil {
		return nil
	}
	err := l.file.Close()
	l.file, l.in = nil, nil
	return err
}

// Mark is by what the file of a place is known again.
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

// Committed hears that nobody will ask for places before this one.
func (l *Lines) Committed(next int64) {
	for len(l.parts) > 1 && l.parts[1].base < next {
		l.parts = l.parts[1:]
	}
}

// Seek goes to a place that Read has given, with the mark that it had. Place 0 is the beginning of
// the log as it is. Where the file of the place is gone the error is ErrGone; without a mark
// reading then goes on with the oldest file that is there.
func (l *Lines) Seek(_ context.Context, next int64, mark []byte) error {
	if err := l.shut(); err != nil {
		return err
	}
	l.parts, l.at, l.oldest = nil, next, next > 0 && mark == nil
	if next == 0 || mark == nil {
		return nil
	}
	if len(mark) != 12+sha256.Size {
		return fmt.Errorf("a mark of %d bytes is not one of a log", len(mark))
	}
	base := int64(binary.BigEndian.Uint64(mark))
	size := binary.BigEndian.Uint32(mark[8:])
	for _, f := range slices.Backward(Turns(l.path)) {
		if found, err := l.resume(f, base, size, mark[12:]); found || err != nil {
			return err
		}
	}
	return ErrGone
}

// resume opens a file if it begins as a mark says and has what was read.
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
	return false, l.shut()
}

// open opens a file whose first byte has a place.
func (l *Lines) open(file File, base int64) error {
	f, err := os.Open(file.Name)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil && file.Info != nil && !os.SameFile(info, file.Info) {
		err = fs.ErrNotExist // names have moved on meanwhile
	}
	var in io.Reader
	if err == nil {
		l.watch.Add(file.Name)
		in, err = OpenUnpack(f)
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	if err := l.shut(); err != nil {
		return errors.Join(err, f.Close())
	}
	l.file, l.in, l.last, l.packed = f, in, false, Packed(f)
	l.buf, l.begin, l.seen, l.over = l.buf[:0], 0, 0, 0
	l.end, l.known = 0, nil
	l.parts = append(l.parts, part{base: base})
	return nil
}

// Read returns the next lines, at least one and at most most, and waits for them until ctx ends.
func (l *Lines) Read(ctx context.Context, most int) ([]Line, error) {
	for {
		if l.file != nil {
			if out, err := l.take(most); len(out) > 0 || err != nil {
				return out, err
			}
		}
		switch turned, err := l.turn(); {
		case err != nil:
			return nil, err
		case turned:
			continue
		}
		if err := l.watch.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

// take returns lines that have ended, none at the present end of the file.
func (l *Lines) take(most int) ([]Line, error) {
	for {
		if out := l.cut(most); len(out) > 0 {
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

// fill reads on behind what is in the buffer.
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

// cut cuts lines off the buffer.
func (l *Lines) cut(most int) (out []Line) {
	for len(out) < most {
		end := bytes.IndexByte(l.buf[l.begin+l.seen:], '\n')
		if end < 0 {
			return out
		}
		out = append(out, l.line(l.seen+end, 1))
	}
	return out
}

// line is the next one, of so many bytes and those of its end.
func (l *Lines) line(size, end int) Line {
	text := bytes.TrimSuffix(l.buf[l.begin:l.begin+size], []byte("\r"))
	l.begin += size + end
	l.at += int64(size+end) + l.over
	l.over, l.seen = 0, 0
	return Line{Next: l.at, Text: text[:min(len(text), MaxLine)], Cut: len(text) > MaxLine}
}

// turn goes on to the file that follows, if the present one has ended.
func (l *Lines) turn() (turned bool, err error) {
	next := File{Name: l.path}
	if l.file == nil && l.oldest {
		next = Turns(l.path)[0]
	}
	if l.file != nil {
		if emptied, err := l.emptied(); emptied || err != nil {
			return emptied, err
		}
		after, err := After(l.path, l.file)
		if err != nil || len(after) == 0 || len(after) == 1 && after[0].size() == 0 {
			return false, err // lines may still come to this one
		}
		if !l.last { // there may be some that came before the next file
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

// same reports whether what stood before the end is still there, and notes what stands before this
// one. A file may have been emptied, and be longer again.
func (l *Lines) same(end int64) (bool, error) {
	if l.packed {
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

// emptied reports whether the log has been emptied, and goes on in the copy that was made of it: it
// may have lines that were not read yet.
func (l *Lines) emptied() (bool, error) {
	mine, err := l.file.Stat()
	if err != nil {
		return false, err
	}
	now, err := os.Stat(l.path)
	p := l.parts[len(l.parts)-1]
	if err != nil || !os.SameFile(now, mine) {
		return false, nil // whether it is there is asked when it is opened
	}
	read := l.at - p.base + int64(len(l.buf)-l.begin) + l.over
	if now.Size() >= read {
		same, err := l.same(read)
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
