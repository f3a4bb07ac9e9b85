package fileio

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// rotatedSuffix matches the suffixes of rotated files: .1, -20260131, .2026-01-31.gz, .old
var rotatedSuffix = regexp.MustCompile(`^[-._]([0-9][-._0-9T]*|old)(\.(gz|zst|bz2))?$`)

// File is a current or rotated log file.
type File struct {
	Name string
	Info fs.FileInfo // nil if the file does not exist
}

func (f File) size() int64 {
	if f.Info == nil {
		return 0
	}
	return f.Info.Size()
}

// Rotations returns the rotated files of a log, oldest first, followed by the log itself.
func Rotations(path string) []File {
	dir, name := filepath.Split(path)
	ext := filepath.Ext(name)
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil {
		entries = nil // the error is reported when the log is opened
	}
	var list []File
	for _, e := range entries {
		rest, ok := strings.CutPrefix(e.Name(), name)
		if !ok { // app-20260131.log
			rest, ok = strings.CutPrefix(e.Name(), strings.TrimSuffix(name, ext))
			rest = strings.Replace(rest, ext, "", 1)
		}
		if !ok || !rotatedSuffix.MatchString(rest) {
			continue
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() { // else it was removed
			list = append(list, File{dir + e.Name(), info})
		}
	}
	slices.SortFunc(list, func(a, b File) int {
		return cmp.Or(a.Info.ModTime().Compare(b.Info.ModTime()),
			cmp.Compare(rotationNumber(b.Name, path), rotationNumber(a.Name, path)),
			cmp.Compare(a.Name, b.Name))
	})
	log := File{Name: path}
	if info, err := os.Stat(path); err == nil {
		log.Info = info
	}
	return append(list, log)
}

// rotationNumber returns the 3 of app.log.3. Higher numbers are older.
func rotationNumber(name, path string) int {
	text, _, _ := strings.Cut(strings.TrimPrefix(name, path+"."), ".")
	if n, err := strconv.Atoi(text); err == nil && len(text) < 5 {
		return n
	}
	return 0
}

// After returns the files of Rotations that are newer than an open file. It returns none if that
// file is the current log.
func After(path string, open *os.File) ([]File, error) {
	mine, err := open.Stat()
	if err != nil {
		return nil, err
	}
	all := Rotations(path)
	log := all[len(all)-1]
	for i, f := range all {
		if f.Info != nil && os.SameFile(f.Info, mine) {
			return slices.DeleteFunc(all[i+1:], func(f File) bool { return Copied(f, log) }), nil
		}
	}
	// The open file has been removed, or compressed with its modification time preserved.
	return slices.DeleteFunc(all, func(f File) bool {
		return f.Name != path && !f.Info.ModTime().After(mine.ModTime())
	}), nil
}

// Copied reports whether f is a copytruncate copy of a log that has not been truncated yet. Until
// then, its contents are read from the log itself.
func Copied(f, log File) bool {
	if f.Name == log.Name || f.size() == 0 || f.size() > log.size() {
		return false
	}
	var heads [2][]byte
	for i, name := range []string{f.Name, log.Name} {
		in, err := os.Open(name)
		if err != nil {
			return false
		}
		heads[i], err = io.ReadAll(io.LimitReader(in, min(headSize, f.size())))
		if errors.Join(err, in.Close()) != nil {
			return false
		}
	}
	return bytes.Equal(heads[0], heads[1])
}

// Expand returns the sorted names of the files that match a glob pattern such as data/2026-*.csv.
// It returns the argument unchanged if that has no wildcards or is the name of an existing file.
func Expand(pattern string) ([]string, error) {
	if _, err := os.Lstat(pattern); err == nil || !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}, nil
	}
	return filepath.Glob(pattern)
}
