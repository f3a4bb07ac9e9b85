package files

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"weir/client/api"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

// File is a target that receives a single snapshot of the rows.
type File struct {
	Format string
	format.Options
	// Name is the file to replace atomically. If it is empty, the rows go to Out. Pipes and devices
	// are written to instead of being replaced.
	Name string
	Out  io.Writer

	file *os.File
	pipe bool // file is a pipe or a device
	w    format.Writer
}

// Position implements sink.Target.
func (f *File) Position(context.Context) (sink.Position, error) {
	switch {
	case f.w == nil:
		return sink.Position{}, nil
	case f.Name == "" || f.pipe:
		return sink.Position{},
			sink.Permanent("the output is incomplete and cannot be resumed: run the export again")
	}
	f.w = nil
	return sink.Position{}, f.Close()
}

// CommitPolicy implements sink.Target.
func (f *File) CommitPolicy() sink.CommitPolicy { return sink.CommitPolicy{} }

// Begin implements sink.Target.
func (f *File) Begin(_ context.Context, rel *api.Relation) error {
	to := f.Out
	if f.Name != "" {
		if err := f.open(); err != nil {
			return err
		}
		to = f.file
	}
	w, err := format.New(f.Format, to, rel.Columns, f.Options)
	f.w = w
	return err
}

// open opens the pipe or device, or creates a temporary file next to f.Name.
func (f *File) open() (err error) {
	mode := os.FileMode(0o644)
	if old, err := os.Stat(f.Name); err == nil {
		if mode = old.Mode().Perm(); !old.Mode().IsRegular() {
			f.pipe = true
			f.file, err = os.OpenFile(f.Name, os.O_WRONLY, 0)
			return err
		}
		if f.Name, err = filepath.EvalSymlinks(f.Name); err != nil { // replace the link's target
			return err
		}
	}
	f.file, err = os.CreateTemp(filepath.Dir(f.Name), filepath.Base(f.Name)+".*.tmp")
	if err != nil {
		return err
	}
	return f.file.Chmod(mode)
}

// Write implements sink.Target.
func (f *File) Write(_ context.Context, p *sink.Chunk) error { return write(f.w, p, false) }

// Commit implements sink.Target.
func (f *File) Commit(context.Context, sink.Position) error {
	if err := f.w.Close(); err != nil || f.file == nil || f.pipe {
		return err
	}
	if err := errors.Join(f.file.Sync(), f.file.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.file.Name(), f.Name); err != nil {
		return err
	}
	f.file = nil
	return sink.SyncFolder(filepath.Dir(f.Name))
}

// Close implements sink.Target.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	if !f.pipe {
		err = errors.Join(err, os.Remove(f.file.Name()))
	}
	f.file = nil
	return err
}
