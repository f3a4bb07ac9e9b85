package authn

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"weir/client/api"
	"weir/node/auditlog"
	"weir/node/oidc"
)

// PathSignIn is the endpoint through which the console signs in with OpenID Connect. The node talks
// to the provider, so the page needs neither the client's secret nor a connection to another
// origin.
const PathSignIn = "/v1/signin"

const (
	maxGrantBytes       = 32 << 10
	concurrentExchanges = 8
)

// DescribeSignIn answers GET PathSignIn.
func (d *Authenticator) DescribeSignIn(w http.ResponseWriter, r *http.Request) error {
	if d.Provider == nil {
		return sendUncached(w, map[string]any{})
	}
	url, err := d.Provider.AuthorizationURL(r.Context())
	if err != nil {
		return providerError(err)
	}
	return sendUncached(w, map[string]any{"authorization_url": url})
}

// SignIn answers POST PathSignIn.
func (d *Authenticator) SignIn(w http.ResponseWriter, r *http.Request) error {
	if d.Provider == nil {
		return &api.Error{
			Status: http.StatusNotFound, SQLState: "0A000",
			Message: "this node has no OpenID provider",
		}
	}
	var grant oidc.Grant
	if json.NewDecoder(http.MaxBytesReader(w, r.Body, maxGrantBytes)).Decode(&grant) != nil {
		return &api.Error{
			Status: http.StatusBadRequest, SQLState: "22023",
			Message: fmt.Sprintf("the body must be a JSON object of at most %d bytes", maxGrantBytes),
		}
	}
	select { // callers queue, so that strangers can neither flood the provider nor exclude others
	case d.exchanges <- struct{}{}:
	case <-r.Context().Done():
		return providerError(oidc.ErrUnavailable)
	}
	s, err := d.Provider.Exchange(r.Context(), grant)
	<-d.exchanges
	c, refusal := d.oidcCaller(s.Identity, err)
	if refusal != nil {
		d.refuse(w, r, c, refusal)
		return nil
	}
	d.Audit.Record(requestEvent(auditlog.Login, r, c, ""))
	return sendUncached(w, map[string]any{
		"token": s.Token, "refresh_token": s.RefreshToken, "role": c.Role, "name": s.Name,
		"expires_in": time.Until(s.Expires).Seconds(),
	})
}

func sendUncached(w http.ResponseWriter, v any) error {
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(v) // an error means that the client has disconnected
	return nil
}
