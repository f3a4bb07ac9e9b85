package authn_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"weir/node/authn"
	"weir/node/config"
)

func TestTickets(t *testing.T) { synctest.Test(t, testTickets) }

// The pairs of an organisation have relations of the same names, so a token or a ticket for one of
// them must not open the others.
func TestTokensAndTicketsKeepToTheirDatabase(t *testing.T) {
	home, secrets := newHome(t), map[string]string{}
	for name, token := range map[string]authn.Token{
		"weir ab cd": {Role: "ann"},
		"weir":       {Role: "ann", Relations: []string{"a"}},
		"ab":         {Role: "ann", Relations: []string{"a"}, Database: "ab"},
		"cd":         {Role: "ann", Database: "cd"},
	} {
		secret, _, err := authn.CreateToken(home, token)
		if err != nil {
			t.Fatal(err)
		}
		secrets[name] = secret
	}
	d, err := authn.Open(home, &config.Access{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ask := func(database, target, authorization string) (ticket string) {
		r := httptest.NewRequest("GET", target, nil)
		if r.Header.Set("Authorization", authorization); database != "weir" {
			r = r.WithContext(authn.InDatabase(r.Context(), database))
		}
		d.Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			ticket = authn.IssueTicket(r.Context(), r.URL.Query()).Ticket
		})).ServeHTTP(httptest.NewRecorder(), r)
		return ticket
	}
	databases := []string{"weir", "ab", "cd"}
	for valid, secret := range secrets {
		for _, in := range databases {
			ticket := ask(in, "/v1/tickets?relation=a", "Bearer "+secret)
			if (ticket != "") != strings.Contains(valid, in) {
				t.Errorf("the token for %s gets %q in %s", valid, ticket, in)
			}
			for _, other := range databases {
				opens := ask(other, "/v1/changes?relation=a&database="+in+"&ticket="+ticket, "") != ""
				if opens != (ticket != "" && other == in) {
					t.Errorf("a ticket for %s opens a feed in %s: %t", in, other, opens)
				}
			}
		}
	}
}

func testTickets(t *testing.T) {
	home := newHome(t)
	secret, token, err := authn.CreateToken(home, authn.Token{Role: "ann", Relations: []string{"a"}})
	if err != nil {
		t.Fatal(err)
	}
	d, err := authn.Open(home, &config.Access{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	var caller authn.Caller
	var issued string
	status := func(target, authorization string) int {
		r, w := httptest.NewRequest("GET", target, nil), httptest.NewRecorder()
		r.Header.Set("Authorization", authorization)
		d.Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			caller = authn.CallerOf(r.Context())
			issued = authn.IssueTicket(r.Context(), r.URL.Query()).Ticket
		})).ServeHTTP(w, r)
		return w.Code
	}
	if status("/v1/tickets?relation=a", "Bearer "+secret) != 200 {
		t.Fatal("no ticket")
	}
	ticket := "&ticket=" + issued
	for _, target := range []string{
		"/v1/changes?relation=b" + ticket, "/v1/changes?query=a" + ticket,
		"/v1/changes?relation=a&params=[1]" + ticket, "/v1/tickets?relation=a" + ticket,
		"/v1/relations?relation=a" + ticket, "/v1/changes?relation=a&ticket=none",
		"/v1/changes?relation=a&ticket=" + secret,
		"/v1/changes?relation=a" + strings.Replace(ticket, ".", ".9", 1), // a later expiry
	} {
		if got := status(target, ""); got != 401 {
			t.Errorf("%s: %d", target, got)
		}
	}
	feed := "/v1/changes?relation=a&after=7" + ticket
	time.Sleep(authn.TicketLife)
	if got := status(feed, ""); got != 200 || caller.Role != "ann" || len(caller.Relations) != 1 {
		t.Fatalf("in the ticket's last second: %d, %+v", got, caller)
	}
	time.Sleep(time.Second)
	if got := status(feed, ""); got != 401 || caller.Recheck() != nil {
		t.Errorf("after it: %d for a new changefeed, %v for the open one", got, caller.Recheck())
	}
	if err := authn.RevokeToken(home, token.ID()); err != nil {
		t.Fatal(err)
	}
	if time.Sleep(time.Minute); caller.Recheck() == nil {
		t.Error("the changefeed survives the revocation of its token")
	}
}
