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

// Stdin is the file name for standard input, whose format defaults to CSV.
const Stdin = "-"

// badFileName matches the names of the files to which a Job writes bad rows.
var badFileName = regexp.MustCompile(`\.bad[0-9]*\.[^.]+$`)

// Expand expands glob patterns, for shells that do not. It returns the names in order and without
// duplicates. Files of bad rows are included only if they are named explicitly.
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
			list = slices.DeleteFunc(list, func(name string) bool { return badFileName.MatchString(name) })
		}
		if len(list) == 0 {
			return nil, fmt.Errorf("no file matches %s", pattern)
		}
		for _, name := range list {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names, nil
}

// input is an input file that can be read repeatedly.
type input struct {
	*os.File
	copied bool
}

// open opens a file. Input that can be read only once, such as a pipe, is first copied to a
// temporary file.
func open(ctx context.Context, name string, stdin io.Reader) (*input, error) {
	if name == Stdin {
		return copyToTemp(ctx, stdin)
	}
	f, err := os.Open(name)
	if bad, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, bad.Err // the caller adds the file name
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
		in, err := copyToTemp(ctx, f)
		return in, errors.Join(err, f.Close())
	}
	return nil, errors.Join(err, f.Close())
}

func copyToTemp(ctx context.Context, from io.Reader) (*input, error) {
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
	case <-ctx.Done(): // a blocked read does not observe ctx
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read standard input: %w", err), in.Close())
	}
	return in, nil
}

// quietPeriod is how long a file must be unmodified before it is considered complete. Programs
// write logs in buffers that may end in the middle of a line.
const quietPeriod = time.Minute

// growing reports whether the file may still be being written.
func (in *input) growing() (bool, error) {
	if in.copied {
		return false, nil
	}
	info, err := in.Stat()
	return err == nil && time.Since(info.ModTime()) < quietPeriod, err
}

// size returns the size of the file in bytes, or 0 if it is unknown.
func (in *input) size() int64 {
	info, err := in.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// Close closes the file, and removes it if it is a temporary copy.
func (in *input) Close() error {
	err := in.File.Close()
	if in.copied {
		err = errors.Join(err, os.Remove(in.Name()))
	}
	return err
}
