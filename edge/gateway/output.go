package gateway

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"weir/client/changes"
	"weir/edge/settings"
	"weir/edge/sink"
)

// SinkStatus reports the progress of a sink.
type SinkStatus struct {
	Name    string `json:"name"`
	From    string `json:"from"`
	Height  int64  `json:"height"`  // height of the target's position
	Changes int64  `json:"changes"` // changes delivered since the gateway started
	State   string `json:"state,omitempty"`
}

// output is a configured sink. It delivers the changefeed of a relation to a target.
type output struct {
	g        *Gateway
	settings *settings.Sink
	open     sink.Open
	address  settings.Address

	mu sync.Mutex
	at SinkStatus
}

func (g *Gateway) newOutput(s *settings.Sink) (*output, error) {
	open, at, err := lookupKind(g.Sinks, g.FullBinary, s.To)
	return &output{
		g: g, settings: s, open: open, address: at, at: SinkStatus{Name: s.Name, From: s.From},
	}, err
}

func (o *output) status() SinkStatus {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.at
}

func (o *output) log(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	o.mu.Lock()
	o.at.State = text
	o.mu.Unlock()
	o.g.Log("%s: %s", o.settings.Name, text)
}

// run runs the sink until ctx is done or a permanent error occurs.
func (o *output) run(ctx context.Context) error {
	network, relation := o.g.Settings.Relation(o.settings.From)
	to, err := o.open(ctx, o.settings.Name, o.address, sink.Env{
		Dir: filepath.Join(o.g.Home, "sinks"), Log: o.log,
	})
	if err == nil {
		err = sink.Run(ctx, o.g.clients[network], changes.Feed{Relation: relation}, to, sink.Options{
			Retry: true, Log: o.log, JSONBAsText: o.settings.JSONBAsText,
			KeepColumns: o.settings.KeepColumns,
			Committed: func(at sink.Position, changes int64) {
				o.mu.Lock()
				defer o.mu.Unlock()
				o.at.State, o.at.Height, o.at.Changes = "", at.Height, o.at.Changes+changes
			},
		})
		err = errors.Join(err, to.Close())
	}
	if err == nil || ctx.Err() != nil {
		return nil
	}
	o.log("%v", err)
	return fmt.Errorf("sink %q: %w", o.settings.Name, err)
}
