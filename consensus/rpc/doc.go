// Package rpc serves the part of CometBFT's RPC that shows no transactions.
//
//	[rpc] laddr of config.toml -> Serve -> headers, validators, status, broadcasts
//
// CometBFT's own server has no authentication, and its blocks, results, mempool, events and round
// state contain every row and statement of the network. A node with access control starts this
// server in its place, or none. Its routes correspond to those of the HTTP API that need no token.
//
// What it must never do: serve a route that is not listed by name, so that a new route of CometBFT
// is closed by default.
package rpc
