package submit

import (
	"crypto/ed25519"
	"encoding/hex"
	"slices"

	"weir/app/auth"
	"weir/app/members"
)

// placeOf is the number of the gateway with a key, -1 if the network has none: its place in
// genesis, or what its organisation was told when it brought the node.
func (g *Gateway) placeOf(key ed25519.PrivateKey) int {
	if len(key) != ed25519.PrivateKeySize {
		return -1
	}
	own := auth.Key(key[32:])
	if s := g.sub.app.Snapshot(); s != nil {
		for _, n := range members.Read(s, &members.Nodes) {
			if n[members.NodeKey].S == hex.EncodeToString(own[:]) {
				return int(n[members.NodeNumber].I)
			}
		}
	}
	return slices.IndexFunc(g.ids.gateways, func(g auth.Gateway) bool { return g.Key == own })
}

// place is the number of this gateway, -1 as long as it cannot write.
func (g *Gateway) place() int {
	g.ids.mu.Lock()
	defer g.ids.mu.Unlock()
	if g.ids.place < 0 {
		g.ids.place = g.placeOf(g.key)
	}
	return g.ids.place
}

// keyAt is the key of the gateway with a number; ok is false if there is none.
func (g *Gateway) keyAt(place int) (key auth.Key, ok bool) {
	if s := g.sub.app.Snapshot(); s != nil {
		for _, n := range members.Read(s, &members.Nodes) {
			if int(n[members.NodeNumber].I) != place {
				continue
			}
			b, err := hex.DecodeString(n[members.NodeKey].S)
			return auth.Key(b), err == nil
		}
	}
	if place < len(g.ids.gateways) {
		return g.ids.gateways[place].Key, true
	}
	return key, false
}
