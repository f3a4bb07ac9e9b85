package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/project"
	"weir/internal/term"
)

func pullCommand(sh *shell) *cobra.Command {
	var nodes, schemas []string
	var overwrite bool
	cmd := &cobra.Command{
		Use:   "pull DIR",
		Short: "Write the definitions of a network as a folder of SQL",
		Long: "Writes a file for each stream, table, view, type and function, with its indexes,\n" +
			"policies and privileges, in a folder for each schema. weir plan finds no difference\n" +
			"between the result and the network.",
		Example: "  weir pull app\n  weir pull app --schema operator,clearing --overwrite",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := sh.connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			defer c.Close()
			defs, err := c.Definitions(cmd.Context(), schemas...)
			if err != nil {
				return err
			}
			files := definitionFiles(defs.Objects)
			if err := writeDefinitions(args[0], files, overwrite); err != nil {
				return err
			}
			for _, name := range defs.Omitted {
				sh.Logf("warning: %s is not in the folder, and weir apply leaves it alone",
					term.Printable(name))
			}
			out := pulled{defs.Height, slices.Sorted(maps.Keys(files))}
			return sh.print(out, func() {
				fmt.Fprintf(sh.out, "%s: %s, as of height %d\n", args[0], cli.Count(len(files), "file"),
					defs.Height)
			})
		},
	}
	sh.nodeFlag(cmd, &nodes)
	cmd.Flags().StringSliceVar(&schemas, "schema", nil, "only these schemas (default: all)")
	cmd.Flags().BoolVar(&overwrite, "overwrite", false,
		"delete the folder's definitions first; its tests and renames stay")
	return cmd
}

// pulled is the output of weir pull.
type pulled struct {
	Height int64    `json:"height"`
	Files  []string `json:"files"`
}

// definitionFiles returns texts by their paths. Objects share a file if their names would collide
// on some file system, as overloads do.
func definitionFiles(objects []api.Definition) map[string]string {
	safe := func(name string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsLetter(r) || unicode.IsDigit(r) {
				return unicode.ToLower(r)
			}
			return '_'
		}, name)
	}
	files := map[string]string{}
	for _, o := range objects {
		folder, name := safe(o.Schema), safe(o.Name)
		if folder == project.TestsFolder {
			folder += "_"
		}
		if o.Kind == "schema" || o.Kind == "role" {
			name = "_schema"
		}
		path := folder + "/" + name + ".sql"
		if files[path] != "" {
			files[path] += "\n"
		}
		files[path] += o.SQL
	}
	return files
}

func writeDefinitions(dir string, files map[string]string, overwrite bool) error {
	old, err := project.Read(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, f := range old {
		if f.Path == project.RenamesFile {
			continue
		}
		if !overwrite {
			return usagef("%s has definitions already, such as %s: commit them, and add --overwrite "+
				"to replace them all", dir, term.Printable(f.Path))
		}
		if err := os.Remove(filepath.Join(dir, f.Path)); err != nil {
			return err
		}
	}
	for path, text := range files {
		path = filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
