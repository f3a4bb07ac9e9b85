// Package registry stores what a network knows about its private databases: who is in them, with
// which keys, and how the identities of those organisations have changed. None of it is secret.
// docs/spec/databases.md has the formats and rules.
//
// The records are in the auth unit. Package members decides what may be written, and the members'
// nodes read them to derive the blocks of their databases.
//
// The package must never delete an epoch, a recipient or a change of identity, since a database is
// replayed from them.
package registry
