package backup

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// FuzzSegment reads the blocks that the index of an archive lists.
func FuzzSegment(f *testing.F) {
	f.Add([]byte(`{"format": 1, "states": [0], "segments": [1], "last": 2}`),
		[]byte("\x00\x00\x00\x01a\x00\x00\x00\x02bc"))
	dir := f.TempDir()
	if err := os.Mkdir(filepath.Join(dir, blocksDir), 0o700); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, index, segment []byte) {
		err := errors.Join(os.WriteFile(filepath.Join(dir, archiveFile), index, 0o600),
			os.WriteFile(segmentPath(dir, 1), segment, 0o600))
		if err != nil {
			t.Fatal(err)
		}
		r := segmentReader{dir: dir}
		if r.index, err = readIndex(dir); err != nil {
			return
		}
		var read []byte
		for height := int64(1); height <= r.index.Last; height++ {
			block, err := r.read(height)
			if err != nil {
				break
			}
			read = append(binary.BigEndian.AppendUint32(read, uint32(len(block))), block...)
		}
		if !bytes.HasPrefix(segment, read) {
			t.Errorf("the records are %x", read)
		}
	})
}
