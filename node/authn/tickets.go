package authn

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"weir/client/api"
)

// A ticket stands in for a bearer token in the URL of a changefeed, where it may be logged. It
// opens one relation or query of one database, only for TicketLife, and only while its token is
// valid. The node stores nothing: a ticket is TOKEN_ID.EXPIRY.MAC, where the MAC also covers the
// feed and the token's digest.

// TicketLife is how long a ticket can open its changefeed. An open changefeed outlives it.
const TicketLife = time.Minute

// noTicket is issued to a caller without a token, and grants nothing. It lets a page use the same
// code whether or not its node requires authentication.
const noTicket = "none"

// IssueTicket returns a ticket for the caller of ctx and the changefeed that the URL parameters
// name.
func IssueTicket(ctx context.Context, feed url.Values) api.Ticket {
	t := api.Ticket{Ticket: noTicket, ExpiresIn: int(TicketLife.Seconds())}
	if sign := CallerOf(ctx).signTicket; sign != nil {
		t.Ticket = sign(withDatabase(ctx, feed), time.Now().Add(TicketLife).Unix())
	}
	return t
}

// withDatabase returns the parameters of a feed together with the database of its request.
func withDatabase(ctx context.Context, feed url.Values) url.Values {
	all := url.Values{}
	maps.Copy(all, feed)
	all.Set("database", databaseOf(ctx))
	return all
}

func (d *Authenticator) ticket(t Token, feed url.Values, expires int64) string {
	return d.signTicket(t.ID(), t.Digest, feed, expires)
}

func (d *Authenticator) signTicket(id, digest string, feed url.Values, expires int64) string {
	key := sha256.Sum256(append([]byte("weir/tickets"), d.secret...))
	mac := hmac.New(sha256.New, key[:])
	fmt.Fprintf(mac, "%s %d %q %q %q %q %q", digest, expires, feed.Get("database"),
		feed.Get("relation"), feed.Get("query"), feed.Get("params"), api.ParseSearchPath(feed))
	return fmt.Sprintf("%s.%d.%s", id, expires, base64.RawURLEncoding.EncodeToString(mac.Sum(nil)))
}

// ticketOf returns the ticket of a request for a changefeed, or "".
func ticketOf(r *http.Request) string {
	if r.URL.Path != api.PathChanges || r.URL.Query().Get("ticket") == noTicket {
		return ""
	}
	return r.URL.Query().Get("ticket")
}

// redeem returns the caller for the ticket of a request that arrived at the given time.
func (d *Authenticator) redeem(r *http.Request, ticket string, arrived time.Time) (
	Caller, *api.Error,
) {
	const hint = "Get a new one from POST " + api.PathTickets + "."
	id, rest, _ := strings.Cut(ticket, ".")
	expiry, _, _ := strings.Cut(rest, ".")
	expires, _ := strconv.ParseInt(expiry, 10, 64) // a malformed ticket fails the comparison
	feed := withDatabase(r.Context(), r.URL.Query())
	if d.Provider != nil && strings.HasPrefix(id, oidcTicketPrefix) &&
		hmac.Equal([]byte(ticket), []byte(d.signTicket(id, id, feed, expires))) {
		if arrived.Unix() > expires {
			return Caller{}, unauthorized("the ticket has expired", hint)
		}
		return holderOf(id)
	}
	if payload, ok := strings.CutPrefix(id, customerTicketPrefix); ok {
		c, _, refusal := d.customerHolder(payload, func(key string) bool {
			return hmac.Equal([]byte(ticket), []byte(d.signTicket(id, key+payload, feed, expires)))
		})
		if c.Role != "" && arrived.Unix() > expires {
			return Caller{}, unauthorized("the ticket has expired", hint)
		} else if c.Role != "" {
			return c, refusal
		}
	}
	for _, t := range d.tokens.read() {
		if t.ID() != id || !hmac.Equal([]byte(ticket), []byte(d.ticket(t, feed, expires))) {
			continue
		}
		if arrived.Unix() > expires {
			return Caller{}, unauthorized("the ticket has expired", hint)
		}
		return t.caller()
	}
	return Caller{}, unauthorized(
		"the ticket is for another changefeed or node, or its token was revoked", hint)
}

// oidcTicketPrefix begins the ticket for an OpenID token. The node has no record of such a token,
// so the ticket describes the holder in the place of TOKEN_ID.
const oidcTicketPrefix = "oidc-"

const holderFormat = "%q %q %q %d" // role, customer, the provider's subject, expiry of the token

func (d *Authenticator) oidcTicket(c Caller, feed url.Values, expires int64) string {
	holder := fmt.Appendf(nil, holderFormat, c.Role, c.Subject, c.subject, c.expires.Unix())
	id := oidcTicketPrefix + base64.RawURLEncoding.EncodeToString(holder)
	return d.signTicket(id, id, feed, expires)
}

// holderOf decodes the id of a ticket whose MAC has been verified.
func holderOf(id string) (c Caller, _ *api.Error) {
	holder, _ := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(id, oidcTicketPrefix))
	var expires int64
	// If this fails, the ticket counts as expired.
	_, _ = fmt.Sscanf(string(holder), holderFormat, &c.Role, &c.Subject, &c.subject, &expires)
	c.expires = time.Unix(expires, 0)
	return c, c.checkExpiry()
}
