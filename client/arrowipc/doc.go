// Package arrowipc converts between Weir's columns and Arrow IPC streams.
//
// A Writer encodes query results, and a Reader decodes data frames into the columns that
// client.Writer takes. docs/reference/arrow.md lists the types in both directions.
//
// The package must never change a value: one that the other side cannot hold exactly is refused
// with an *api.Error that names the column. The gateway, the verifier and the deterministic layers
// must not import it.
package arrowipc
