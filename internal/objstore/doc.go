// Package objstore reads and writes whole objects in a directory or in S3-compatible storage.
//
// Names are relative paths with slashes. A write is atomic, and durable once it has returned.
//
// The package must never contact a host other than the configured endpoint. It has no default
// endpoint, follows no redirect, and asks no metadata service for credentials.
package objstore
