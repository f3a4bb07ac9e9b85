package load

import (
	"errors"
	"fmt"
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
}

// once returns a variant of add that writes each line of an input file only once, because a retried
// load reports the same bad rows again.
func (b *badFile) once() func(BadRow) error {
	has := map[int]bool{}
	return func(row BadRow) error {
		if has[row.Cause.Line] {
			return nil
		}
		has[row.Cause.Line] = true
		return b.add(row)
	}
}

// add writes a row, preceded by the header if it is the first.
func (b *badFile) add(row BadRow) error {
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

// discard removes the file, because its rows are about to be read again.
func (b *badFile) discard() error {
	if b.out == nil {
		return nil
	}
	return errors.Join(b.close(), os.Remove(b.path))
}
