// Package oidc verifies the tokens of an OpenID Connect provider, and maps their claims to roles.
//
// Tokens are verified locally against cached keys, so an outage of the provider affects only new
// sign-ins. The cache is this package's own, because that of go-oidc fetches the keys again for
// every forged token, and has no schedule on which a withdrawn key would be dropped.
//
// The package must never put a token in an error, contact an address that a token names, or accept
// a token that is unsigned or signed with a shared secret.
package oidc
