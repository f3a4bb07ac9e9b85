package files

import (
	"context"
	"errors"
	"fmt"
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
	// DefaultSize is about how long a file gets before the next one begins. A block is whole in one.
	DefaultSize = 64 << 20
	// DefaultEvery is after how long the changes that came appear as a file.
	DefaultEvery = time.Minute
)

// Folder is a sink into a folder.
type Folder struct {
	Dir    string
	Name   string // with which the names of files begin
	Format string
	format.Options
	Size  int64
	Every time.Duration

	kept  *sink.File
	at    sink.Place // up to which height there are files
	rel   *api.Relation
	file  *os.File // that is being written; nil: none
	sized sized
	w     format.Writer
}

// Open implements sink.Open: files:DIR?format=parquet&size=64MiB&every=1m.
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

// ParseSize reads a number of bytes, such as 64MiB.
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

// nameable are names that files can begin with everywhere.
var nameable = regexp.MustCompile(`^[\pL\pN_][\pL\pN_. -]*$`)

// Check refuses what cannot be, and fills in what was left out.
func (f *Folder) Check() error {
	if !nameable.MatchString(f.Name) {
		return fmt.Errorf("files cannot be named after %q: give the sink another name", f.Name)
	}
	if f.Size == 0 {
		f.Size = DefaultSize
	}
	if f.Every == 0 {
		f.Every = DefaultEvery
	}
	return f.Options.Check(f.Format)
}

type discard struct{}

func (discard) Write(b []byte) (int, error) { return len(b), nil }

// Group implements sink.Target.
func (f *Folder) Group() sink.Group {
	return sink.Group{Wait: f.Every, Full: func() bool {
		return f.sized.n+f.w.Pending() >= f.Size
	}}
}

// Place implements sink.Target.
func (f *Folder) Place(context.Context) (sink.Place, error) {
	f.drop()
	if err := os.MkdirAll(f.Dir, 0o755); err != nil {
		return sink.Place{}, sink.Refuse("%w", err)
	}
	if f.kept == nil {
		file, err := sink.OpenPosition(filepath.Join(f.Dir, "."+f.Name+".place"))
		if err != nil {
			return sink.Place{}, err
		}
		f.kept = file
	}
	var err error
	if f.at, err = f.kept.Place(); err != nil {
		return f.at, err
	}
	files, err := os.ReadDir(f.Dir)
	if err != nil {
		return sink.Place{}, err
	}
	for _, one := range files {
		if err := f.see(one); err != nil {
			return sink.Place{}, err
		}
	}
	return f.at, nil
}

// see takes the place from a file's name, and deletes what was not finished.
func (f *Folder) see(one fs.DirEntry) error {
	rest, ours := strings.CutPrefix(one.Name(), f.Name+"-")
	if !ours || !one.Type().IsRegular() {
		return nil
	}
	if begun, ok := strings.CutSuffix(rest, ".tmp"); ok {
		if name, _, _ := strings.Cut(begun, "."); digits(name) {
			return os.Remove(filepath.Join(f.Dir, one.Name()))
		}
		return nil
	}
	name, _, _ := strings.Cut(rest, ".")
	from, to, ok := strings.Cut(name, "-")
	if ok && digits(from) && digits(to) {
		height, err := strconv.ParseInt(to, 10, 64)
		if err != nil {
			return sink.Refuse("the name of %s has no height", filepath.Join(f.Dir, one.Name()))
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
	_, err := format.New(f.Format, discard{}, rel.Columns, f.Options)
	if err != nil {
		return sink.Refuse("%w", err)
	}
	return nil
}

// Write implements sink.Target.
func (f *Folder) Write(_ context.Context, p *sink.Part) error {
	if f.file == nil {
		from := f.at.Height + 1
		if from == 1 {
			from = 0 // the rows as of a height are what all blocks up to it have made
		}
		name := fmt.Sprintf("%s-%010d.%s.tmp", f.Name, from, f.Format)
		file, err := os.Create(filepath.Join(f.Dir, name))
		if err != nil {
			return err
		}
		f.file = file
		f.sized = sized{to: file}
		if f.w, err = format.New(f.Format, &f.sized, f.rel.Columns, f.Options); err != nil {
			return err
		}
	}
	return write(f.w, p, f.Changes)
}

// Commit implements sink.Target.
func (f *Folder) Commit(_ context.Context, at sink.Place) error {
	if f.file != nil {
		if err := errors.Join(f.w.Close(), f.file.Sync(), f.file.Close()); err != nil {
			return err
		}
		begun := f.file.Name()
		name := strings.TrimSuffix(begun, "."+f.Format+".tmp")
		if err := os.Rename(begun, fmt.Sprintf("%s-%010d.%s", name, at.Height, f.Format)); err != nil {
			return err
		}
		f.file = nil
		if err := sink.SyncFolder(f.Dir); err != nil {
			return err
		}
	}
	f.at = at
	return f.kept.Keep(at) // for the time when no file says it any more
}

// drop forgets a file that is not finished.
func (f *Folder) drop() {
	if f.file != nil {
		_ = f.file.Close()
		_ = os.Remove(f.file.Name()) // else Place deletes it
		f.file = nil
	}
}

// Close implements sink.Target.
func (f *Folder) Close() error {
	f.drop()
	if f.kept == nil {
		return nil
	}
	err := f.kept.Close()
	f.kept = nil
	return err
}
