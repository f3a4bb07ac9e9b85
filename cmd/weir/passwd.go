package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	xterm "golang.org/x/term"

	"weir/internal/term"
	"weir/node/authn"
)

func passwdCommand(sh *shell) *cobra.Command {
	var drop bool
	cmd := &cobra.Command{
		Use:   "passwd ROLE",
		Short: "Set the password of a role for PostgreSQL clients",
		Long: "Prompts for a password, or reads the first line of standard input, and stores its\n" +
			"SCRAM-SHA-256 verifier in config/passwords in the home. It takes effect immediately, and\n" +
			"only on this node.",
		Example: "  weir passwd alice\n  weir passwd alice < password.txt\n  weir passwd alice --drop",
		Args:    cobra.ExactArgs(1),
		RunE: inHome(sh.accessHome, func(home string, args []string) error {
			done := "changed"
			if drop {
				had, err := authn.DropPassword(home, args[0])
				if err != nil {
					return err
				}
				if done = "dropped"; !had {
					return fmt.Errorf("role %q has no password here", args[0])
				}
			} else {
				secret, err := readPassword(sh)
				if err == nil {
					err = authn.SetPassword(home, args[0], secret)
				}
				if err != nil {
					return err
				}
			}
			return sh.print(map[string]string{"role": args[0], "password": done}, func() {
				fmt.Fprintf(sh.out, "password of %s %s\n", term.Printable(args[0]), done)
			})
		}),
	}
	cmd.Flags().BoolVar(&drop, "drop", false, "remove the password")
	return cmd
}

// readPassword prompts twice on a terminal, and otherwise reads one line of standard input.
func readPassword(sh *shell) (string, error) {
	f, ok := sh.in.(*os.File)
	if !ok || !xterm.IsTerminal(int(f.Fd())) {
		line, err := bufio.NewReader(sh.in).ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return "", fmt.Errorf("read the password: %w", err)
		}
		return strings.TrimRight(line, "\r\n"), nil
	}
	var typed [2]string
	for i, ask := range []string{"New password: ", "Again: "} {
		fmt.Fprint(sh.err, ask)
		b, err := xterm.ReadPassword(int(f.Fd()))
		fmt.Fprintln(sh.err)
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		typed[i] = string(b)
	}
	if typed[0] != typed[1] {
		return "", errors.New("the two passwords differ; nothing was changed")
	}
	return typed[0], nil
}
