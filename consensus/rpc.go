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

// This file serves the subset of CometBFT's RPC that reveals no transactions: headers, validators,
// status and broadcasts.
//
// CometBFT's own server has no authentication, and its blocks, results, mempool, events and round
// state contain every row and statement of the network. A node with access control runs this server
// instead, or none. Its routes correspond to those of the HTTP API that need no token. They are an
// explicit allowlist, so any route that CometBFT adds is closed by default.

// Access specifies how much of CometBFT's RPC a node serves.
type Access int

// The levels of Access.
const (
	Full       Access = iota // CometBFT's own server
	Restricted               // only the routes that reveal no transactions
	// RemoteOnly is like Restricted, but does not listen on loopback addresses or Unix sockets. Any
	// other address was opened deliberately by the operator, for joining nodes.
	RemoteOnly
)

var restrictedRoutes = []string{
	"health", "status", "net_info", "abci_info", "genesis", "genesis_chunked",
	"blockchain", "commit", "header", "header_by_hash", "validators", "consensus_params",
	"consensus_state", "num_unconfirmed_txs",
	"check_tx", "broadcast_tx_async", "broadcast_tx_sync", "broadcast_tx_commit", "broadcast_evidence",
}

// rpcServer serves the restricted routes.
type rpcServer struct{ listeners []net.Listener }

// serveRPC listens on those of the comma-separated addresses that access permits.
func serveRPC(
	env *core.Environment, addresses string, access Access, c *cfg.RPCConfig, logger log.Logger,
) (*rpcServer, error) {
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
	s := &rpcServer{}
	for address := range strings.SplitSeq(addresses, ",") {
		if address = strings.TrimSpace(address); address == "" ||
			access == RemoteOnly && isLocalAddress(address) {
			continue
		}
		ln, err := server.Listen(address, c.MaxOpenConnections)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("consensus: RPC: %w", err), s.Close())
		}
		s.listeners = append(s.listeners, ln)
		go func() { // both functions log their error
			if c.IsTLSEnabled() {
				_ = server.ServeTLS(ln, mux, c.CertFile(), c.KeyFile(), logger, limits)
			} else {
				_ = server.Serve(ln, mux, logger, limits)
			}
		}()
	}
	return s, nil
}

// isLocalAddress reports whether an address such as tcp://127.0.0.1:26657 is reachable only from
// this machine.
func isLocalAddress(address string) bool {
	network, rest, _ := strings.Cut(address, "://")
	host, _, _ := net.SplitHostPort(rest)
	return network == "unix" || host == "localhost" || net.ParseIP(host).IsLoopback()
}

// Close stops listening. It does nothing on a nil server.
func (s *rpcServer) Close() (err error) {
	if s != nil {
		for _, ln := range s.listeners {
			err = errors.Join(err, ln.Close())
		}
	}
	return err
}
