package node

import (
	"context"
	"fmt"
	"log/slog"

	"weir/app"
	"weir/app/members"
	"weir/node/session"
	"weir/node/submit"
)

// announce reports the protocol version that this node supports to the network whenever a vote has
// scheduled an upgrade. It runs until ctx is done.
func announce(ctx context.Context, a *app.App, h *submit.Hub, gate *submit.Gateway, node string,
	log *slog.Logger,
) {
	for height := h.Height(); h.Reach(ctx, height+1) == nil; height = h.Height() {
		s := a.Snapshot()
		if s == nil {
			continue
		}
		org, version := members.Supports(s, node)
		if version == 0 {
			continue
		}
		if at, err := members.CheckUpgrade(s); err != nil {
			log.Warn("this release does not support the planned upgrade", "height", at, "err", err)
		}
		_, err := gate.Write(ctx, session.Write{
			Role: org, Statements: []string{fmt.Sprintf("CALL supports(%d)", version)},
		})
		if err != nil {
			log.Warn("cannot announce the protocol version that this release supports", "err", err)
		}
	}
}
