// Package probes serves /livez, /readyz, /healthz and /metrics for gateways and light nodes. It
// writes the Prometheus text format itself, so that weir-edge need not link the client library.
//
// The port is unauthenticated, so it must never show addresses, rows or the text of errors.
package probes
