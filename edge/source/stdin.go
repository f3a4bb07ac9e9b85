package source

import (
	"context"
	"errors"
	"io"
	"os"

	"weir/edge/frame"
	"weir/edge/settings"
)

// FORMER PACKAGE stdin is the source stdin: what a program writes into a pipe, or somebody types.
//
// Nobody can be asked to say it again: what was read and not yet on disk is lost with the power.
// The gateway ends when its input has ended and all of it is in the network.

// From makes a source of an input.
func From(in io.Reader) Open {
	return func(
		_ context.Context, s *settings.Source, at settings.Address, _ Env,
	) (*Opened, error) {
		if err := at.Only(); err != nil {
			return nil, err
		}
		if at.Target != "" {
			return nil, errors.New("stdin: has nothing behind the colon; for a file write file:" +
				at.Target)
		}
		rule, err := frame.Parse(s.Frame)
		if err != nil {
			return nil, err
		}
		receive := func(ctx context.Context, to Receiver) error {
			// A read from a terminal does not end with ctx, so it is left behind.
			ended := make(chan error, 1)
			go func() { ended <- pass(ctx, in, to, streamConfig{Rule: rule, Hold: true}) }()
			select {
			case err := <-ended:
				if errors.Is(err, os.ErrClosed) {
					err = nil
				}
				return err
			case <-ctx.Done():
				return nil
			}
		}
		return &Opened{Receive: receive, Repeats: true}, nil
	}
}
