// Package authn authenticates the clients of a node's PostgreSQL port and HTTP API, and manages the
// node's TLS certificates.
//
// An Authenticator reads four credential files from the home:
//
//	config/passwords  role and SCRAM verifier
//	config/clients    digest of a client certificate's public key, and role
//	config/tokens     digest of a bearer token, role and expiry
//	config/customers  key of the tokens of a role's customers, or a revoked subject
//
// It authenticates PostgreSQL connections for package pgwire, and wraps the HTTP handler so that
// each request's context carries a Caller. The files are reloaded whenever they change. If a new
// version cannot be read, the previous contents stay in effect.
//
// Open sessions and changefeeds are rechecked, and end with their credentials or their role. A
// light node has one generated password instead of the files; see OpenLight.
//
// Tokens of an OpenID provider are verified by package oidc. Failed logins are throttled by
// address, and all outcomes go to the audit log.
//
// Privileges are replicated state, and are checked where rows are read. MayRead combines them with
// the restrictions of the caller's token.
//
// The package must never store or log a password or token, nor let the response to a wrong password
// reveal whether the role exists.
package authn
