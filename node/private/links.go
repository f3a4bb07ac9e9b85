package private

import (
	"context"

	"github.com/cometbft/cometbft/types"

	"weir/app"
	"weir/app/registry"
)

// addForLinks adds to the news what links need: the signers of their sources, and a mask for what
// they show of this database.
func (f *Follower) addForLinks(news *registry.News, src *source) {
	news.Registry = &registry.AsOf{Registry: src.Registry, Height: f.at.Network}
	if _, known := f.at.Keys[f.at.Epoch]; known {
		news.Mask = derive(f.key(f.at.Epoch).secret, "mask", keySize)
	}
}

// Derived is a chain whose headers need no signatures. A relay finds out with them whether a link
// has anything to import, which must not depend on the other members.
type Derived struct{ *Chain }

// Reach implements evidence.Heights. Unlike that of Signed, it causes no entries.
func (d Derived) Reach(ctx context.Context, height int64) error {
	return d.await(ctx, func(at *Position) bool { return at.Newest >= height })
}

// LightBlock returns a header with the signatures that have arrived.
func (d Derived) LightBlock(height int64) (b *types.LightBlock, err error) {
	defer app.Recover(&err)
	b, _, err = d.lightBlock(&source{Registry: registryOf(d.network.Snapshot())}, height)
	return b, err
}
