package objstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"weir/internal/atomicfile"
)

// directory is a Store at an absolute path.
type directory string

func openDirectory(path string) (Store, error) {
	path, err := filepath.Abs(path)
	return directory(resolve(path)), err
}

// resolve follows the symbolic links in the part of a path that exists, so that a directory has the
// same URL before and after it is created.
func resolve(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

func (d directory) URL() string {
	return "file:///" + strings.TrimPrefix(filepath.ToSlash(string(d)), "/")
}

func (d directory) path(ctx context.Context, name string) (string, error) {
	return filepath.Join(string(d), name), errors.Join(ctx.Err(), checkName(name))
}

func (d directory) Get(ctx context.Context, name string, limit int64) ([]byte, error) {
	path, err := d.path(ctx, name)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return readAll(f, name, info.Size(), limit)
}

func (d directory) Put(ctx context.Context, name string, data []byte) error {
	return d.write(ctx, name, data, os.Rename)
}

func (d directory) Create(ctx context.Context, name string, data []byte) error {
	return d.write(ctx, name, data, os.Link)
}

// write syncs a temporary file, and lets publish give it its name.
func (d directory) write(
	ctx context.Context, name string, data []byte, publish func(from, to string) error,
) error {
	path, err := d.path(ctx, name)
	if err != nil {
		return err
	}
	if err := makeDirectory(filepath.Dir(path)); err != nil {
		return err
	}
	f, err := os.Create(path + "." + rand.Text() + ".tmp")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := publish(f.Name(), path); err != nil {
		return err
	}
	return atomicfile.SyncDir(filepath.Dir(path))
}

// makeDirectory is a durable os.MkdirAll.
func makeDirectory(path string) error {
	parent := filepath.Dir(path)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) || parent == path {
		return err
	}
	if err := makeDirectory(parent); err != nil {
		return err
	}
	if err := os.MkdirAll(path, 0o777); err != nil {
		return err
	}
	return atomicfile.SyncDir(parent)
}

func (d directory) List(ctx context.Context, dir string) (names []string, err error) {
	full, err := d.path(ctx, dir)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(full)
	for _, e := range entries {
		if !e.IsDir() {
			names = append(names, path.Join(dir, e.Name()))
		}
	}
	return names, ignoreMissing(err)
}

func (d directory) Delete(ctx context.Context, name string) error {
	path, err := d.path(ctx, name)
	if err != nil {
		return err
	}
	return ignoreMissing(os.Remove(path))
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
