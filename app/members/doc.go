// Package members implements governance: organisations with their roles, keys and nodes, validator
// elections, stake, proposals and votes, and protocol upgrades.
//
// [Run] executes the membership statements, such as CALL and CREATE ROLE. At the end of a block,
// [State] closes the proposals that passed, and [State.Elect] computes the next validator set.
// docs/spec/validators.md specifies the rules.
//
// The data is kept in system tables, declared in tables.go, which anybody can query and prove. Only
// this package writes to them. It accesses the replicated state through State, and must never
// depend on CometBFT.
//
// A rejected statement changes nothing, no result depends on map iteration order, and an epoch
// without changes writes nothing.
package members
