// Package authn decides who may come in to a node: to its PostgreSQL port and to its HTTP API.
//
//	config/passwords  role and verifier ----.
//	config/clients    public key and role ---+--> Doors --> pgwire.Keeper
//	config/tokens     digest, role, expiry --'         `--> http.Handler, which leaves a Caller
//
// Every look at a file sees its newest version; one that cannot be read leaves what was read
// before. Who reads which relation is agreed by the network, and judged where rows are read.
//
// What it must never do: keep a password or a token, write one to the log, or let the answer to a
// wrong password tell whether the role exists.
package authn
