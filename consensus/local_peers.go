package consensus

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	cfg "github.com/cometbft/cometbft/config"
)

// lookupTimeout bounds the resolution of the names of all peers.
const lookupTimeout = 2 * time.Second

// Started reports whether the node of a home has been started.
func Started(home string) bool {
	_, err := os.Stat(filepath.Join(home, "data", "state.db"))
	return err == nil
}

// LocalPeerPorts returns the peer port of a home's node, and those of its persistent peers that run
// on this machine.
func LocalPeerPorts(home string) (own int, others []int, err error) {
	conf, err := loadSettings(home)
	if err != nil {
		return 0, nil, err
	}
	return portOf(conf.P2P.ListenAddress), localPeerPorts(conf), nil
}

func localPeerPorts(conf *cfg.Config) (ports []int) {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	own, _ := net.InterfaceAddrs()
	isLocal := func(ip net.IP) bool {
		return ip.IsLoopback() || slices.ContainsFunc(own, func(a net.Addr) bool {
			n, ok := a.(*net.IPNet)
			return ok && n.IP.Equal(ip)
		})
	}
	for peer := range strings.SplitSeq(conf.P2P.PersistentPeers, ",") {
		_, address, _ := strings.Cut(peer, "@")
		host, _, _ := net.SplitHostPort(address)
		if ips, _ := net.DefaultResolver.LookupIP(ctx, "ip", host); slices.ContainsFunc(ips, isLocal) {
			ports = append(ports, portOf(address))
		}
	}
	return ports
}

// portOf returns the port at the end of an address, or 0.
func portOf(address string) int {
	port, _ := strconv.Atoi(address[strings.LastIndexByte(address, ':')+1:])
	return port
}

// separateRPC moves the RPC port, which by default follows the node's peer port, if it is the peer
// port of another node on this machine.
func separateRPC(conf *cfg.Config) {
	const step = 100
	port := portOf(conf.RPC.ListenAddress)
	if !strings.Contains(conf.P2P.PersistentPeers+",", fmt.Sprintf(":%d,", port)) {
		return // spares the lookups
	}
	if taken := localPeerPorts(conf); slices.Contains(taken, port) {
		for slices.Contains(taken, port) {
			port += step
		}
		conf.RPC.ListenAddress = fmt.Sprintf("tcp://127.0.0.1:%d", port)
	}
}
