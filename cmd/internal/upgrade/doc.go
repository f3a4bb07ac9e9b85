// Package upgrade takes a network from any protocol version to a later one, as a client of its
// nodes, and replaces the views whose results the new version corrects.
//
//	version 1      rows in protocol_owners and protocol_upgrade     owners.go, schedule.go
//	later ones     a proposal, votes, and the support of the nodes  vote.go
//	at the end     the views that a node finds outdated             views.go
//
// Each step is a loop that reads the state of the network and does what is missing. So an
// interrupted run can be repeated, and the runs of several organisations complete each other.
//
// The package must never keep state of its own, or replace a view in a way that can lose results.
package upgrade
