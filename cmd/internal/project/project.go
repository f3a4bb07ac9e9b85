package project

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Names with a special meaning at the top of an application's folder.
const (
	TestsFolder = "tests"
	RenamesFile = "renames.sql"
)

// File is a file of SQL. Path is relative to the application's folder, with slashes. Text is UTF-8
// without a byte-order mark, and its lines end in "\n".
type File struct{ Path, Text string }

// Read returns all *.sql files below dir in path order, except tests and hidden files and folders.
func Read(dir string) ([]File, error) { return read(dir, ".") }

// ReadTests is like Read, but returns the files below the folder of tests.
func ReadTests(dir string) ([]File, error) { return read(dir, TestsFolder) }

func read(dir, folder string) ([]File, error) {
	files, err := walk(dir, folder)
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return files, err
}

func walk(dir, folder string) (files []File, _ error) {
	entries, err := os.ReadDir(filepath.Join(dir, folder))
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		name := path.Join(folder, e.Name())
		if strings.HasPrefix(e.Name(), ".") || name == TestsFolder {
			continue
		}
		isFolder := e.IsDir()
		if e.Type()&fs.ModeSymlink != 0 {
			// Skipping a linked folder would make its definitions look dropped. A cycle ends with
			// the system's error for too many links.
			info, err := os.Stat(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			isFolder = info.IsDir()
		}
		switch {
		case isFolder:
			below, err := walk(dir, name)
			if err != nil {
				return nil, err
			}
			files = append(files, below...)
		case strings.EqualFold(path.Ext(name), ".sql"):
			text, err := readText(filepath.Join(dir, name))
			if err != nil {
				return nil, err
			}
			files = append(files, File{name, text})
		}
	}
	return files, nil
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// readText decodes UTF-8, or UTF-16 with a byte-order mark. It normalises line ends also inside of
// literals, so that a definition does not depend on the system on which git has checked it out.
func readText(name string) (string, error) {
	raw, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	if raw, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), raw); err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	text := lineEnds.Replace(string(raw))
	for i, line := range strings.Split(text, "\n") {
		if !utf8.ValidString(line) || strings.ContainsRune(line, 0) {
			return "", fmt.Errorf("%s:%d: the text is not UTF-8, or UTF-16 with a byte-order mark; "+
				"save the file as UTF-8", name, i+1)
		}
	}
	return text, nil
}
