// Package monitor tells operators, supervisors and the console how a node and its network are.
//
//	who signs blocks, peers --.                .-> GET /v1/network: validators, the problem in words
//	names of members ---------+-> api.Network -+-> GET /readyz: may clients use this node?
//	the ledger's store -------'                '-> GET /livez: would it help to restart it?
//
// Everything is looked up when it is asked for. A network that stands still is no reason to restart
// a node: /livez fails only when the others went on without this one.
package monitor
