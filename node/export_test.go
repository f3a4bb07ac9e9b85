package node

import (
	abci "github.com/cometbft/cometbft/abci/types"

	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
)

// WithPeerView makes what peers see of the application go through f.
func (o Options) WithPeerView(f func(abci.Application) abci.Application) Options {
	o.view = f
	return o
}

// WithChanges gives the source of change feeds, and the states, to f once the node runs.
func (o Options) WithChanges(f func(subscribe.Source, session.Node)) Options {
	o.feeds = f
	return o
}

// WithRoutes gives the routes of the HTTP API to f before they are served.
func (o Options) WithRoutes(f func([]httpapi.Route)) Options {
	o.served = f
	return o
}

// WithAnonymousClients leaves trusted HTTP clients without a role, as the nodes of members are.
func (o Options) WithAnonymousClients() Options {
	o.anonymous = true
	return o
}
