// Package setup creates the homes of nodes and the genesis file that the nodes of a network share.
// A home contains weir.toml, CometBFT's configuration and the node's own keys.
//
// Found creates all the homes of a local network, from the application state that Genesis builds.
// Join creates the home of an additional node from genesis.json, peers and a trusted header.
//
// # Networks of several organisations
//
// Organisations that do not trust one another found a network without exchanging private keys:
//
//   - NewOrganisation creates a home with all keys, and NAME.org.json with their public halves.
//   - NewNetwork computes genesis.json from network.toml and all NAME.org.json files. Each
//     organisation does so independently, and they compare fingerprints.
//   - Network.Install completes an organisation's home with genesis.json, its peers and their
//     certificates.
//
// The same input files must produce the same genesis bytes in any order. The computation must
// therefore not depend on a clock, the machine or the network; Network.Unresolved looks up host
// names, but only to warn.
//
// The package never starts a node, and must never overwrite an existing key.
package setup
