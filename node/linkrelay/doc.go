// Package linkrelay carries rows from other networks into this one. For each link whose server is
// in the node's links.toml, it asks a node of the source for the next message, verifies it as the
// validators will (package app/link), and submits it if it brings anything new.
//
// The node that relayed last goes on at once. The others take over when the link has not caught up
// for TakeOver, so several nodes give redundancy without duplicate transactions.
//
// A relay is not trusted and must keep no state of its own: the replicated position says where it
// continues.
package linkrelay
