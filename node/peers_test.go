package node

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"

	"weir/app"
	"weir/app/members"
	"weir/consensus"
	"weir/node/config"
	"weir/stream/value"
)

// TestPeerAllowlist checks which peers may connect before the first block: the founders and those
// that the operator has configured.
func TestPeerAllowlist(t *testing.T) {
	id := func(n int) string { return fmt.Sprintf("%040x", n) }
	for state, allowed := range map[string]string{
		`{"gateways": [{"address": "` + id(1) + `@alpha.example:1"}]}`: "1 2 3",
		// no addresses, so no allowlist
		`{"gateways": [{"node": "node0"}]}`: "1 2 3 4",
	} {
		home := t.TempDir()
		_, err := consensus.InitHome(consensus.InitOptions{
			Home: home, ChainID: "c", Peers: []string{id(3) + "@127.0.0.1:1"},
		})
		if err != nil {
			t.Fatal(err)
		}
		start := func() *peerAllowlist {
			c, err := newPeerAllowlist(new(app.App), nil, []byte(state), home,
				config.Peers{Admit: []string{id(2)}}, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			return c
		}
		c := start()
		for n := 1; n < 5; n++ {
			r, err := c.Query(t.Context(), &abci.RequestQuery{Path: "/p2p/filter/id/" + id(n)})
			if err != nil || r.IsOK() != strings.Contains(allowed, fmt.Sprint(n)) {
				t.Errorf("%s: node %d: %v, %v", state, n, r, err)
			}
		}
		r, err := c.Query(t.Context(), &abci.RequestQuery{Path: "/p2p/filter/addr/10.0.0.1:7"})
		if err != nil || !r.IsOK() {
			t.Errorf("an address: %v, %v", r, err)
		}
		// config.toml does not keep a member's node admitted after its removal.
		member, others := []string{id(3) + "@beta.example:1"}, []string{id(1) + "@alpha.example:1"}
		if !c.admits(member, id(3)) || c.admits(others, id(3)) || start().admits(others, id(3)) {
			t.Errorf("%s: a former member stays admitted", state)
		}
	}
}

func TestCertificatesOfRemovedOrganisations(t *testing.T) {
	orgs := [][]value.Datum{
		{value.NewText("alpha"), value.NewText("member")},
		{value.NewText("beta"), value.NewText(members.Gone)},
	}
	for names, want := range map[string]bool{
		"host alpha": false, "host beta": true, "alpha beta": true, "host": true,
	} {
		if mayBeRemoved(strings.Fields(names), orgs) != want ||
			mayBeRemoved(strings.Fields(names), orgs[:1]) {
			t.Errorf("a certificate for %s", names)
		}
	}
}
