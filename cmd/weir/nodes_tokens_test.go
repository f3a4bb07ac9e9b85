package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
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
