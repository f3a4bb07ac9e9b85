// Package protocol defines the protocol versions, and the [Rules] that select their behaviour.
//
// A released version never changes, even where its results are wrong. Any change to a query
// result, to the acceptance of a transaction, to metered work or to a checkpoint therefore belongs
// to a new version, as one of two kinds:
//
//   - An addition has a [feature.Since], which [Rules.Supports] tests.
//   - A correction leaves a [legacy.Bug] in the earlier versions, which [Rules.Has] tests.
//
// Other packages must never compare version numbers. CONTRIBUTING.md describes both procedures.
package protocol
