package consensus

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"

	cfg "github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/rpc/core"
	server "github.com/cometbft/cometbft/rpc/jsonrpc/server"
)

// FORMER PACKAGE rpc serves the part of CometBFT's RPC that shows no transactions.
//
//	[rpc] laddr of config.toml -> Serve -> headers, validators, status, broadcasts
//
// CometBFT's own server has no authentication, and its blocks, results, mempool, events and round
// state contain every row and statement of the network. A node with access control starts this
// server in its place, or none. Its routes correspond to those of the HTTP API that need no token.
//
// What it must never do: serve a route that is not listed by name, so that a new route of CometBFT
// is closed by default.

// Access says how much of CometBFT's RPC a node serves.
type Access int

// The levels of Access.
const (
	Full       Access = iota // CometBFT's own server
	Restricted               // the routes that show no transactions
	// RemoteOnly is Restricted without the addresses that only this machine reaches. An operator opens
	// other addresses on purpose, for nodes that join.
	RemoteOnly
)

var restrictedRoutes = []string{
	"health", "status", "net_info", "abci_info", "genesis", "genesis_chunked",
	"blockchain", "commit", "header", "header_by_hash", "validators", "consensus_params",
	"consensus_state", "num_unconfirmed_txs",
	"check_tx", "broadcast_tx_async", "broadcast_tx_sync", "broadcast_tx_commit", "broadcast_evidence",
}

// Server serves the restricted routes.
type Server struct{ listeners []net.Listener }

// serveRPC listens on a comma-separated list of addresses, as far as access allows.
func serveRPC(
	env *core.Environment, addresses string, access Access, c *cfg.RPCConfig, logger log.Logger,
) (*Server, error) {
	all, routes := env.GetRoutes(), core.RoutesMap{}
	for _, name := range restrictedRoutes {
		routes[name] = all[name]
	}
	mux := http.NewServeMux()
	server.RegisterRPCFuncs(mux, routes, logger)
	limits := server.DefaultConfig()
	limits.MaxRequestBatchSize, limits.MaxBodyBytes = c.MaxRequestBatchSize, c.MaxBodyBytes
	limits.MaxHeaderBytes = c.MaxHeaderBytes
	limits.WriteTimeout = max(limits.WriteTimeout, c.TimeoutBroadcastTxCommit+time.Second)
	s := &Server{}
	for address := range strings.SplitSeq(addresses, ",") {
		if address = strings.TrimSpace(address); address == "" || access == RemoteOnly && local(address) {
			continue
		}
		ln, err := server.Listen(address, c.MaxOpenConnections)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("consensus: RPC: %w", err), s.Close())
		}
		s.listeners = append(s.listeners, ln)
		go func() { // both log why they end
			if c.IsTLSEnabled() {
				_ = server.ServeTLS(ln, mux, c.CertFile(), c.KeyFile(), logger, limits)
			} else {
				_ = server.Serve(ln, mux, logger, limits)
			}
		}()
	}
	return s, nil
}

// local reports whether only this machine reaches an address such as tcp://127.0.0.1:26657.
func local(address string) bool {
	network, rest, _ := strings.Cut(address, "://")
	host, _, _ := net.SplitHostPort(rest)
	return network == "unix" || host == "localhost" || net.ParseIP(host).IsLoopback()
}

// Close stops listening. A nil Server is closed already.
func (s *Server) Close() (err error) {
	if s != nil {
		for _, ln := range s.listeners {
			err = errors.Join(err, ln.Close())
		}
	}
	return err
}
