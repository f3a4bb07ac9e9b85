// Package sinktest provides helpers for testing sinks: randomly changing rows, an HTTP server for
// their changefeed, and crash tests.
package sinktest
