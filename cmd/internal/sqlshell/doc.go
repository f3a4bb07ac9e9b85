// Package sqlshell runs the statements of weir sql, from a script or an interactive prompt, and
// prints their results as psql does. It must never send a private key or an identity to a node.
package sqlshell
