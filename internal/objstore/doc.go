// Package objstore reads and writes whole objects in a directory or in S3-compatible storage.
//
// Names are relative paths with slashes. A write is atomic, and durable once it has returned.
//
// The package must never contact a host other than the configured endpoint and the configured
// source of credentials. It has no default for either, follows no redirect, and does not use the
// AWS SDK's default credential chain, which would try an instance metadata service.
package objstore
