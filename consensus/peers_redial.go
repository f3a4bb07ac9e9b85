package consensus

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/cometbft/cometbft/p2p"
)

// FORMER PACKAGE peers connects a node to those that it should know, and asks an address who
// answers.
//
//	addresses (ID@HOST:PORT) -> Redial -> connections of CometBFT's switch
//	an address -> Identify -> the node's id
//
// What it must never do: decide who may connect. The application answers that.

// redialEvery is how long a peer may be away before it is dialled again; as much again is left to
// chance, so that two nodes do not dial one another at the same moment for ever.
const redialEvery = 2 * time.Second

// redial dials the peers that are not connected until a channel is closed: the persistent ones of
// config.toml, and those that members returns, which may be nil. Members may come and go.
//
// CometBFT dials the first itself, but it stops when a connection ends just as it begins: its
// attempt to reconnect then finds that one is still under way. That happens to a node that starts
// again before its peers have noticed its end, which had no peers until its next start. It also
// forgets peers whose name cannot be resolved when the node starts.
func redial(
	sw p2p.Switcher, persistent string, members func() []string, log *slog.Logger,
	end <-chan struct{},
) {
	told := map[string]bool{} // peers of another network that are in the log
	for pause := rand.N(redialEvery); ; pause = redialEvery + rand.N(redialEvery) {
		select {
		case <-end:
			return
		case <-time.After(pause):
		}
		all := list(persistent)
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
				err = sw.DialPeerWithAddress(addr) // the next round tries again
			}
			no, ok := errors.AsType[p2p.ErrRejected](err)
			if ok && no.IsIncompatible() && !told[peer] {
				told[peer] = true
				log.Warn("a peer has another genesis file: compare the fingerprints of weir doctor",
					"peer", peer, "err", err)
			}
		}
	}
}

// list returns the entries of a setting that has several, with commas between them.
func list(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}
