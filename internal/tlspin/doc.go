// Package tlspin makes the TLS settings of a client that trusts certificates one by one, so that
// organisations need no authority in common.
//
//	a PEM file -> Config -> *tls.Config
//
// A server is trusted if it shows one of the certificates itself, whatever name it has, or one that
// they have signed for its name. Nobody else is, not even whom the machine trusts.
package tlspin
