// Package sink delivers the changefeed of a relation to files, databases, queues and webhooks.
//
// Run asks a Target for its Position, follows the changefeed from there, and writes the changes to
// the target together with the new position. The kinds of target are implemented in the subpackages
// and in package kafka.
//
// The position is stored in the target, in the same transaction as the rows or in the name of their
// file. A sink therefore has no state of its own and can be killed at any point. If a target cannot
// store the position atomically, its package documents the weaker guarantee.
//
// Between commits, a target must contain all changes up to its position and none after it.
package sink
