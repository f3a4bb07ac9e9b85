package source

import (
	"context"
	"errors"
	"io"
	"os"

	"weir/edge/frame"
	"weir/edge/settings"
)

// FromReader returns the Open function of the stdin: source, which reads from in.
//
// A pipe or terminal cannot be replayed, so a power failure loses data that was read but not yet
// synced. The source ends with its input, and the gateway exits once all records are committed.
func FromReader(in io.Reader) Open {
	return func(
		_ context.Context, s *settings.Source, at settings.Address, _ Env,
	) (*Instance, error) {
		if err := at.Only(); err != nil {
			return nil, err
		}
		if at.Target != "" {
			return nil, errors.New("stdin: takes nothing after the colon; for a file write file:" +
				at.Target)
		}
		rule, err := frame.Parse(s.Frame)
		if err != nil {
			return nil, err
		}
		receive := func(ctx context.Context, to Receiver) error {
			// Cancelling ctx cannot interrupt a read from a terminal, so the goroutine is abandoned.
			ended := make(chan error, 1)
			go func() { ended <- receiveStream(ctx, in, to, streamConfig{Rule: rule, Block: true}) }()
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
		return &Instance{Receive: receive, Redelivers: true}, nil
	}
}
