package consensus

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	cs "github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/libs/tempfile"

	"weir/internal/atomicfile"
)

// A restarted validator recovers its votes and its lock by replaying the WAL from the marker that
// ends the previous height. If CometBFT cannot find that marker, it logs an error and starts
// without them. The validator may then vote against its lock, or be unable to vote in a round that
// needs it. Crashes alone can cause that in two ways:
//
//   - CometBFT writes no marker for a block from block sync, state sync or the ABCI handshake.
//   - It removes a torn record only while replaying, which it skips after block sync. It then
//     appends after the torn record, and cannot read any later one.

const (
	walHeaderSize    = 8  // the checksum and length that precede each record
	maxWALMarkerSize = 64 // a header, a time and a height
)

var walCRC = crc32.MakeTable(crc32.Castagnoli)

// walFiles returns the rotated files of a WAL, oldest first, and then its head.
func walFiles(head string) ([]string, error) {
	files, err := filepath.Glob(head + ".[0-9]*")
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	return append(files, head), err
}

// isNewWAL reports whether a WAL has been opened, but is too short for more than a marker.
func isNewWAL(head string) bool {
	files, _ := walFiles(head) // it always lists the head
	info, err := os.Stat(head)
	return err == nil && len(files) == 1 && info.Size() <= maxWALMarkerSize
}

// firstWALRecord returns the record at the start of b, or nil if its length is impossible. intact
// reports whether it matches its checksum.
func firstWALRecord(b []byte) (record []byte, intact bool) {
	if len(b) < walHeaderSize {
		return nil, false
	}
	n := walHeaderSize + int64(binary.BigEndian.Uint32(b[4:]))
	if n == walHeaderSize || n > int64(len(b)) {
		return nil, false
	}
	return b[:n], crc32.Checksum(b[walHeaderSize:n], walCRC) == binary.BigEndian.Uint32(b)
}

// intactWAL returns the intact records of a file, and the height and end of the last marker among
// them. It does not search for records inside a damaged one, since a transaction can imitate them.
func intactWAL(b []byte) (records []byte, marked int64, end int) {
	records = make([]byte, 0, len(b))
	for {
		record, intact := firstWALRecord(b)
		if record == nil {
			return records, marked, end
		}
		if b = b[len(record):]; !intact {
			continue
		}
		records = append(records, record...)
		if h := markedHeight(record); h > 0 { // an empty head gets the marker 0 at any height
			marked, end = h, len(records)
		}
	}
}

// markedHeight returns the height that a record ends, or 0 if it is not a marker.
func markedHeight(record []byte) int64 {
	if len(record) > maxWALMarkerSize {
		return 0
	}
	m, err := cs.NewWALDecoder(bytes.NewReader(record)).Decode()
	if err != nil {
		return 0
	}
	marker, _ := m.Msg.(cs.EndHeightMessage)
	return marker.Height
}

// prepareWAL repairs and opens the WAL of a node that has finished the ABCI handshake, but has not
// started.
func (n *Node) prepareWAL(log *slog.Logger) error {
	st, err := n.states.Load()
	if err != nil {
		return err
	}
	head, round := n.node.Config().Consensus.WalFile(), n.book.view.state.GetRoundState()
	if err := repairWAL(head, st.LastBlockHeight, log); err != nil {
		return err
	}
	votes, err := loggedVotes(head, round.Height)
	if err != nil {
		return err
	}
	if err := claimQuorums(round.Votes, votes); err != nil {
		return err
	}
	n.wal, err = installWAL(n.book.view.state.(*cs.State), head, n.record)
	return err
}

// closeWAL closes the WAL if consensus has not done so, as when the node stops during block sync.
func (n *Node) closeWAL() {
	if n.wal != nil {
		_ = n.wal.Stop() // it fails only if it has stopped already
	}
}

// repairWAL lets CometBFT replay the records that follow the last committed height, and those that
// it will append. A missing marker goes directly after the last one that exists, since replay
// ignores the messages of earlier heights.
func repairWAL(head string, committed int64, log *slog.Logger) error {
	files, err := walFiles(head)
	if err != nil {
		return err
	}
	for i, path := range slices.Backward(files) {
		stored, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		records, marked, end := intactWAL(stored)
		if n := len(stored) - len(records); n > 0 {
			log.Warn("removing torn or damaged records from the consensus WAL", "file", path, "bytes", n)
		}
		if (marked > 0 || i == 0) && marked < committed {
			var marker bytes.Buffer
			m := &cs.TimedWALMessage{Time: time.Now(), Msg: cs.EndHeightMessage{Height: committed}}
			if err := cs.NewWALEncoder(&marker).Encode(m); err != nil {
				return fmt.Errorf("marker of height %d: %w", committed, err)
			}
			records = slices.Insert(records, end, marker.Bytes()...)
		}
		if !bytes.Equal(records, stored) {
			if err := replaceWALFile(path, records); err != nil {
				return err
			}
		}
		if marked > 0 {
			break
		}
	}
	return nil
}

func replaceWALFile(path string, records []byte) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	// The name of the temporary file must not resemble that of a rotated one.
	if err := tempfile.WriteFileAtomic(path, records, 0o600); err != nil {
		return err
	}
	return atomicfile.SyncDir(dir)
}
