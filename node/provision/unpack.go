package provision

import (
	"archive/tar"
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// Founded reports whether a directory is a home with a genesis file.
func Founded(home string) bool {
	_, err := os.Stat(filepath.Join(home, "config", "genesis.json"))
	return err == nil
}

// Unpack creates a home atomically from a tar archive, which may be compressed with gzip. It calls
// progress with the size of each file.
func Unpack(home string, archive io.Reader, progress func(bytes int64)) error {
	if list, _ := os.ReadDir(home); len(list) > 0 {
		return fmt.Errorf("%s is not empty: move its files away, or use another directory", home)
	}
	staging := home + ".unpacking"
	if err := os.RemoveAll(staging); err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	if err := extract(staging, archive, progress); err != nil {
		return fmt.Errorf("unpack the home: %w", err)
	}
	if !Founded(staging) {
		return errors.New("the archive has no config/genesis.json: after weir found or weir join, " +
			"create it with tar cf home.tar -C HOME config keys data")
	}
	_ = os.Remove(home) // it is empty or missing, or else Rename fails
	return os.Rename(staging, home)
}

// trailerBytes is the size of the two zero blocks that end a tar archive.
const trailerBytes = 1024

func extract(dir string, archive io.Reader, progress func(int64)) (err error) {
	buffered := bufio.NewReader(archive)
	in := &countingReader{Reader: buffered}
	if magic, _ := buffered.Peek(2); string(magic) == "\x1f\x8b" {
		if in.Reader, err = gzip.NewReader(buffered); err != nil {
			return err
		}
	}
	for entries := tar.NewReader(in); ; {
		before := in.bytes
		h, err := entries.Next()
		switch {
		case errors.Is(err, io.EOF) && in.bytes-before < trailerBytes:
			// archive/tar accepts an archive that is cut between two files.
			return errors.New("the archive is truncated")
		case errors.Is(err, io.EOF):
			_, err = io.Copy(io.Discard, in) // verifies the checksum of gzip
			return err
		case err != nil:
			return fmt.Errorf("not a complete tar archive: %w", err)
		}
		if err := extractEntry(dir, h, entries); err != nil {
			return fmt.Errorf("%q: %w", h.Name, err)
		}
		progress(h.Size)
	}
}

func extractEntry(dir string, h *tar.Header, content io.Reader) error {
	to := filepath.Join(dir, h.Name)
	switch {
	case !filepath.IsLocal(h.Name):
		return errors.New("the path leaves the home")
	case strings.HasPrefix(path.Base(h.Name), "._"): // metadata from the tar of macOS
		_, err := io.Copy(io.Discard, content)
		return err
	case h.Typeflag == tar.TypeDir:
		return os.MkdirAll(to, 0o700)
	case h.Typeflag != tar.TypeReg:
		return errors.New("not a regular file: run tar with --dereference --hard-dereference")
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600|h.FileInfo().Mode()&0o100)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Sync(), f.Close())
}

type countingReader struct {
	io.Reader
	bytes int64
}

// Read implements io.Reader.
func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.bytes += int64(n)
	return n, err
}
