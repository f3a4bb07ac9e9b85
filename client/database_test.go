package client_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/client"
)

func TestURLsNameOneDatabase(t *testing.T) {
	const refused = "refused"
	for urls, want := range map[string]string{
		"http://a:1": "", "http://db/x": "", "http://a/proxy/": "", "http://a/db/weir http://b": "",
		"http://a/db/x/ https://b/proxy/db/x": "x",
		"http://a/db/x http://b":              refused,
		"http://a/db/x http://b/db/y":         refused,
		"http://a/db/x/..":                    refused,
		"http://a/db/x/.":                     refused,
		"http://a/db/x?y":                     refused,
		"http://a/db/%78":                     refused,

		"http://a/db/" + strings.Repeat("x", 63): strings.Repeat("x", 63),
		"http://a/db/" + strings.Repeat("x", 64): refused,
	} {
		got := refused
		if c, err := client.New(strings.Fields(urls)...); err == nil {
			got = c.Database()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", urls, got, want)
		}
	}
}

func TestClientStaysInItsDatabase(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		public := r.URL.Path == "/db/x/v1/membership" || r.URL.Path == "/v1/above"
		if token := r.Header.Get("Authorization"); public == (token == "Bearer weir_token") {
			t.Errorf("%s has the token %q", r.URL, token)
		}
		switch r.URL.Path {
		case "/db/x/v1/membership", "/v1/above":
		case "/db/x/v1/query":
			http.Redirect(w, r, "/v1/query", http.StatusTemporaryRedirect)
		case "/db/x/v1/status": // as behind a proxy that drops the database
			fmt.Fprintf(w, `{"chain_id": "shared", "genesis_hash": "%064d"}`, 0)
		default:
			t.Errorf("the client has asked for %s", r.URL)
		}
	}))
	defer node.Close()
	c, err := client.New(node.URL + "/db/x")
	if err == nil {
		err = c.Authorize("weir_token", node.URL)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Query(t.Context(), "SELECT 'secret'"); err == nil {
		t.Error("a redirect has led to an answer")
	}
	if _, err := c.Shared().Above(t.Context(), 1, 0); err != nil {
		t.Error(err)
	}
	if _, err := c.NewSigner(t.Context(), new(client.Key), "weir"); err == nil {
		t.Error("the client would sign for the shared database")
	}
}
