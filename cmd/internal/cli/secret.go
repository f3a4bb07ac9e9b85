package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"

	"golang.org/x/term"
)

// AskSecret reads a line from the controlling terminal without echo. It does not use standard
// input, which may carry rows.
func AskSecret(question string) (string, error) {
	path := "/dev/tty"
	if runtime.GOOS == "windows" {
		path = "CONIN$"
	}
	tty, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", fmt.Errorf("open the terminal: %w", err)
	}
	defer tty.Close()
	var out io.Writer = tty
	if runtime.GOOS == "windows" {
		out = os.Stderr
	}
	// In raw mode Ctrl-C ends the read, so the echo is always restored.
	before, err := term.MakeRaw(int(tty.Fd()))
	if err != nil {
		return "", fmt.Errorf("open the terminal: %w", err)
	}
	secret, err := term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{tty, out}, "").ReadPassword(question)
	if err != nil {
		fmt.Fprint(out, "\r\n")
	}
	return secret, errors.Join(err, term.Restore(int(tty.Fd()), before))
}
