package main

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"weir/node/authn"
	"weir/node/config"
)

// TestTokens checks that each node receives only the token that is meant for it.
func TestTokens(t *testing.T) {
	home := t.TempDir()
	for _, name := range []string{"token", "a", "b"} {
		if err := os.WriteFile(filepath.Join(home, name), []byte("weir_"+name+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var shown [2]string
	var urls [2]string
	for i := range urls {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			shown[i] = strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer weir_")
			w.WriteHeader(http.StatusBadGateway) // so that the client tries the next node
		}))
		t.Cleanup(srv.Close)
		urls[i] = srv.URL
	}
	file := func(name string) string { return filepath.Join(home, name) }
	for _, c := range []struct {
		flags  []string
		shown  [2]string
		refuse string
	}{
		{nil, [2]string{"token", ""}, ""},
		{[]string{file("a")}, [2]string{"a", ""}, ""},
		{[]string{urls[1] + "=" + file("b")}, [2]string{"token", "b"}, ""},
		{[]string{file("a"), urls[1] + "/=" + file("b")}, [2]string{"a", "b"}, ""},
		{[]string{file("a"), file("b")}, [2]string{}, "names two files"},
		{[]string{"http://other.example=" + file("b")}, [2]string{}, "not given as --node"},
		{[]string{urls[0]}, [2]string{}, "write URL=FILE"},
		{[]string{"weir_abc"}, [2]string{}, "takes the name of a file"},
		{[]string{file("none")}, [2]string{}, "no such file"},
	} {
		shown = [2]string{}
		args := []string{"sql", "--home", home, "--node", urls[0], "--node", urls[1], "-c", "SELECT 1"}
		for _, f := range c.flags {
			args = append(args, "--token", f)
		}
		var out bytes.Buffer
		run(t.Context(), args, strings.NewReader(""), &out, &out, assembly{})
		if shown != c.shown || !strings.Contains(out.String(), c.refuse) {
			t.Errorf("%q: shown %q, want %q: %s", c.flags, shown, c.shown, out.String())
		}
	}
}

func TestCustomerTokenOpensNoSessionOfAnotherRole(t *testing.T) {
	home := t.TempDir()
	token, err := authn.Issuer{Role: "drivers", Key: strings.Repeat("k", 52)}.Issue("weir/ann",
		time.Now().Add(time.Hour))
	if err == nil {
		err = os.WriteFile(filepath.Join(home, "token"), []byte(token), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	srv := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(srv.Close)
	var out bytes.Buffer
	run(t.Context(), []string{"sql", "--home", home, "--node", srv.URL, "-c", "DELETE FROM trips"},
		strings.NewReader(""), &out, &out, assembly{})
	if !strings.Contains(out.String(), `only run queries with the token of customer "weir/ann"`) {
		t.Errorf("got %s", out.String())
	}
}

// TestProveReadsAsTheOwnerOfTheHome checks who a node takes weir prove for, without a token.
func TestProveReadsAsTheOwnerOfTheHome(t *testing.T) {
	weir := func(args ...string) string {
		var out bytes.Buffer
		run(t.Context(), args, strings.NewReader(""), &out, &out, assembly{})
		return out.String()
	}
	own, other := t.TempDir(), t.TempDir()
	weir("init", "--home", own)
	weir("init", "--home", other)
	node, err := authn.Open(own, &config.Access{TrustLocal: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	var role string
	serve := func() string {
		srv := httptest.NewServer(node.Handler(http.HandlerFunc(
			func(w http.ResponseWriter, r *http.Request) {
				role = authn.Role(r.Context())
				w.WriteHeader(http.StatusBadRequest)
			})))
		t.Cleanup(srv.Close)
		return srv.URL
	}
	address, elsewhere := serve(), serve()
	for _, home := range []string{own, other} {
		file := filepath.Join(home, "config", "weir.toml")
		text, _ := os.ReadFile(file)
		text = regexp.MustCompile(`(?m)^http = .*`).ReplaceAll(text,
			[]byte(`http = "`+strings.TrimPrefix(address, "http://")+`"`))
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range [][3]string{{own, address, "weir"}, {own, elsewhere, ""}, {other, address, ""}} {
		role = "no request"
		out := weir("prove", "--home", c[0], "--node", c[1], "TABLE t", "-o", filepath.Join(own, "p"))
		if role != c[2] {
			t.Errorf("%q: the role is %q: %s", c, role, out)
		}
	}
}
