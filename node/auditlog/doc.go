// Package auditlog records logins, refusals and administrative acts as JSON Lines.
//
// A node and the commands that change its home append to the same file. It is opened for each
// event, so any of them, or logrotate, can rotate it.
//
// The package must never record a password, a token or the values of rows, nor stop a node because
// the log cannot be written.
package auditlog
