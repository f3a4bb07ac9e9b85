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

// turned are the endings that programs give to old files: .1, -20260131, .2026-01-31.gz, .old
var turned = regexp.MustCompile(`^[-._]([0-9][-._0-9T]*|old)(\.(gz|zst|bz2))?$`)

// File is a log, or a file that was one.
type File struct {
	Name string
	Info fs.FileInfo // nil if it is not there
}

func (f File) size() int64 {
	if f.Info == nil {
		return 0
	}
	return f.Info.Size()
}

// Turns returns the files that a log had before, the oldest first, and the log itself behind them.
func Turns(path string) []File {
	dir, name := filepath.Split(path)
	ext := filepath.Ext(name)
	entries, err := os.ReadDir(filepath.Clean(dir))
	if err != nil {
		entries = nil // whoever opens the log says why
	}
	var list []File
	for _, e := range entries {
		rest, ok := strings.CutPrefix(e.Name(), name)
		if !ok { // app-20260131.log
			rest, ok = strings.CutPrefix(e.Name(), strings.TrimSuffix(name, ext))
			rest = strings.Replace(rest, ext, "", 1)
		}
		if !ok || !turned.MatchString(rest) {
			continue
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() { // else it has gone
			list = append(list, File{dir + e.Name(), info})
		}
	}
	slices.SortFunc(list, func(a, b File) int {
		return cmp.Or(a.Info.ModTime().Compare(b.Info.ModTime()),
			cmp.Compare(number(b.Name, path), number(a.Name, path)), cmp.Compare(a.Name, b.Name))
	})
	log := File{Name: path}
	if info, err := os.Stat(path); err == nil {
		log.Info = info
	}
	return append(list, log)
}

// number is the 3 of app.log.3, of which higher ones are older.
func number(name, path string) int {
	text, _, _ := strings.Cut(strings.TrimPrefix(name, path+"."), ".")
	if n, err := strconv.Atoi(text); err == nil && len(text) < 5 {
		return n
	}
	return 0
}

// After returns those of Turns that follow an open file. There are none if it is the log itself.
func After(path string, open *os.File) ([]File, error) {
	mine, err := open.Stat()
	if err != nil {
		return nil, err
	}
	all := Turns(path)
	log := all[len(all)-1]
	for i, f := range all {
		if f.Info != nil && os.SameFile(f.Info, mine) {
			return slices.DeleteFunc(all[i+1:], func(f File) bool { return Copied(f, log) }), nil
		}
	}
	// It is gone, or compressed with the time that it had.
	return slices.DeleteFunc(all, func(f File) bool {
		return f.Name != path && !f.Info.ModTime().After(mine.ModTime())
	}), nil
}

// Copied reports whether a file is a copy of the log, which is emptied when it is done: what it has
// is read from the log until then.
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

// Folder is where files of a pattern come and go.
func Folder(pattern string) string {
	for strings.ContainsAny(pattern, "*?[") {
		pattern = filepath.Dir(pattern)
		if !strings.ContainsAny(pattern, "*?[") {
			return pattern
		}
	}
	return filepath.Dir(pattern)
}

// Expand returns the files that a pattern such as data/2026-*.csv names, sorted, and a name that is
// none, or that a file has, as it is.
func Expand(pattern string) ([]string, error) {
	if _, err := os.Lstat(pattern); err == nil || !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}, nil
	}
	return filepath.Glob(pattern)
}
