package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"weir/node/home"
	"weir/node/homecopy"
)

// runningNodeHelp ends the description of a command that reads a home.
const runningNodeHelp = "While the node runs, the command reads a temporary copy of its home."

// beside calls f with a home that f only reads. If the node of the home runs, that is a frozen copy
// of it, which goes when f returns.
func beside(
	ctx context.Context, errOut io.Writer, dir string, f func(dir string) error,
) (err error) {
	c, err := homecopy.Take(ctx, dir)
	if errors.Is(err, homecopy.ErrNobody) {
		if err = f(dir); errors.Is(err, home.ErrRunning) {
			return fmt.Errorf("%w. No node answers at %s: if the node is starting, or another "+
				"command uses the home, try again later", err,
				homecopy.Socket(dir))
		}
		return err
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	fmt.Fprintf(errOut, "The node is running, so this reads a copy of its home as of block %d. "+
		"Writes waited %v for the copy.\n", c.Height, c.Held.Round(time.Millisecond))
	return f(c.Home)
}
