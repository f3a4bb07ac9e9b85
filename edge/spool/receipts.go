package spool

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/edge/record"
	"weir/edge/source"
)

// receiptSize is the size of an encoded receipt: its ID, its sum, and the fields records and end.
const receiptSize = 2 + 4 + 4 + 8

// receipt describes the records of a message that its sender may deliver again.
type receipt struct {
	sum     uint32
	records uint32 // how many have been added
	end     int64  // entry number after the last of them
}

// receipts holds the receipts that have not been released. Their file is made durable before the
// entries to which it refers, so recovery can tell from end which of those entries were lost.
type receipts struct {
	byID           map[uint16]receipt
	version, saved int64 // the number of changes, and of those that are durable
}

var _ source.ReceiptKeeper = (*Spool)(nil)

// AddPart implements source.ReceiptKeeper.
func (s *Spool) AddPart(r record.Record, of source.Receipt) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(); err != nil {
		return err
	}
	hasSpace := s.unsyncedBytes <= maxUnsynced && s.flushGap()
	before := s.next
	if err := s.add(&r, hasSpace); err != nil || s.next == before {
		return err
	}
	s.receipts.byID[of.ID] = receipt{of.Sum, s.receipts.count(of) + 1, s.next}
	s.receipts.version++
	return nil
}

// Stored implements source.ReceiptKeeper.
func (s *Spool) Stored(of source.Receipt) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return int(s.receipts.count(of))
}

func (r *receipts) count(of source.Receipt) uint32 {
	if held := r.byID[of.ID]; held.sum == of.Sum {
		return held.records
	}
	return 0
}

// Release implements source.ReceiptKeeper.
func (s *Spool) Release(id uint16) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, held := s.receipts.byID[id]; held {
		delete(s.receipts.byID, id)
		s.receipts.version++
	}
}

// ReleaseAll implements source.ReceiptKeeper.
func (s *Spool) ReleaseAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.receipts.byID) > 0 {
		clear(s.receipts.byID)
		s.receipts.version++
	}
}

func (s *Spool) receiptsPath() string { return filepath.Join(s.Dir, "receipts") }

// checkpoint returns the new contents of the file, or nil if it is up to date.
func (r *receipts) checkpoint() []byte {
	if r.saved == r.version {
		return nil
	}
	b := make([]byte, 0, len(r.byID)*receiptSize)
	for id, held := range r.byID {
		b = binary.LittleEndian.AppendUint16(b, id)
		b = binary.LittleEndian.AppendUint32(b, held.sum)
		b = binary.LittleEndian.AppendUint32(b, held.records)
		b = binary.LittleEndian.AppendUint64(b, uint64(held.end))
	}
	return b
}

// loadReceipts reads the receipts, and deducts the entries that did not survive.
func (s *Spool) loadReceipts() error {
	b, err := os.ReadFile(s.receiptsPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the receipts of the spool: %w", err)
	}
	unfinished, _ := fs.Glob(os.DirFS(s.Dir), "receipts.*.tmp")
	for _, name := range unfinished {
		_ = os.Remove(filepath.Join(s.Dir, name)) // left by a crash
	}
	s.receipts.byID = map[uint16]receipt{}
	for le := binary.LittleEndian; len(b) >= receiptSize; b = b[receiptSize:] {
		records, end := int64(le.Uint32(b[6:])), int64(le.Uint64(b[10:]))
		if end > s.next {
			records, end = records-(end-s.next), s.next
			s.receipts.version++ // the file must change before other entries take those numbers
		}
		if records > 0 {
			s.receipts.byID[le.Uint16(b)] = receipt{le.Uint32(b[2:]), uint32(records), end}
		}
	}
	return nil
}
