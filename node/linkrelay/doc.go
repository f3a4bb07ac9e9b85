// Package linkrelay carries rows from other networks into this one. For each link whose server is
// in the node's links.toml, it asks a node of the source for the next message, verifies it as the
// validators will (package app/link), and submits it if it brings anything new.
//
// The node that relayed last goes on at once. The others take over when the link has not caught up
// for TakeOver, so several nodes give redundancy without duplicate transactions.
//
// A server can also be a database of the node's own network. The node then relays, inside its
// process, if it acts for the organisation of the server's owner, and reads as that role. It must
// wake neither database unless there is something to import, or max_lag demands a header.
//
// A relay is not trusted and must keep no state of its own: the replicated position says where it
// continues.
package linkrelay
