package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/keys"
	"weir/cmd/internal/cli"
	"weir/cmd/weir/edge"
)

// The exit statuses.
const (
	exitDone   = cli.Done
	exitFailed = cli.Failed
	exitUsage  = cli.Misuse
)

// defaultNode is where a node on this machine answers.
const defaultNode = "http://127.0.0.1:9348"

// usagef makes an error of the command line itself.
func usagef(format string, args ...any) error { return cli.Usagef(format, args...) }

// shell is what every command has at hand.
type shell struct {
	cli.Shell
	in       io.Reader
	out, err io.Writer
	home     string
	trust    string // --tls-ca
	tokens   tokens // --token
	parts    assembly
	keys     *keys.Cache

	chosenDatabase string // --database or its variable
	database       string // the private database of the command, however it was named
	genesis        string // --trust, if it names a file

	databasePattern string // see takePattern

	readsAsOwner bool // see findRole
	allowStale   bool // see staleFlag
	shortLineage bool // see shownInputs
}

// run executes one command line and returns its exit status.
func run(
	ctx context.Context, args []string, in io.Reader, out, errOut io.Writer, parts assembly,
) int {
	sh := &shell{in: in, out: out, err: errOut, parts: parts, keys: new(keys.Cache)}
	sh.Out, sh.Err = out, errOut
	root := sh.root()
	root.SetIn(in)
	return sh.Run(ctx, root, args)
}

// root builds the tree of commands.
func (sh *shell) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "weir",
		Short: "streaming SQL whose answers carry their own proof",
		Long: "Weir maintains SQL views over signed events on several validators at once.\n" +
			"Every answer can be proven, and anyone can verify the proof offline.",
		Example: "  weir demo\n  weir dev\n  weir verify answer.weir --trust genesis.json",
		Version: buildVersion().String(),
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cmd.Help()
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if err := sh.Begin(); err != nil {
				return err
			}
			if sh.allowStale {
				cmd.SetContext(api.AllowStale(cmd.Context()))
			}
			if err := sh.findRole(cmd); err != nil {
				return err
			}
			if err := sh.findNode(cmd); err != nil {
				return err
			}
			if err := sh.findDatabase(cmd); err != nil {
				return err
			}
			return sh.tokens.check(cmd)
		},
	}
	root.CompletionOptions.DisableDefaultCmd = true
	root.SetVersionTemplate("{{.Version}}\n")
	root.Flags().Bool("version", false, "print the version of this program")
	flags := root.PersistentFlags()
	flags.StringVar(&sh.Output, "output", cli.Text, "output format: text or json")
	flags.StringVar(&sh.home, "home", defaultHome(), "directory of configuration, keys and data")
	addTasks(root, tasks(sh))
	root.AddCommand(sidecarCommand(sh))
	sh.auditCommands(root, false)
	hideDatabaseFlags(root)
	return root
}

// tasks returns the commands, grouped as weir --help shows them.
func tasks(sh *shell) []task {
	type commands = []*cobra.Command
	return []task{
		{"Try Weir", commands{
			demoCommand(sh), devCommand(sh), testnetCommand(sh), benchCommand(sh),
		}},
		{"Query and define", commands{
			sqlCommand(sh), subscribeCommand(sh), fnCommand(sh), modelCommand(sh), testCommand(sh),
		}},
		{"Change safely", commands{
			pullCommand(sh), planCommand(sh), previewCommand(sh), applyCommand(sh), upgradeCommand(sh),
		}},
		{"Move data", commands{loadCommand(sh), exportCommand(sh), edgeCommand(sh)}},
		{"Prove and verify", commands{
			proveCommand(sh), statementCommand(sh), whyCommand(sh), verifyCommand(sh),
			lightCommand(sh),
			witnessCommand(sh), reportCommand(sh),
		}},
		{"Run a node", commands{
			initCommand(sh), provisionCommand(sh), startCommand(sh), statusCommand(sh),
			doctorCommand(sh),
		}},
		{"Manage access", commands{
			keysCommand(sh), passwdCommand(sh), tokenCommand(sh), clientsCommand(sh), tlsCommand(sh),
		}},
		{"Govern a network", commands{
			orgCommand(sh), foundCommand(sh), joinCommand(sh), membersCommand(sh),
			validatorCommand(sh), stakeCommand(sh), voteCommand(sh),
		}},
		{"Connect networks", commands{linkCommand(sh), splitCommand(sh)}},
		{"Manage stored data", commands{
			backupCommand(sh), restoreCommand(sh), pruneCommand(sh), rollbackCommand(sh),
		}},
		{"Inspect stored data", commands{
			auditCommand(sh), fsckCommand(sh), blockCommand(sh), diffStateCommand(sh),
		}},
		{"Other", commands{versionCommand(sh), completionCommand(sh)}},
	}
}

// edgeCommand returns weir edge, with all sources and sinks.
func edgeCommand(sh *shell) *cobra.Command {
	return edge.Shell{
		In: sh.in, Out: sh.out, Err: sh.err, Print: sh.print, JSON: sh.json,
		HomeDir: sh.homeDir, NodeFlag: sh.nodeFlag, Connect: sh.connect, LoadKey: sh.loadKey,
		ExtraSources: extraSources, Sinks: sinks,
	}.Command()
}

// defaultHome is ~/.weir, shown as such in help so that help is the same for everyone.
func defaultHome() string { return "~/.weir" }

// homeDir resolves --home.
func (sh *shell) homeDir() (string, error) {
	if sh.home != defaultHome() {
		return filepath.Abs(sh.home)
	}
	user, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("find the home directory: %w", err)
	}
	return filepath.Join(user, ".weir"), nil
}

// json reports whether to print JSON.
func (sh *shell) json() bool { return sh.Output == cli.JSON }

// print writes v as JSON, or runs text.
func (sh *shell) print(v any, text func()) error { return sh.Print(v, text) }

// keyFlags adds --key and --role.
func keyFlags(cmd *cobra.Command, key, role *string) {
	cmd.Flags().StringVar(key, "key", "weir", "key to sign with: its name in the home, or its file")
	cmd.Flags().StringVar(role, "role", "weir", "role to sign as")
}
