package auditlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"weir/internal/atomicfile"
)

// rotatingFile is a log file that several processes append to. The zero value is standard error.
type rotatingFile struct {
	path     string
	maxBytes int64 // 0: no rotation
	keep     int   // PATH.1 to PATH.keep
}

func (r rotatingFile) append(line string) error {
	if r.path == "" {
		_, err := os.Stderr.WriteString(line)
		return err
	}
	if missing, full := r.state(); missing || full {
		if err := r.renew(); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(r.path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(line)
	return errors.Join(err, f.Close())
}

func (r rotatingFile) state() (missing, full bool) {
	info, err := os.Stat(r.path)
	return errors.Is(err, fs.ErrNotExist), err == nil && r.maxBytes > 0 && info.Size() >= r.maxBytes
}

// renew starts a new file, unless another process just has.
func (r rotatingFile) renew() error {
	unlock, err := atomicfile.Lock(filepath.Dir(r.path))
	if err != nil {
		return err
	}
	defer unlock()
	missing, full := r.state()
	if !missing && !full {
		return nil
	}
	for i := r.keep; full && i > 0; i-- {
		from := r.path
		if i > 1 {
			from = fmt.Sprint(r.path, ".", i-1)
		}
		if err := os.Rename(from, fmt.Sprint(r.path, ".", i)); err != nil &&
			!errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return atomicfile.Write(r.path, nil) // which gives it to the node's user if root runs a command
}
