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

// backlog keeps bytes for a host in a file, in their order, until the host has them.
//
//	u64 place of the first byte that is not sent | u64 place behind the last one, 0: the end | bytes
type backlog struct {
	mu          sync.Mutex
	file        *os.File
	first, next int64 // places in the file
	most        int64
	lost        int64
	wake        chan struct{} // has one if bytes have come
}

const backlogHead = 16

// openBacklog opens what an earlier run has left, or begins anew. Without a folder, the file is
// gone with the program.
func openBacklog(dir, name string, most int64) (b *backlog, err error) {
	b = &backlog{most: most, wake: make(chan struct{}, 1), first: backlogHead, next: backlogHead}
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
	if err := b.settle(); err != nil {
		return nil, errors.Join(err, b.file.Close())
	}
	return b, nil
}

// settle ends the file behind the last byte. The program may be killed at any moment of it.
func (b *backlog) settle() error {
	return errors.Join(b.mark(b.next), b.file.Truncate(b.next), b.mark(0))
}

func (b *backlog) mark(end int64) error {
	head := binary.LittleEndian.AppendUint64(nil, uint64(b.first))
	_, err := b.file.WriteAt(binary.LittleEndian.AppendUint64(head, uint64(end)), 0)
	return err
}

// add keeps bytes. When too many wait, the new ones are lost.
func (b *backlog) add(p []byte) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next-b.first+int64(len(p)) > b.most {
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

// await waits until there are bytes to send, or returns false when ctx ends.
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

// peek returns the next bytes, none if all are sent.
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

// sent lets go of bytes that peek has returned.
func (b *backlog) sent(n int) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.first += int64(n)
	if b.first < b.next && b.first-backlogHead <= b.most {
		return b.mark(0)
	}
	// What is left goes to the front: a host that never has it all would let the file grow for ever.
	left := b.next - b.first
	_, err := io.Copy(io.NewOffsetWriter(b.file, backlogHead),
		io.NewSectionReader(b.file, b.first, left))
	if err != nil {
		return errors.Join(err, b.mark(0))
	}
	b.first, b.next = backlogHead, backlogHead+left
	return b.settle()
}

// takeLost says how many bytes were lost since it was asked last.
func (b *backlog) takeLost() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := b.lost
	b.lost = 0
	return n
}
