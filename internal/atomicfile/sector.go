package atomicfile

import (
	"bytes"
	"errors"
	"fmt"
	"os"
)

// sectorSize is the least that disks write atomically.
const sectorSize = 512

// WriteSector is Write for a short text that changes often, and that may end in white space. Like
// PostgreSQL's control file, the text is padded to one sector and overwritten in place, which takes
// one write to the disk. A longer text replaces the file.
func WriteSector(path string, text []byte) error {
	if len(text) > sectorSize {
		return Write(path, text)
	}
	sector := bytes.Repeat([]byte{' '}, sectorSize)
	copy(sector, text)
	if info, err := os.Stat(path); err != nil || info.Size() != sectorSize {
		return Write(path, sector)
	}
	f, err := os.OpenFile(path, os.O_WRONLY|syncData, 0)
	if err != nil {
		return Write(path, sector) // replacing needs no permission to write the file
	}
	_, err = f.Write(sector)
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// ReadSector reads a file that WriteSector may be writing. One read could see half of a write, so
// two must agree.
func ReadSector(path string) ([]byte, error) {
	var before []byte
	for {
		text, err := os.ReadFile(path)
		if err != nil || before != nil && bytes.Equal(text, before) {
			return text, err
		}
		before = text
	}
}
