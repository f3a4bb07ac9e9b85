package testnet

import "weir/node/setup"

// MakeHomes is the HomesFunc that creates homes for nodes of this version.
func MakeHomes(n *Network, appState []byte) error {
	nodes := make([]setup.Node, len(n.Nodes))
	for i, one := range n.Nodes {
		nodes[i] = setup.Node{
			Home: one.Home, Name: setup.NodeName(i),
			PG: one.Ports.PG, HTTP: one.Ports.HTTP, P2P: one.Ports.P2P, Metrics: one.Ports.Metrics,
			Quiet:      one.Home == n.Dir, // it shares the terminal, where its log would drown other output
			TrustLocal: !n.real,
		}
	}
	return setup.Found(n.Dir, n.ChainID, nodes, appState)
}
