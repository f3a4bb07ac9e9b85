package serialserver

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// backlog is a FIFO queue, in a file, of the bytes that have not yet been sent to a host. The file
// has this layout:
//
//	u64 offset of the first unsent byte | u64 end offset, 0 for the end of the file | bytes
type backlog struct {
	mu          sync.Mutex
	file        *os.File
	first, next int64 // file offsets
	maxBytes    int64
	lost        int64
	wake        chan struct{} // signalled when bytes are added
}

const backlogHead = 16

// openBacklog opens the backlog of an earlier run, or creates an empty one. If dir is empty, it
// uses a temporary file that disappears with the process.
func openBacklog(dir, name string, maxBytes int64) (b *backlog, err error) {
	b = &backlog{
		maxBytes: maxBytes, wake: make(chan struct{}, 1), first: backlogHead,
		next: backlogHead,
	}
	if dir == "" {
		if b.file, err = os.CreateTemp("", "weir-line-*"); err == nil {
			err = os.Remove(b.file.Name())
		}
		return b, err
	}
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) || r < ' ' {
			return '_'
		}
		return r
	}, name)
	if err = os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	b.file, err = os.OpenFile(filepath.Join(dir, name+".waiting"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	info, err := b.file.Stat()
	if err != nil {
		return nil, errors.Join(err, b.file.Close())
	}
	head := make([]byte, backlogHead)
	if _, err := b.file.ReadAt(head, 0); err == nil {
		first, end := binary.LittleEndian.Uint64(head), binary.LittleEndian.Uint64(head[8:])
		size := uint64(info.Size())
		if end == 0 || end > size {
			end = size
		}
		if first >= backlogHead && first < end {
			b.first, b.next = int64(first), int64(end)
		}
	}
	if err := b.truncate(); err != nil {
		return nil, errors.Join(err, b.file.Close())
	}
	return b, nil
}

// truncate cuts the file off after the last byte. It is safe against the process being killed at
// any step.
func (b *backlog) truncate() error {
	return errors.Join(b.writeHeader(b.next), b.file.Truncate(b.next), b.writeHeader(0))
}

func (b *backlog) writeHeader(end int64) error {
	head := binary.LittleEndian.AppendUint64(nil, uint64(b.first))
	_, err := b.file.WriteAt(binary.LittleEndian.AppendUint64(head, uint64(end)), 0)
	return err
}

// add appends bytes. If the backlog is full, it drops them and counts them as lost.
func (b *backlog) add(p []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next-b.first+int64(len(p)) > b.maxBytes {
		b.lost += int64(len(p))
		return nil
	}
	if _, err := b.file.WriteAt(p, b.next); err != nil {
		b.lost += int64(len(p))
		return err
	}
	b.next += int64(len(p))
	select {
	case b.wake <- struct{}{}:
	default:
	}
	return nil
}

// await waits until there are bytes to send. It returns false if ctx is done first.
func (b *backlog) await(ctx context.Context) bool {
	for {
		b.mu.Lock()
		some := b.next > b.first
		b.mu.Unlock()
		if some {
			return true
		}
		select {
		case <-b.wake:
		case <-ctx.Done():
			return false
		}
	}
}

// peek copies the next unsent bytes into buf without removing them.
func (b *backlog) peek(buf []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := min(int64(len(buf)), b.next-b.first)
	if n == 0 {
		return 0, nil
	}
	got, err := b.file.ReadAt(buf[:n], b.first)
	if errors.Is(err, io.EOF) && int64(got) == n {
		err = nil
	}
	return got, err
}

// consume removes the first n bytes, which peek has returned.
func (b *backlog) consume(n int) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.first += int64(n)
	if b.first < b.next && b.first-backlogHead <= b.maxBytes {
		return b.writeHeader(0)
	}
	// Compact the file. It would otherwise grow without bound if the host never catches up.
	left := b.next - b.first
	_, err := io.Copy(io.NewOffsetWriter(b.file, backlogHead),
		io.NewSectionReader(b.file, b.first, left))
	if err != nil {
		return errors.Join(err, b.writeHeader(0))
	}
	b.first, b.next = backlogHead, backlogHead+left
	return b.truncate()
}

// takeLost returns and resets the number of lost bytes.
func (b *backlog) takeLost() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := b.lost
	b.lost = 0
	return n
}
