package write

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/vfs"

	"weir/app/tx"
	"weir/client/api"
	"weir/internal/atomicfile"
	weirv1 "weir/proto/weir/v1"
)

// journalEntries is the number of transactions that the journal retains. It is compacted when it
// reaches twice as many.
const journalEntries = 4096

// entry holds the fields of a transaction that are needed to look up its records in the network.
type entry struct {
	ID       uint64  `json:"id"` // the ID for pg_xact_status
	Nonce    uint64  `json:"nonce"`
	Until    uint64  `json:"until"`
	Signer   api.Hex `json:"signer"`
	Body     api.Hex `json:"body"`
	Laneless bool    `json:"laneless,omitempty"`
	Batches  []batch `json:"batches,omitempty"`
	// Database is the chain id of a private database. A later one of its name has the same journal.
	Database string `json:"database,omitempty"`
	// Ended is set, under journal.mu, once it can no longer apply. A later transaction can then leave
	// the same record.
	Ended bool `json:"ended,omitempty"`
}

type batch struct {
	Role     string  `json:"role"`
	Writer   string  `json:"writer"`
	Relation uint32  `json:"relation"`
	First    uint64  `json:"first"`
	Rows     uint32  `json:"rows"`
	Hash     api.Hex `json:"hash"`
	Previous api.Hex `json:"previous,omitempty"` // absent in the journals of earlier releases
}

// tx reconstructs as much of the transaction as a status lookup needs.
func (e *entry) tx() *tx.Tx {
	t := &tx.Tx{
		Header:   &weirv1.Header{Signer: e.Signer, Nonce: e.Nonce, ValidUntil: e.Until},
		Laneless: e.Laneless,
	}
	copy(t.Body[:], e.Body)
	for _, b := range e.Batches {
		one := tx.Batch{
			Lane:     tx.Lane{Role: b.Role, Writer: b.Writer, Relation: b.Relation},
			FirstSeq: b.First, Rows: b.Rows,
		}
		copy(one.PayloadHash[:], b.Hash)
		copy(one.Previous[:], b.Previous)
		t.Batches = append(t.Batches, one)
	}
	return t
}

// journal is a write-ahead log of the most recent transactions signed here. Each is synced before
// it is sent.
type journal struct {
	name   string
	writer string // this machine's writer name for lanes
	lock   io.Closer

	mu      sync.Mutex
	file    *os.File
	entries []*entry
	stale   bool // the file may end with a partial line, or lack a mark of markEnded
}

// journalHeader is the first line of a journal.
type journalHeader struct {
	Writer string `json:"writer"`
}

// openJournal locks and opens the journal in a directory, creating it if necessary.
func openJournal(dir string) (*journal, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := vfs.Default.Lock(filepath.Join(dir, "writes.lock"))
	if err != nil {
		return nil, fmt.Errorf("another weir light signs from %s: stop it, or use another --home: %w",
			dir, err)
	}
	j := &journal{name: filepath.Join(dir, "writes.json"), lock: lock}
	if err = j.read(); err == nil {
		err = j.rewrite()
	}
	if err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("the journal of writes: %w", err)
	}
	return j, nil
}

// read loads the existing journal. It ignores a torn last line, whose transaction was never sent.
func (j *journal) read() error {
	b, err := os.ReadFile(j.name)
	if errors.Is(err, fs.ErrNotExist) {
		var own [4]byte
		_, _ = rand.Read(own[:]) // never fails
		j.writer = fmt.Sprintf("light-%x", own)
		return nil
	}
	if err != nil {
		return err
	}
	lines := bytes.SplitAfter(b, []byte("\n"))
	var h journalHeader
	if err := json.Unmarshal(lines[0], &h); err != nil || h.Writer == "" {
		return fmt.Errorf("%s is damaged: remove it if no transaction is under way", j.name)
	}
	j.writer = h.Writer
	for _, line := range lines[1:] {
		e := &entry{}
		if !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		if err := json.Unmarshal(line, e); err != nil {
			return fmt.Errorf("%s is damaged: remove it if no transaction is under way", j.name)
		}
		j.entries = append(j.entries, e)
	}
	return nil
}

// rewrite atomically replaces the file with one that holds the most recent entries.
func (j *journal) rewrite() error {
	if n := len(j.entries) - journalEntries; n > 0 {
		j.entries = slices.Clone(j.entries[n:])
	}
	next := j.name + ".new"
	f, err := os.OpenFile(next, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	lines := json.NewEncoder(w)
	err = lines.Encode(journalHeader{j.writer})
	for _, e := range j.entries {
		err = errors.Join(err, lines.Encode(e))
	}
	if err = errors.Join(err, w.Flush(), f.Sync()); err == nil {
		err = errors.Join(os.Rename(next, j.name), atomicfile.SyncDir(filepath.Dir(j.name)))
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	if j.file != nil {
		_ = j.file.Close() // the new file supersedes it
	}
	j.file = f
	return nil
}

// add appends a transaction and syncs the file.
func (j *journal) add(e *entry) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.entries = append(j.entries, e)
	var err error
	if j.stale || len(j.entries) >= 2*journalEntries {
		err = j.rewrite()
	} else {
		err = errors.Join(json.NewEncoder(j.file).Encode(e), j.file.Sync())
	}
	if j.stale = err != nil; j.stale {
		j.entries = j.entries[:len(j.entries)-1] // the transaction will not be sent
		return fmt.Errorf("record the transaction in the journal: %w", err)
	}
	return nil
}

// overlapping returns the unfinished transactions that have a batch identical to one of e's, and
// would therefore leave the same record.
func (j *journal) overlapping(e *entry) (out []*entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	same := func(a, b batch) bool {
		return a.Role == b.Role && a.Writer == b.Writer && a.Relation == b.Relation &&
			a.First == b.First && a.Rows == b.Rows && bytes.Equal(a.Hash, b.Hash)
	}
	for _, o := range j.entries {
		if !o.Ended && o.Database == e.Database && slices.ContainsFunc(o.Batches, func(b batch) bool {
			return slices.ContainsFunc(e.Batches, func(own batch) bool { return same(own, b) })
		}) {
			out = append(out, o)
		}
	}
	return out
}

// markEnded records that a transaction can no longer apply. The next add persists that.
func (j *journal) markEnded(e *entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	e.Ended, j.stale = true, j.stale || len(e.Batches) > 0
}

func (j *journal) hasEnded(e *entry) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return e.Ended
}

// byID returns the transactions that were signed with the given ID.
func (j *journal) byID(id uint64) (out []*entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, e := range j.entries {
		if e.ID == id {
			out = append(out, e)
		}
	}
	return out
}

func (j *journal) close() {
	j.mu.Lock()
	defer j.mu.Unlock()
	_ = errors.Join(j.file.Close(), j.lock.Close()) // all entries are already synced
}
