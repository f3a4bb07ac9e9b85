package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"weir/client/api"
)

// The exit statuses.
const (
	Done   = 0
	Failed = 1
	Misuse = 2 // invalid command line
)

// The values of --output.
const (
	Text = "text"
	JSON = "json"
)

type usageError struct{ error }

// Usage marks a non-nil err as a usage error, which is printed with the usage line.
func Usage(err error) error {
	if err == nil {
		return nil
	}
	return usageError{err}
}

// NeedSubcommand is the RunE function of a command that only groups subcommands.
func NeedSubcommand(cmd *cobra.Command, _ []string) error {
	return Usagef("%s requires a command", cmd.CommandPath())
}

// Usagef formats a usage error.
func Usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

type silent struct{ error }

func (s silent) Unwrap() error { return s.error }

// Silent marks an error that the command has already reported, so that Run does not print it.
func Silent(err error) error { return silent{err} }

// Context returns a context that is cancelled by the first SIGINT or SIGTERM. A second signal
// terminates the process.
func Context() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx
}

// Shell runs a command tree and prints its results and errors.
type Shell struct {
	Out, Err io.Writer
	Output   string // Text or JSON
	began    bool   // the command line was parsed and the command has started
}

// Begin validates --output. It must be called before each command runs.
func (s *Shell) Begin() error {
	if s.Output != Text && s.Output != JSON {
		return Usagef("--output must be %s or %s, not %q", Text, JSON, s.Output)
	}
	s.began = true
	return nil
}

// Run executes a command line and returns its exit status.
func (s *Shell) Run(ctx context.Context, root *cobra.Command, args []string) int {
	root.SilenceErrors, root.SilenceUsage = true, true
	useHeadings(root)
	root.SetArgs(args)
	root.SetOut(s.Out)
	root.SetErr(s.Err)
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return Done
	}
	if errors.As(err, &usageError{}) || !s.began {
		fmt.Fprintf(s.Err, "weir: %v%s\n\nUsage: %s\nSee %s --help\n", err, suggestion(cmd, err),
			cmd.UseLine(), cmd.CommandPath())
		return Misuse
	}
	if !errors.As(err, &silent{}) {
		s.printError(err)
	}
	var other interface{ ExitCode() int } // for example, of a subprocess
	if errors.As(err, &other) && other.ExitCode() > 0 {
		return other.ExitCode()
	}
	return Failed
}

// suggestion returns a "did you mean" hint for an unknown command, or "".
func suggestion(cmd *cobra.Command, err error) string {
	var word string
	if _, e := fmt.Sscanf(err.Error(), "unknown command %q", &word); e != nil {
		return ""
	}
	cmd.SuggestionsMinimumDistance = 2
	var names []string
	for _, s := range cmd.SuggestionsFor(word) {
		names = append(names, strconv.Quote(cmd.CommandPath()+" "+s))
	}
	if len(names) == 0 {
		return ""
	}
	return "; did you mean " + strings.Join(names, " or ") + "?"
}

// Print writes v as JSON with --output json, and otherwise calls text.
func (s *Shell) Print(v any, text func()) error {
	if s.Output != JSON {
		text()
		return nil
	}
	enc := json.NewEncoder(s.Out)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// printError prints the error of a failed command.
func (s *Shell) printError(err error) {
	if s.Output != JSON {
		fmt.Fprintf(s.Err, "weir: %v\n", err)
		return
	}
	e := &api.Error{SQLState: "58000", Message: err.Error()}
	errors.As(err, &e)
	_ = json.NewEncoder(s.Err).Encode(e) // there is nowhere else to report an error
}

// Logf prints a line on standard error.
func (s *Shell) Logf(format string, args ...any) { fmt.Fprintf(s.Err, format+"\n", args...) }

// Count formats a number with a noun, as in "1 row" or "2 rows".
func Count[N int | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// IsQuery distinguishes a query from the name of a relation.
func IsQuery(what string) bool {
	words := strings.Fields(what)
	if len(words) < 2 {
		return false
	}
	switch strings.ToUpper(strings.TrimLeft(words[0], "(")) {
	case "SELECT", "WITH", "TABLE", "VALUES":
		return true
	}
	return false
}

// Group makes cmd a command that only has subcommands, and returns it.
func Group(cmd *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	cmd.Args, cmd.RunE = cobra.NoArgs, NeedSubcommand
	cmd.AddCommand(subcommands...)
	return cmd
}
