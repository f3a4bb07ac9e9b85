package submit

import (
	"encoding/hex"
	"slices"

	"weir/app/auth"
	"weir/app/members"
)

// numberOf returns the number of the gateway with the given key, or -1 if the network does not know
// the key. The number is the gateway's index in the genesis file, or the one assigned when its
// organisation registered the node.
func (g *Gateway) numberOf(public auth.Key) int {
	if s := g.sub.app.Snapshot(); s != nil {
		for _, n := range members.Read(s, &members.Nodes) {
			if n[members.NodeKey].S == hex.EncodeToString(public[:]) {
				return int(n[members.NodeNumber].I)
			}
		}
	}
	return slices.IndexFunc(g.ids.gateways, func(g auth.Gateway) bool { return g.Key == public })
}

// gatewayNumber returns the number of this gateway, or -1 while it is not registered and cannot
// write.
func (g *Gateway) gatewayNumber() int {
	g.ids.mu.Lock()
	defer g.ids.mu.Unlock()
	if g.ids.gatewayNumber < 0 {
		g.ids.gatewayNumber = g.numberOf(g.Key())
	}
	return g.ids.gatewayNumber
}

// keyAt returns the key of the gateway with the given number. ok is false if there is none.
func (g *Gateway) keyAt(number int) (key auth.Key, ok bool) {
	if s := g.sub.app.Snapshot(); s != nil {
		for _, n := range members.Read(s, &members.Nodes) {
			if int(n[members.NodeNumber].I) != number {
				continue
			}
			b, err := hex.DecodeString(n[members.NodeKey].S)
			return auth.Key(b), err == nil
		}
	}
	if number < len(g.ids.gateways) {
		return g.ids.gateways[number].Key, true
	}
	return key, false
}
