package node

import (
	"context"
	"errors"
	"testing"
	"time"

	"weir/node/session"
	"weir/node/submit"
)

// laggingNode is behind its network, and catches up unless it has an error.
type laggingNode struct {
	submit.Chain
	lag  time.Duration
	err  error
	sent bool
}

func (n *laggingNode) Lag(context.Context, time.Duration) time.Duration { return n.lag }
func (n *laggingNode) Sync(context.Context) error                       { return n.err }

func (n *laggingNode) SubmitTx(context.Context, []byte) (uint32, string, error) {
	n.sent = true
	return 0, "", nil
}

func TestLaggingNodeEncryptsNothing(t *testing.T) {
	cutOff := errors.New("no validator answers")
	for n, want := range map[*laggingNode]bool{
		{lag: MaxLag, err: cutOff}:             true,
		{lag: MaxLag + 1, err: cutOff}:         false,
		{lag: session.UnknownLag, err: cutOff}: false,
		{lag: session.UnknownLag}:              true,
	} {
		code, _, err := freshChain{n, &session.Sessions{Freshness: n}}.SubmitTx(t.Context(), nil)
		if err != nil || n.sent != want || (code == 0) != want {
			t.Errorf("%+v: code %d, %v", n, code, err)
		}
	}
}
