package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/stream/sql/parse"
	"weir/stream/sql/split"
)

type splitFlags struct {
	split.Options
	count int
	to    string
	wait  time.Duration
	force bool
}

func splitCommand(sh *shell) *cobra.Command {
	var f splitFlags
	cmd := &cobra.Command{
		Use:   "split FILE",
		Short: "Divide an application's SQL between several networks and a parent",
		Long: "Writes part.sql, which every part runs on its own rows, and parent.sql, which combines\n" +
			"their results. Streams and tables with the column --by are partitioned; the others go to\n" +
			"the parent. If a view would not have the same rows as on one network, the command says\n" +
			"why and writes nothing. It does not connect to a network.",
		Example: "  weir split app.sql --by region --parts north,south\n" +
			"  weir split app.sql --by meter -n 10 --wait 20s --collect bills --to deploy",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.By == "" {
				return usagef("--by is required: the column whose value determines the part of a row")
			}
			if err := f.resolve(cmd); err != nil {
				return err
			}
			return runSplit(sh, args[0], &f)
		},
	}
	f.addPartFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Parent, "parent", "parent", "server name of the parent in the parts")
	flags.StringVar(&f.to, "to", ".", "directory for part.sql and parent.sql")
	flags.BoolVar(&f.force, "force", false, "overwrite files that have other contents")
	return cmd
}

// addPartFlags adds the flags that weir testnet tree has too.
func (f *splitFlags) addPartFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.By, "by", "", "column whose value determines the part of a row")
	flags.StringSliceVar(&f.Parts, "parts", nil, "server names of the parts, separated by commas")
	flags.IntVarP(&f.count, "count", "n", 2, "number of parts, named part1, part2 and so on")
	flags.StringSliceVar(&f.Collect, "collect", nil,
		"views that stay within parts, and whose rows the parent should have too")
	flags.DurationVar(&f.wait, "wait", 0,
		"close a window this long after its end, without slow parts (0: wait for all)")
}

// resolve validates the flags and completes the options.
func (f *splitFlags) resolve(cmd *cobra.Command) error {
	switch {
	case cmd.Flags().Changed("parts") && cmd.Flags().Changed("count"):
		return usagef("use either --parts or -n")
	case f.count < 1 || f.count > split.MaxParts:
		return usagef("-n must be between 1 and %d", split.MaxParts)
	case f.wait < 0 || f.wait%time.Second != 0:
		return usagef("--wait must be a whole number of seconds, such as 20s")
	}
	if !cmd.Flags().Changed("parts") {
		for i := range f.count {
			f.Parts = append(f.Parts, fmt.Sprint("part", i+1))
		}
	}
	f.By, f.Parent, f.WaitSeconds = foldName(f.By), foldName(f.Parent), int64(f.wait/time.Second)
	for i, name := range f.Parts {
		f.Parts[i] = foldName(name)
	}
	return nil
}

// foldName reads an argument as a SQL identifier if it is one, and otherwise literally.
func foldName(arg string) string {
	if tokens, err := parse.Tokens(arg); err == nil && len(tokens) == 1 {
		return tokens[0].Text
	}
	return strings.TrimSpace(arg)
}

func runSplit(sh *shell, file string, f *splitFlags) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	res, refusal := split.Split(string(text), f.Options)
	if res == nil {
		return fmt.Errorf("%s: %w", file, refusal)
	}
	report := struct {
		*split.Result
		Files []string `json:"files,omitempty"`
	}{Result: res}
	if refusal != nil {
		refusal = fmt.Errorf("%s cannot be split by %s; nothing was written", file, f.By)
	} else if report.Files, err = f.write(res); err != nil {
		return err
	}
	return errors.Join(refusal, sh.print(report, func() {
		w := tabwriter.NewWriter(sh.out, 0, 0, 2, ' ', 0)
		for _, o := range res.Objects {
			text := string(o.Placement)
			if o.Placement == split.Refused {
				text += fmt.Sprintf(" (line %d): %s", o.Line, o.Reason)
			} else if len(o.Notes) > 0 {
				text += ": " + strings.Join(o.Notes, "; ")
			}
			fmt.Fprintf(w, "%s\t%s\n", term.Printable(o.Name), term.Printable(text))
		}
		_ = w.Flush()
		if refusal != nil {
			return
		}
		fmt.Fprintf(sh.out, "wrote %s\n", strings.Join(report.Files, " and "))
		if len(res.PartExports) == 0 {
			fmt.Fprintln(sh.out, "the parent reads nothing from the parts; --collect VIEW gives it a view")
		}
	}))
}

// write writes both scripts, or neither if that would overwrite other contents.
func (f *splitFlags) write(res *split.Result) ([]string, error) {
	script := func(where string, linked bool, servers, statements []string) []byte {
		head := fmt.Sprintf("-- Written by weir split --by %q. Run it on %s.\n", f.By, where)
		if linked {
			head += "-- First run CREATE SERVER for " + term.Printable(strings.Join(servers, ", ")) + ".\n"
		}
		return []byte(head + "\n" + split.Script(statements))
	}
	paths := []string{filepath.Join(f.to, "part.sql"), filepath.Join(f.to, "parent.sql")}
	texts := [][]byte{
		script("every part", len(res.ParentExports) > 0, []string{f.Parent}, res.Part),
		script("the parent", len(res.PartExports) > 0, f.Parts, res.Parent),
	}
	for i, path := range paths {
		old, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if err == nil && !f.force && !bytes.Equal(old, texts[i]) {
			return nil, fmt.Errorf("%s exists: use --force to overwrite it, or --to another directory", path)
		}
	}
	if err := os.MkdirAll(f.to, 0o755); err != nil {
		return nil, err
	}
	return paths, errors.Join(os.WriteFile(paths[0], texts[0], 0o644),
		os.WriteFile(paths[1], texts[1], 0o644))
}
