package light

import (
	"context"

	"weir/internal/probes"
)

// collect reports the light node's metrics. It is ready while it would answer a query.
func (l *Light) collect(ctx context.Context, r *probes.Report) {
	var ready int64
	if s, err := l.Newest(ctx, 0); err != nil {
		r.Unready = "This light node cannot verify a recent state. Run weir status for the cause."
	} else {
		ready = 1
		r.Add("weir_light_height", "Height of the newest verified state.", s.Height())
	}
	r.Add("weir_light_ready", "1 if the light node has a recent verified header.", ready)
}
