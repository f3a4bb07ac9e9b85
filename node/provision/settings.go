package provision

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/pelletier/go-toml/v2"

	"weir/internal/atomicfile"
)

type table = map[string]any

// undoLog holds the values that an overlay has replaced.
type undoLog struct {
	Replaced []replaced `toml:"replaced"`
}

type replaced struct {
	Path []string `toml:"path"`
	Was  []any    `toml:"was"` // the value, or empty if the key was absent
}

// Overlay merges TOML settings into a file, after undoing the previous overlay. A setting that is
// no longer given thus returns to its former value, while other edits of the file remain. Comments
// are lost. If validate rejects the new file, the old one is restored.
func Overlay(file string, settings []byte, validate func() error) error {
	tree, changes := table{}, table{}
	if err := toml.Unmarshal(bytes.TrimPrefix(settings, []byte("\ufeff")), &changes); err != nil {
		return fmt.Errorf("the settings are not TOML: %w", err)
	}
	old, err := readTOML(file, &tree)
	if err != nil {
		return err
	}
	var previous, next undoLog
	oldLog, err := readTOML(file+".undo", &previous)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, r := range previous.Replaced {
		r.undo(tree)
	}
	base, baseErr := toml.Marshal(tree)
	next.merge(tree, changes, nil)
	merged, mergedErr := toml.Marshal(tree)
	log, err := toml.Marshal(next)
	if err = errors.Join(baseErr, mergedErr, err); err != nil {
		return err
	}
	if err := replace(file, base, log, merged); err != nil {
		return err
	}
	if err := validate(); err != nil {
		return errors.Join(err, replace(file, base, oldLog, old))
	}
	return nil
}

// replace writes a file and its undo log. Either log is valid for base, so a crash between the
// writes loses no original value.
func replace(file string, base, log, text []byte) error {
	if err := atomicfile.Write(file, base); err != nil {
		return err
	}
	if err := atomicfile.Write(file+".undo", log); err != nil {
		return err
	}
	return atomicfile.Write(file, text)
}

func readTOML(file string, to any) ([]byte, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if err := toml.Unmarshal(text, to); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return text, nil
}

func (u *undoLog) merge(tree, changes table, parent []string) {
	for key, value := range changes {
		r := replaced{Path: append(slices.Clone(parent), key)}
		section, exists := tree[key].(table)
		if inner, ok := value.(table); ok && exists {
			u.merge(section, inner, r.Path)
			continue
		}
		if was, ok := tree[key]; ok {
			r.Was = []any{was}
		}
		u.Replaced = append(u.Replaced, r)
		tree[key] = value
	}
}

func (r replaced) undo(tree table) {
	for i, key := range r.Path {
		switch {
		case tree == nil: // the section has been deleted since
		case i < len(r.Path)-1:
			tree, _ = tree[key].(table)
		case len(r.Was) == 0:
			delete(tree, key)
		default:
			tree[key] = r.Was[0]
		}
	}
}
