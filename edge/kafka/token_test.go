package kafka

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOutageOfTokenEndpointIsNotALoginFailure(t *testing.T) {
	for _, c := range []struct {
		header, form int // the status for credentials in each place
		token        string
		permanent    bool
	}{
		{200, 401, "t", false},
		{401, 200, "t", false},
		{500, 200, "t", false},
		{503, 401, "", false},
		{401, 503, "", false},
		{401, 400, "", true},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			status := c.form
			if _, _, ok := r.BasicAuth(); ok {
				status = c.header
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			fmt.Fprint(w, `{"access_token": "t"}`)
		}))
		b := &bearer{http: s.Client()}
		b.client.TokenURL, b.client.ClientID, b.client.ClientSecret = s.URL, "weir", "secret"
		token, err := b.currentToken(t.Context())
		if token != c.token || (err == nil) != (token != "") || isLoginFailure(err) != c.permanent {
			t.Errorf("%+v: got %q, %v", c, token, err)
		}
		s.Close()
	}
}
