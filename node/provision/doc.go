// Package provision brings a home into a declared state before its node starts, as an init
// container does. Every step is idempotent, and can be repeated after a crash.
//
// It must never unpack over an existing home, because that would reset the validator's signing
// state.
package provision
