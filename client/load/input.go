package load

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"time"

	"weir/client/fileio"
)

// Stdin is the name that stands for standard input, which is CSV unless the format says otherwise.
const Stdin = "-"

// aside are the names that Job gives to files with bad rows.
var aside = regexp.MustCompile(`\.bad[0-9]*\.[^.]+$`)

// Expand returns the files that patterns name, for shells that do not: in order, and each once. Bad
// rows that were put aside are no files to load unless they are named.
func Expand(patterns []string) (names []string, err error) {
	for _, pattern := range patterns {
		if pattern == Stdin {
			names = append(names, pattern)
			continue
		}
		list, err := fileio.Expand(pattern)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", pattern, err)
		}
		if len(list) != 1 || list[0] != pattern {
			list = slices.DeleteFunc(list, func(name string) bool { return aside.MatchString(name) })
		}
		if len(list) == 0 {
			return nil, fmt.Errorf("no file has a name such as %s", pattern)
		}
		for _, name := range list {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names, nil
}

// input is what a file has, read as often as it takes.
type input struct {
	*os.File
	copied bool
}

// open opens a file. What can be read only once, such as a pipe, is copied to its end first.
func open(ctx context.Context, name string, stdin io.Reader) (*input, error) {
	if name == Stdin {
		return copied(ctx, stdin)
	}
	f, err := os.Open(name)
	if bad, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, bad.Err // the caller names the file
	}
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	switch {
	case err != nil:
	case info.Mode().IsRegular():
		return &input{File: f}, nil
	case info.IsDir():
		err = errors.New("is a directory")
	default:
		in, err := copied(ctx, f)
		return in, errors.Join(err, f.Close())
	}
	return nil, errors.Join(err, f.Close())
}

func copied(ctx context.Context, from io.Reader) (*input, error) {
	f, err := os.CreateTemp("", "weir-load-")
	if err != nil {
		return nil, err
	}
	in := &input{f, true}
	done := make(chan error, 1)
	go func() {
		_, err := io.Copy(f, from)
		done <- err
	}()
	select {
	case err = <-done:
	case <-ctx.Done(): // a reader that waits for input does not know it
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read standard input: %w", err), in.Close())
	}
	return in, nil
}

// writtenFor is how long a file may rest while somebody still writes to it. Programs that keep a
// log write it in pieces, which end anywhere.
const writtenFor = time.Minute

// growing reports whether somebody may still write to the file.
func (in *input) growing() (bool, error) {
	if in.copied {
		return false, nil
	}
	info, err := in.Stat()
	return err == nil && time.Since(info.ModTime()) < writtenFor, err
}

// size is how many bytes there are, 0 if nobody can say.
func (in *input) size() int64 {
	info, err := in.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// Close closes the file, and removes a copy.
func (in *input) Close() error {
	err := in.File.Close()
	if in.copied {
		err = errors.Join(err, os.Remove(in.Name()))
	}
	return err
}
