package gateway

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
	"unicode/utf8"
	"unique"

	"weir/edge/record"
)

// maxDeadLetterFile is the maximum size of a dead-letter file in bytes. Each source has up to two
// files.
const maxDeadLetterFile = 32 << 20

// deadLetter is one line of a dead-letter file.
type deadLetter struct {
	To     string    `json:"to"`     // target relation
	Source string    `json:"source"` // source ID, as used in positions
	Next   int64     `json:"next"`   // source position after the record
	At     time.Time `json:"at"`
	Cause  string    `json:"cause"`
	Text   string    `json:"text,omitempty"`
	Bytes  []byte    `json:"base64,omitempty"` // replaces Text if the body is not UTF-8
	Key    []byte    `json:"key_base64,omitempty"`
}

// deadLetterKey identifies a record of a source, and the relation that it was meant for.
type deadLetterKey struct {
	to, source unique.Handle[string]
	next       int64
	sum        uint32 // of the contents, since Kafka reuses the offsets of a truncated log
}

func (e *deadLetter) key() deadLetterKey {
	sum := crc32.ChecksumIEEE(slices.Concat(e.Key, e.Bytes, []byte(e.Text)))
	return deadLetterKey{unique.Make(e.To), unique.Make(e.Source), e.Next, sum}
}

// deadLetterFile stores the records of a source that could not become rows, with their bytes and
// the cause, so that an operator can inspect them, correct the settings and resend them. It is safe
// for concurrent use.
//
// A record that is read again after a crash is stored only once. When the file reaches its maximum
// size, it is rotated and replaces the previous file.
type deadLetterFile struct {
	path string
	max  int64

	mu   sync.Mutex
	file *os.File
	size int64
	// The records in the current file and in the rotated one. They are not added in order: the network
	// can reject a row after later records of its batch have failed to decode.
	current, rotated map[deadLetterKey]bool
}

// openDeadLetterFile opens the file NAME.ndjson in dir. The file is not created until the first
// dead letter is added.
func openDeadLetterFile(dir, name string) (*deadLetterFile, error) {
	f := &deadLetterFile{
		path: filepath.Join(dir, name+".ndjson"), max: maxDeadLetterFile,
		current: map[deadLetterKey]bool{}, rotated: map[deadLetterKey]bool{},
	}
	_, err := readDeadLetters(f.rotatedPath(), f.rotated)
	if err == nil {
		_, err = readDeadLetters(f.path, f.current)
	}
	if err != nil {
		return nil, fmt.Errorf("read the dead letters of %s: %w", name, err)
	}
	return f, nil
}

func (f *deadLetterFile) rotatedPath() string { return f.path + ".old" }

// readDeadLetters adds the records in a file to keys, and returns the offset after its last
// complete line.
func readDeadLetters(path string, keys map[deadLetterKey]bool) (end int64, err error) {
	in, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer in.Close()
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return end, nil // a power failure may have truncated the last line
		}
		if err != nil {
			return end, err
		}
		end += int64(len(line))
		var e deadLetter
		if json.Unmarshal(line, &e) == nil {
			keys[e.key()] = true
		}
	}
}

// Add appends a dead letter for relation to. It returns false if the record is stored already.
func (f *deadLetterFile) Add(to, source string, r *record.Record, cause error) (bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	e := deadLetter{
		To: to, Source: source, Next: r.Next, At: r.At, Cause: cause.Error(), Key: r.Key,
	}
	if utf8.Valid(r.Body) {
		e.Text = string(r.Body)
	} else {
		e.Bytes = r.Body
	}
	key := e.key()
	if f.current[key] || f.rotated[key] {
		return false, nil
	}
	line, err := json.Marshal(e)
	if err == nil {
		err = f.write(append(line, '\n'))
	}
	if err != nil {
		return false, fmt.Errorf("write a dead letter: %w", err)
	}
	f.current[key] = true
	return true, nil
}

func (f *deadLetterFile) write(line []byte) error {
	if f.file != nil && f.size+int64(len(line)) > f.max {
		if err := errors.Join(f.file.Sync(), f.file.Close()); err != nil {
			return err
		}
		f.file = nil
		if err := os.Rename(f.path, f.rotatedPath()); err != nil {
			return err
		}
		f.current, f.rotated = map[deadLetterKey]bool{}, f.current
	}
	if f.file == nil {
		if err := f.open(); err != nil {
			return err
		}
	}
	_, err := f.file.WriteAt(line, f.size)
	if err == nil {
		f.size += int64(len(line))
	}
	return err
}

// open opens the file for appending, and truncates an incomplete last line.
func (f *deadLetterFile) open() error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	end, err := readDeadLetters(f.path, f.current)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(f.path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := file.Truncate(end); err != nil {
		return errors.Join(err, file.Close())
	}
	f.file, f.size = file, end
	return nil
}

// Sync makes all added dead letters durable.
func (f *deadLetterFile) Sync() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.file == nil {
		return nil
	}
	return f.file.Sync()
}

// Close syncs and closes the file.
func (f *deadLetterFile) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.file == nil {
		return nil
	}
	err := errors.Join(f.file.Sync(), f.file.Close())
	f.file = nil
	return err
}
