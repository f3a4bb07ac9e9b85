// Package oidctest runs oidc-provider, a certified OpenID provider, on loopback for tests.
//
// It must never be imported by a program: its accounts have no passwords.
package oidctest
