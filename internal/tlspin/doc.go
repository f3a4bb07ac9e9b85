// Package tlspin implements certificate pinning for TLS clients, so that organisations need no
// common certificate authority. It also attaches API tokens to requests.
//
// A server is trusted if it presents one of the pinned certificates, unless only others of them
// name its host, or a certificate for its host that chains to one of them. The system's root
// certificates are never trusted.
package tlspin
