package snapshotparts

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
)

// folder is a folder of files with a checksum at their end. Nothing is synced: after a loss of
// power a file may be cut short or hold something else, and the checksum tells.
type folder struct {
	dir   string
	limit int64            // of all bytes
	files map[string]int64 // their sizes
	bytes int64
}

// checksumSize is the length of a CRC-32C.
const checksumSize = 4

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// read returns what a file holds, nil if it is not there. A damaged one is removed.
func (f *folder) read(name string) []byte {
	b, err := os.ReadFile(filepath.Join(f.dir, name))
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	end := len(b) - checksumSize
	if err != nil || end <= 0 ||
		binary.LittleEndian.Uint32(b[end:]) != crc32.Checksum(b[:end], castagnoli) {
		f.remove(name)
		return nil
	}
	return b[:end:end]
}

// write makes a file, unless the folder is full.
func (f *folder) write(name string, b []byte) (err error) {
	size := int64(len(b) + checksumSize)
	if f.bytes-f.files[name]+size > f.limit {
		return nil
	}
	f.forget(name)
	file, err := os.OpenFile(filepath.Join(f.dir, name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("keep a part: %w", err)
	}
	f.files[name], f.bytes = size, f.bytes+size
	_, err = file.Write(b)
	if err == nil {
		_, err = file.Write(binary.LittleEndian.AppendUint32(nil, crc32.Checksum(b, castagnoli)))
	}
	if err = errors.Join(err, file.Close()); err != nil {
		f.remove(name) // it may be the disk that is full
		return fmt.Errorf("keep a part: %w", err)
	}
	return nil
}

// remove removes a file. One that stays is overwritten later, or not read.
func (f *folder) remove(name string) {
	f.forget(name)
	_ = os.Remove(filepath.Join(f.dir, name))
}

func (f *folder) forget(name string) {
	f.bytes -= f.files[name]
	delete(f.files, name)
}

// prune makes the folder, removes all files but the named ones, and returns how many are left.
func (f *folder) prune(keep map[string]bool) (int, error) {
	f.files, f.bytes = map[string]int64{}, 0
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return 0, fmt.Errorf("keep parts: %w", err)
	}
	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return 0, fmt.Errorf("keep parts: %w", err)
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || !keep[e.Name()] {
			f.remove(e.Name())
			continue
		}
		f.files[e.Name()], f.bytes = info.Size(), f.bytes+info.Size()
	}
	return len(f.files), nil
}
