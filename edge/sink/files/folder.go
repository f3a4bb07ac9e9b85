package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"weir/client/api"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

const (
	// DefaultSize is the approximate file size at which a new file is started. A block is never split
	// across files.
	DefaultSize = 64 << 20
	// DefaultEvery is the default time after which pending changes are published as a file.
	DefaultEvery = time.Minute
)

// Folder is a target that writes a series of files to a directory.
type Folder struct {
	Dir    string
	Name   string // prefix of the file names
	Format string
	format.Options
	Size  int64
	Every time.Duration

	positionFile sink.PositionFile
	at           sink.Position // position after the last finished file
	rel          *api.Relation
	file         *os.File // the file being written, or nil
	counter      countingWriter
	w            format.Writer
}

// Open implements sink.Open for files:DIR?format=parquet&size=64MiB&every=1m.
func Open(_ context.Context, name string, at settings.Address, _ sink.Env) (sink.Target, error) {
	f := &Folder{Dir: at.Target, Name: name, Format: "parquet"}
	if at.Target == "" {
		return nil, errors.New("name the folder: files:/srv/weir/usage")
	}
	for key, values := range at.Options {
		var err error
		switch v := values[len(values)-1]; key {
		case "format":
			f.Format = v
		case "size":
			f.Size, err = ParseSize(v)
		case "every":
			f.Every, err = time.ParseDuration(v)
			if err == nil && f.Every <= 0 {
				err = errors.New("it must be more than 0")
			}
		default:
			err = errors.New("a folder has no such option: there are format, size and every")
		}
		if err != nil {
			return nil, fmt.Errorf("%s=%s: %w", key, values[len(values)-1], err)
		}
	}
	return f, f.Check()
}

// ParseSize parses a size such as 64MiB.
func ParseSize(text string) (int64, error) {
	for i, unit := range []string{"KiB", "MiB", "GiB"} {
		if n, ok := strings.CutSuffix(text, unit); ok {
			size, err := strconv.ParseInt(n, 10, 32)
			if err != nil || size < 1 {
				break
			}
			return size << (10 * (i + 1)), nil
		}
	}
	return 0, errors.New("write a size as 512KiB, 64MiB or 1GiB")
}

// portableName matches the file name prefixes that are valid on all systems.
var portableName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_. -]*$`)

// Check validates the settings and fills in defaults.
func (f *Folder) Check() error {
	if !portableName.MatchString(f.Name) {
		return fmt.Errorf("files cannot be named after %q: give the sink another name", f.Name)
	}
	f.Size = cmp.Or(f.Size, DefaultSize)
	f.Every = cmp.Or(f.Every, DefaultEvery)
	return f.Options.Check(f.Format)
}

// CommitPolicy implements sink.Target.
func (f *Folder) CommitPolicy() sink.CommitPolicy {
	return sink.CommitPolicy{Wait: f.Every, Full: func() bool {
		return f.counter.n+f.w.Pending() >= f.Size
	}}
}

// Position implements sink.Target.
func (f *Folder) Position(context.Context) (sink.Position, error) {
	f.abort()
	if err := os.MkdirAll(f.Dir, 0o755); err != nil {
		return sink.Position{}, sink.Permanent("%w", err)
	}
	if err := f.positionFile.Open(filepath.Join(f.Dir, "."+f.Name+".place")); err != nil {
		return sink.Position{}, err
	}
	var err error
	if f.at, err = f.positionFile.Load(); err != nil {
		return f.at, err
	}
	files, err := os.ReadDir(f.Dir)
	if err != nil {
		return sink.Position{}, err
	}
	saved := f.at.Height
	for _, entry := range files {
		if err := f.recoverEntry(entry, saved); err != nil {
			return sink.Position{}, err
		}
	}
	return f.at, nil
}

// recoverEntry advances the position according to the name of a finished file. It publishes a
// temporary file that the saved height has committed, and deletes any other.
func (f *Folder) recoverEntry(entry fs.DirEntry, saved int64) error {
	rest, ours := strings.CutPrefix(entry.Name(), f.Name+"-")
	if !ours || !entry.Type().IsRegular() {
		return nil
	}
	if tmp, ok := strings.CutSuffix(rest, ".tmp"); ok {
		name, _, _ := strings.Cut(tmp, ".")
		if !digits(name) {
			return nil
		}
		if from, err := strconv.ParseInt(name, 10, 64); err == nil && max(from, 1) <= saved {
			return f.publish(entry.Name(), saved)
		}
		return os.Remove(filepath.Join(f.Dir, entry.Name()))
	}
	name, _, _ := strings.Cut(rest, ".")
	from, to, ok := strings.Cut(name, "-")
	if ok && digits(from) && digits(to) {
		height, err := strconv.ParseInt(to, 10, 64)
		if err != nil {
			return sink.Permanent("the name of %s has no height", filepath.Join(f.Dir, entry.Name()))
		}
		f.at.Height = max(f.at.Height, height)
	}
	return nil
}

func digits(text string) bool {
	return text != "" && strings.Trim(text, "0123456789") == ""
}

// Begin implements sink.Target.
func (f *Folder) Begin(_ context.Context, rel *api.Relation) error {
	f.rel = rel
	f.Changes = rel.Kind != "stream" || rel.Corrections
	_, err := format.New(f.Format, io.Discard, rel.Columns, f.Options)
	if err != nil {
		return sink.Permanent("%w", err)
	}
	return nil
}

// Write implements sink.Target.
func (f *Folder) Write(_ context.Context, p *sink.Chunk) error {
	if f.file == nil {
		from := f.at.Height + 1
		if from == 1 {
			from = 0 // the snapshot is the result of all blocks up to its height
		}
		name := fmt.Sprintf("%s-%010d.%s.tmp", f.Name, from, f.Format)
		file, err := os.Create(filepath.Join(f.Dir, name))
		if err != nil {
			return err
		}
		f.file = file
		f.counter = countingWriter{to: file}
		if f.w, err = format.New(f.Format, &f.counter, f.rel.Columns, f.Options); err != nil {
			return err
		}
	}
	return write(f.w, p, f.Changes)
}

// Commit implements sink.Target. Saving the position commits the file, and precedes its final name:
// a reader may move it away as soon as it has that.
func (f *Folder) Commit(_ context.Context, at sink.Position) error {
	tmp := ""
	if f.file != nil {
		err := errors.Join(f.w.Close(), f.file.Sync(), f.file.Close(), sink.SyncFolder(f.Dir))
		if err != nil {
			return err
		}
		tmp, f.file = filepath.Base(f.file.Name()), nil // after a failure, Position decides
	}
	f.at = at
	if err := f.positionFile.Save(at); err != nil || tmp == "" {
		return err
	}
	return f.publish(tmp, at.Height)
}

// publish gives a committed file its final name, which includes its last height.
func (f *Folder) publish(tmp string, height int64) error {
	name := strings.TrimSuffix(tmp, ".tmp")
	ext := filepath.Ext(name)
	name = fmt.Sprintf("%s-%010d%s", strings.TrimSuffix(name, ext), height, ext)
	if err := os.Rename(filepath.Join(f.Dir, tmp), filepath.Join(f.Dir, name)); err != nil {
		return err
	}
	return sink.SyncFolder(f.Dir)
}

// abort discards the unfinished file.
func (f *Folder) abort() {
	if f.file != nil {
		_ = f.file.Close()
		_ = os.Remove(f.file.Name()) // if this fails, Position deletes it
		f.file = nil
	}
}

// Close implements sink.Target.
func (f *Folder) Close() error {
	f.abort()
	return f.positionFile.Close()
}
