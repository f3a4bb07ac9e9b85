package load

import (
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// badFile collects the rows that were not sent, in a file next to the input file.
type badFile struct {
	name string // name of the input file
	path string // set at the first bad row
	rows int
	out  *os.File

	seed    maphash.Seed
	written map[writtenRow]bool
}

// writtenRow identifies a bad row by its line number and the hash of its text.
type writtenRow struct {
	line int
	text uint64
}

// add writes a row, preceded by the header if it is the first. It writes each row only once,
// because a load that reopens its file reports the same bad rows again.
func (b *badFile) add(row BadRow) error {
	if b.written == nil {
		b.seed, b.written = maphash.MakeSeed(), map[writtenRow]bool{}
	}
	id := writtenRow{row.Cause.Line, maphash.String(b.seed, row.raw)}
	if b.written[id] {
		return nil
	}
	b.written[id] = true
	text := row.Text + "\n"
	if b.out == nil {
		if err := b.create(); err != nil {
			return err
		}
		if row.Header != "" {
			text = row.Header + "\n" + text
		}
	}
	b.rows++
	_, err := b.out.WriteString(text)
	return err
}

// create creates the file under the first unused name, since the user may still be correcting the
// rows in an older one.
func (b *badFile) create() (err error) {
	ext := filepath.Ext(b.name)
	start := strings.TrimSuffix(b.name, ext) + ".bad"
	b.path = start + ext
	for n := 2; ; n++ {
		b.out, err = os.OpenFile(b.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
		b.path = fmt.Sprintf("%s%d%s", start, n, ext)
	}
}

func (b *badFile) close() error {
	if b.out == nil {
		return nil
	}
	if err := b.out.Close(); !errors.Is(err, os.ErrClosed) {
		return err
	}
	return nil
}
