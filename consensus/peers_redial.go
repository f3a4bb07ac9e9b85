package consensus

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/cometbft/cometbft/p2p"

	"weir/internal/backoff"
)

// The interval between attempts to dial a disconnected peer doubles from firstRedial to
// redialEvery, because a node that has just started has no peers. Up to the same amount of random
// jitter is added, so that two nodes do not keep dialling each other at the same moment.
const (
	firstRedial = redialEvery / 64
	redialEvery = 2 * time.Second
)

// redial dials disconnected peers until end is closed. The peers are the persistent peers of
// config.toml and, if members is not nil, those that it returns in each round. redial never decides
// who may connect; the application does.
//
// CometBFT dials persistent peers itself, but gives up if a connection closes just as it is
// established, because its reconnection attempt finds another still in progress. This happens when
// a node restarts before its peers have noticed that it stopped, and would leave it without peers
// until its next start. CometBFT also forgets peers whose names do not resolve at startup.
func redial(
	sw p2p.Switcher, persistent string, members func() []string, log *slog.Logger,
	end <-chan struct{},
) {
	warned := map[string]bool{} // peers of another network that were already logged
	for delays := backoff.Between(firstRedial, redialEvery); ; {
		pause := delays.NextBackOff()
		select {
		case <-end:
			return
		case <-time.After(pause + rand.N(pause)):
		}
		all := splitList(persistent)
		if members != nil {
			all = append(all, members()...)
		}
		slices.Sort(all)
		for _, peer := range slices.Compact(all) {
			id, _, _ := strings.Cut(peer, "@")
			if sw.Peers().Has(p2p.ID(id)) || p2p.ID(id) == sw.NodeInfo().ID() || !sw.IsRunning() {
				continue
			}
			addr, err := p2p.NewNetAddressString(peer)
			if err == nil {
				err = sw.DialPeerWithAddress(addr) // retried in the next round
			}
			rejected, ok := errors.AsType[p2p.ErrRejected](err)
			if ok && rejected.IsIncompatible() && !warned[peer] {
				warned[peer] = true
				log.Warn("a peer has another genesis file: compare the fingerprints of weir doctor",
					"peer", peer, "err", err)
			}
		}
	}
}

// splitList splits a comma-separated setting into its entries.
func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}
