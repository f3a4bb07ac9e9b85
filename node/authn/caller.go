package authn

import (
	"cmp"
	"context"
	"net/url"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/oidc"
)

// Caller is the authenticated identity of a request. It travels in the request's context to
// sessions, changefeeds and range proofs. The zero Caller is anonymous, and can read only what is
// public.
type Caller struct {
	Role      string
	Subject   string   // organisation/name of a customer, or ""
	Relations []string // restricts what the caller may read; nil means no restriction
	Trusted   bool     // a trusted local client, the operator or a member's node
	// Recheck returns an error once the caller's credentials are no longer valid. Long-running
	// responses call it repeatedly. It may be nil.
	Recheck func() error

	signTicket func(feed url.Values, expires int64) string // nil without a bearer token

	method, subject, name string    // for the audit log; method is empty without credentials
	expires               time.Time // of an OpenID token
}

func (c Caller) checkExpiry() *api.Error {
	if time.Now().After(c.expires) {
		return unauthorized(oidc.Expired(c.expires).Error(), "")
	}
	return nil
}

type (
	callerKey   struct{}
	databaseKey struct{}
)

// InDatabase returns the context of a request to a private database.
func InDatabase(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, databaseKey{}, name)
}

// databaseOf returns the name of the database that a request addresses.
func databaseOf(ctx context.Context) string {
	name, _ := ctx.Value(databaseKey{}).(string)
	return cmp.Or(name, client.SharedDatabase)
}

// withCaller returns a context that carries c.
func withCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns the caller of a context, or the anonymous caller if there is none.
func CallerOf(ctx context.Context) Caller {
	c, _ := ctx.Value(callerKey{}).(Caller)
	return c
}
