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

// announce tells the network which rules this node supports whenever a vote has planned others,
// until ctx ends.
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
			log.Warn("cannot tell the network which rules this release supports", "err", err)
		}
	}
}
