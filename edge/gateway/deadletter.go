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

// maxDeadLetterFile is the size in bytes from which a dead-letter file accepts no more records.
const maxDeadLetterFile = 64 << 20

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
// A record that is read again after a crash is stored only once. Only the operator removes dead
// letters, by moving the file away.
type deadLetterFile struct {
	path string
	max  int64

	mu   sync.Mutex
	file *os.File // nil until a dead letter is added
	size int64
	// The stored records. They are not added in order: the network can reject a row after later
	// records of its batch have failed to decode.
	stored map[deadLetterKey]bool
}

// newDeadLetterFile returns the file NAME.ndjson in dir, which the first dead letter creates.
func newDeadLetterFile(dir, name string) *deadLetterFile {
	return &deadLetterFile{path: filepath.Join(dir, name+".ndjson"), max: maxDeadLetterFile}
}

// Size returns the size of the file, including the dead letters of earlier runs.
func (f *deadLetterFile) Size() int64 {
	info, err := os.Stat(f.path)
	if err != nil {
		return 0
	}
	return info.Size()
}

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

// Add appends a dead letter for relation to, and reports whether it was not stored yet.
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
	if err := f.open(); err != nil {
		return false, fmt.Errorf("open the dead letters: %w", err)
	}
	key := e.key()
	if f.stored[key] {
		return false, nil
	}
	if f.size >= f.max {
		return false, fmt.Errorf("%s is full: move it elsewhere to continue", f.path)
	}
	line, err := json.Marshal(e)
	if err == nil {
		_, err = f.file.WriteAt(append(line, '\n'), f.size)
	}
	if err != nil {
		return false, fmt.Errorf("write a dead letter: %w", err)
	}
	f.stored[key], f.size = true, f.size+int64(len(line))+1
	return true, nil
}

// open opens the file unless it is open and still in place, and truncates an incomplete last line.
func (f *deadLetterFile) open() error {
	if f.file != nil && f.size > 0 && f.Size() == f.size {
		return nil
	}
	if err := f.close(); err != nil {
		return err
	}
	f.stored = map[deadLetterKey]bool{}
	if err := os.MkdirAll(filepath.Dir(f.path), 0o700); err != nil {
		return err
	}
	end, err := readDeadLetters(f.path, f.stored)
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
	return f.close()
}

func (f *deadLetterFile) close() error {
	if f.file == nil {
		return nil
	}
	err := errors.Join(f.file.Sync(), f.file.Close())
	f.file = nil
	return err
}
