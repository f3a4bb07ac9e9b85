package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/stream/sql/split"
	"weir/testnet/tree"
)

type treeFlags struct {
	splitFlags
	validators, basePort int
}

func testnetTreeCommand(sh *shell, dir *testnetFlags) *cobra.Command {
	var f treeFlags
	cmd := &cobra.Command{
		Use:   "tree [FILE]",
		Short: "Create a parent network with -n parts, or start the existing ones",
		Long: "Starts a parent and its parts, each in a subdirectory, and makes them servers of each\n" +
			"other. With an SQL file, it divides that as weir split does and runs the result.\n" +
			"weir testnet down stops all of them. The other commands take one subdirectory as --dir.",
		Example: "  weir testnet tree -n 10\n  weir testnet tree app.sql --by region --parts north,south",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := dir.directory(sh)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), 5*upWait)
			defer cancel()
			t := tree.Open(path)
			if t == nil {
				t, err = f.create(ctx, cmd, path, args)
			} else if len(args) > 0 || cmd.Flags().Changed("count") || f.Parts != nil {
				err = fmt.Errorf("%s already has a tree: weir testnet down --remove deletes it", path)
			} else {
				err = t.Start(ctx, false)
			}
			if err != nil {
				return err
			}
			return sh.print(t, func() { printTree(sh.out, t) })
		},
	}
	f.addPartFlags(cmd)
	cmd.Flags().IntVar(&f.validators, "validators", 1, "validators of each network")
	cmd.Flags().IntVar(&f.basePort, "base-port", 0,
		"first port of the parent (default: the standard ports, or others if those are in use)")
	return cmd
}

func (f *treeFlags) create(ctx context.Context, cmd *cobra.Command, dir string, files []string) (
	*tree.Tree, error,
) {
	if (len(files) == 0) != (f.By == "") {
		return nil, usagef("give both an SQL file and --by, or neither")
	}
	f.Parent = tree.ParentName
	if err := f.resolve(cmd); err != nil {
		return nil, err
	}
	app := new(split.Result)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			app, err = split.Split(string(text), f.Options)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	t, err := tree.Create(tree.Options{
		Dir: dir, Parts: f.Parts, PartNodes: f.validators, ParentNodes: f.validators,
		BasePort: f.basePort,
	})
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "starting and linking %d networks\n", len(t.Networks()))
	if err = t.Start(ctx, false); err == nil {
		err = t.Link(ctx, split.Script(app.Part), split.Script(app.Parent))
	}
	if err != nil {
		return nil, errors.Join(err, t.Down(), t.Remove())
	}
	return t, nil
}

func printTree(out io.Writer, t *tree.Tree) {
	fmt.Fprintf(out, "a parent and %s run in %s\n", cli.Count(len(t.Parts), "part"), t.Dir)
	for _, n := range t.Networks() {
		fmt.Fprintf(out, "  %-8s psql -h 127.0.0.1 -p %d -U weir weir    %s\n", n.ChainID,
			n.Nodes[0].Ports.PG, n.Nodes[0].HTTP())
	}
	fmt.Fprintf(out, "  weir link status --home %s --node %s\n",
		filepath.Join(t.Dir, tree.ParentName), t.Parent.Nodes[0].HTTP())
}
