package proved

import (
	"context"

	"weir/client/lightclient"
	"weir/light/changefeed"
)

// The limits of a changefeed.
const (
	Ahead      = changefeed.Ahead
	EveryMax   = changefeed.EveryMax
	HeadersMax = changefeed.HeadersMax
	RunMax     = changefeed.RunMax
)

type (
	// Feed is [changefeed.Feed].
	Feed = changefeed.Feed
	// Proof is [changefeed.Proof].
	Proof = changefeed.Proof
	// Deliver is [changefeed.Deliver].
	Deliver = changefeed.Deliver
)

// Follow calls [changefeed.Follow].
func Follow(ctx context.Context, f *lightclient.Follower, feed Feed, deliver Deliver) error {
	return changefeed.Follow(ctx, f, feed, deliver)
}
