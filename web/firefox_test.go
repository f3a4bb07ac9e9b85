package web_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"weir/internal/longtest"
	"weir/internal/proxytest"
)

// Firefox lacks the protocol by which the other tests drive Chromium, so a proxy adds a script to
// the page, which uses the console and reports back.
func TestInFirefox(t *testing.T) {
	longtest.Require(t, "drives a browser")
	firefox, err := exec.LookPath("firefox-esr")
	if err != nil {
		t.Skip("Firefox is not installed")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n, keys := startJointBills(t)
	files := map[string]string{}
	for name, path := range map[string]string{
		"genesis": n.GenesisFile(), "key": keyFile(t, keys["weir"], false),
		"script": "testdata/firefox.mjs",
	} {
		text, err := os.ReadFile(path)
		check(err)
		files[name] = string(text)
	}
	given, err := json.Marshal(files)
	check(err)

	proxy, report := proxytest.New(t, n.URL()), make(chan string, 1)
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the page has gone
	mux := http.NewServeMux()
	mux.Handle("/", proxy)
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, r *http.Request) {
		page := httptest.NewRecorder()
		r.Header.Del("Accept-Encoding")
		proxy.ServeHTTP(page, r)
		w.Header().Set("Content-Security-Policy", page.Header().Get("Content-Security-Policy"))
		_, _ = w.Write(bytes.Replace(page.Body.Bytes(), []byte("</head>"),
			[]byte(`<script type="module" src="test.js"></script></head>`), 1))
	})
	mux.HandleFunc("/test.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		fmt.Fprintf(w, "%s\nuse(%s);", files["script"], given)
	})
	mux.HandleFunc("/report", func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		report <- string(text)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	startFirefox(t, firefox, server.URL)
	select {
	case got := <-report:
		if got != "ok" {
			t.Error(got)
		}
	case <-time.After(10 * time.Minute):
		t.Error("the page has not reported")
	}
}

// startFirefox shows an address until the test ends.
func startFirefox(t *testing.T, firefox, address string) {
	// Whatever Firefox asks of other hosts ends at a proxy that refuses it.
	refuser := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(refuser.Close)
	host, port, _ := net.SplitHostPort(refuser.Listener.Addr().String())
	profile, settings := t.TempDir(), `user_pref("network.proxy.type", 1);`
	for _, scheme := range []string{"http", "ssl"} {
		settings += fmt.Sprintf("\nuser_pref(\"network.proxy.%s\", %q);"+
			"\nuser_pref(\"network.proxy.%[1]s_port\", %[3]s);", scheme, host, port)
	}
	if err := os.WriteFile(filepath.Join(profile, "user.js"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), firefox, "--headless", "--profile", profile, address)
	cmd.Env, cmd.Stderr = append(os.Environ(), "HOME="+profile), io.Discard
	cmd.WaitDelay = time.Minute // its children keep the pipe, and write to the profile, until they end
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
}
