package backup

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
)

const (
	archiveFile   = "archive.json"
	archiveFormat = 1
	blocksDir     = "blocks"
	// segmentBytes is the size at which a file of blocks ends.
	segmentBytes = 16 << 20
)

// archiveIndex lists what an archive must contain, so that an audit notices missing files. An
// audit verifies everything that it lists.
type archiveIndex struct {
	Format   int       `json:"format"`
	States   []int64   `json:"states"`   // heights at which an audit can start; 0 is the genesis
	Segments []int64   `json:"segments"` // the first height of each file of blocks
	Last     int64     `json:"last"`
	LastHash string    `json:"last_hash"`
	Erasures []Erasure `json:"erasures,omitempty"` // whose rows the archive keeps
}

// IsArchive reports whether a folder keeps the blocks between its backups.
func IsArchive(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, archiveFile))
	return err == nil
}

func readIndex(dir string) (*archiveIndex, error) {
	path := filepath.Join(dir, archiveFile)
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	x := &archiveIndex{}
	err = json.Unmarshal(b, x)
	if x.Format > archiveFormat {
		return nil, fmt.Errorf("%s was written by a newer release: upgrade weir", path)
	}
	if err != nil || len(x.States) == 0 || x.States[0] < 0 || x.Last < slices.Max(x.States) ||
		!slices.IsSorted(x.States) || !slices.IsSorted(x.Segments) {
		return nil, fmt.Errorf("%s is damaged: restore it from a copy", path)
	}
	return x, nil
}

func (x *archiveIndex) save(dir string) error {
	b, err := json.Marshal(x)
	if err != nil {
		return err
	}
	return write(filepath.Join(dir, archiveFile), append(b, '\n'))
}

// segmentPath returns the file whose blocks start at a height. Each is a u32 length and a record.
func segmentPath(dir string, first int64) string {
	return filepath.Join(dir, blocksDir, strconv.FormatInt(first, 10)+".blocks")
}

// segmentReader reads the records of blocks in ascending order.
type segmentReader struct {
	dir    string
	index  *archiveIndex
	path   string
	rest   []byte
	height int64 // of the first record in rest
}

func (r *segmentReader) read(height int64) (record []byte, err error) {
	i, _ := slices.BinarySearch(r.index.Segments, height+1)
	if i == 0 {
		return nil, errors.New(archiveFile + " lists no file for it")
	}
	if first := r.index.Segments[i-1]; r.path != segmentPath(r.dir, first) {
		r.path, r.height = segmentPath(r.dir, first), first
		if r.rest, err = os.ReadFile(r.path); err != nil {
			return nil, err
		}
	}
	for ; r.height <= height; r.height++ {
		if len(r.rest) < 4 || int64(binary.BigEndian.Uint32(r.rest)) > int64(len(r.rest)-4) {
			return nil, errors.New("the file ends before it")
		}
		end := 4 + int(binary.BigEndian.Uint32(r.rest))
		record, r.rest = r.rest[4:end], r.rest[end:]
	}
	return record, nil
}
