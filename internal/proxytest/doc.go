// Package proxytest provides the reverse proxy that tests put in front of a node.
package proxytest
