package load

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// badFile has the rows that weir load did not send, beside the file that they come from.
type badFile struct {
	name string // of the file that is loaded
	path string // once there is a bad row
	rows int
	out  *os.File
}

// once is add for the rows of one file, each once: a load that begins anew gives them again.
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

// add writes a row, the first with the header above it.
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

// create makes the file under the first free name: an older one may have rows that somebody is
// mending.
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

// discard takes the file away: its rows are read again.
func (b *badFile) discard() error {
	if b.out == nil {
		return nil
	}
	return errors.Join(b.close(), os.Remove(b.path))
}
