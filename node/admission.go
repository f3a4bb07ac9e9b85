package node

import (
	"context"
	"time"

	"weir/node/session"
)

var _ session.Admitter = sender{}

// Admit implements session.Admitter.
func (s sender) Admit(
	ctx context.Context, role string, stream uint32, bytes int, limit time.Duration,
) (_ context.Context, leave func(committed bool), err error) {
	return s.gate.AdmitInsert(ctx, role, stream, bytes, limit)
}
