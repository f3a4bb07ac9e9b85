package typescript

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"weir/internal/browser"
	"weir/internal/longtest"
)

// serve runs a script that serves pages until the test ends, and returns their addresses.
func serve(t *testing.T, dir string, args ...string) []string {
	t.Helper()
	server := exec.Command("node", args...)
	server.Dir, server.Stderr = dir, os.Stderr
	server.Env = append(server.Environ(), "WEIR_BINARY="+weirBinary(t))
	stdin, err := server.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stdin.Close()
		_ = server.Wait() // it has reported its errors itself
	})
	url, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatalf("the page's server did not start: %v", err)
	}
	return strings.Fields(url)
}

// TestVite opens the guide's page, which runs a verified query, under Vite's development server.
func TestVite(t *testing.T) {
	longtest.Require(t, "runs Vite and a browser")
	const vite = "/opt/weir-programs/vite/node_modules/vite"
	if _, err := os.Stat(vite); err != nil {
		t.Skip("Vite is not installed: run scripts/peers")
	}
	t.Parallel()
	dir := builtPackage(t)
	page := browser.Open(t, "")
	for _, url := range serve(t, dir, "test/browser/vite.js", vite) {
		page.Ask("Page.navigate", map[string]any{"url": url}, nil)
		page.Until(fmt.Sprintf("location.origin === %q", url))
		page.Shows("323.58, verified: true")
	}
}

// TestBrowser runs test/browser/page.js in Chromium, on another origin than the node's.
func TestBrowser(t *testing.T) {
	t.Parallel()
	dir := builtPackage(t)
	page := browser.Open(t, "")
	page.Ask("Page.navigate", map[string]any{"url": serve(t, dir, "test/browser/serve.js")[0]}, nil)
	page.Until("typeof steps === 'object'")
	for _, step := range []struct{ name, want string }{
		{"refusesWithoutToken", "AuthorizationError 28000"},
		{"writes", "1 row, verified"},
		{"getsRow", "9007199254740993 316.08"},
		{"followsWithToken", "1.50 unverified, 1.50 verified"},
		{"verifierRequests", "0"},
		{"provesQuery", "317.58 verified"},
		{"verifierRequests", "1"},
		{"refusesAlteredProof", "VerificationError XX001"},
		{"leakedGlobals", ""},
	} {
		if got := page.Run("steps." + step.name + "()"); got != step.want {
			t.Fatalf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
	for _, fault := range page.Faults() {
		t.Error(fault)
	}
}
