package release

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

// This file tests the output of scripts/publish-as from the viewpoint of a user without this
// checkout: go get, go install, and a program that imports the module.

// path is a module path that go fetches with plain git, which the test redirects to a local
// directory.
const path = "github.com/them/weir"

// program is a user's program that calls the verifier and prints why a proof is invalid.
const program = `package main

import (
	"fmt"

	"` + path + `/client/verdict"
)

func main() {
	_, err := verdict.Verify([]byte("no evidence"), verdict.Options{})
	fmt.Println(err)
}
`

// TestPublished publishes the module under another path in a git repository, and uses it from
// outside.
func TestPublished(t *testing.T) {
	longtest.RequireAll(t, "compiles a second copy of the repository")
	for _, tool := range []string{"git", "perl", "tar"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("scripts/publish-as needs %s", tool)
		}
	}
	origin, home := t.TempDir(), t.TempDir()
	version := fmt.Sprintf("v0.0.%d", time.Now().Unix()) // not yet in the module cache
	runIn(t, "", nil, "../../scripts/publish-as", path, origin)
	runIn(t, origin, nil, "git", "init", "-q")
	runIn(t, origin, nil, "git", "add", "-A")
	runIn(t, origin, nil, "git", "-c", "user.name=them", "-c", "user.email=them@example.org",
		"commit", "-qm", "Weir")
	runIn(t, origin, nil, "git", "tag", version)

	// Weir's dependencies are in the module cache, since this test was built with them. An importing
	// module also reads go.mod files that no build needs.
	runIn(t, "", nil, "go", "mod", "graph")
	cache := strings.TrimSpace(runIn(t, "", nil, "go", "env", "GOMODCACHE"))
	t.Cleanup(func() { removeFromCache(t, cache) })
	env := []string{
		"GOPROXY=file://" + filepath.ToSlash(cache) + "/cache/download", "GOPRIVATE=" + path,
		"GOSUMDB=off", "GOBIN=" + filepath.Join(home, "bin"), "GOWORK=off", "GIT_ALLOW_PROTOCOL=file",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + filepath.ToSlash(origin) + ".insteadOf",
		"GIT_CONFIG_VALUE_0=https://" + path,
	}
	own := filepath.Join(home, "own")
	if err := os.Mkdir(own, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(own, "main.go"), []byte(program), 0o600); err != nil {
		t.Fatal(err)
	}
	runIn(t, own, env, "go", "mod", "init", "example.org/own")
	runIn(t, own, env, "go", "get", path+"/client/verdict@"+version)
	if out := runIn(t, own, env, "go", "run", "."); !strings.HasPrefix(out, "refused") {
		t.Errorf("the program says %q", out)
	}
	// links faster
	runIn(t, home, env, "go", "install", "-ldflags=-s", path+"/cmd/weir@"+version)

	// go has zipped the module in the layout of a proxy, from which it can be fetched without git.
	proxy := filepath.Join(home, "proxy")
	module := filepath.FromSlash(path)
	err := os.CopyFS(filepath.Join(proxy, module), os.DirFS(filepath.Join(cache, "cache", "download",
		module)))
	if err != nil {
		t.Fatal(err)
	}
	removeFromCache(t, cache)
	env = append(env, "GOPRIVATE=", "GIT_ALLOW_PROTOCOL=none", "GOBIN="+filepath.Join(home, "zip"),
		"GOPROXY=file://"+filepath.ToSlash(proxy)+",file://"+filepath.ToSlash(cache)+"/cache/download")
	runIn(t, home, env, "go", "install", "-ldflags=-s", path+"/cmd/weir@"+version)
	out := runIn(t, home, []string{"HOME=" + home}, filepath.Join(home, "zip", "weir"), "demo")
	if !strings.Contains(out, "flipped: refused") {
		t.Errorf("weir demo says %s", out)
	}
}

// removeFromCache removes the published module from the module cache.
func removeFromCache(t *testing.T, cache string) {
	t.Helper()
	them := filepath.Dir(filepath.FromSlash(path))
	gone := []string{filepath.Join(cache, them), filepath.Join(cache, "cache", "download", them)}
	infos, err := filepath.Glob(filepath.Join(cache, "cache", "vcs", "*.info"))
	if err != nil {
		t.Error(err)
	}
	for _, f := range infos { // it names the cached repository next to it
		if b, err := os.ReadFile(f); err == nil && bytes.Contains(b, []byte(path)) {
			gone = append(gone, f, strings.TrimSuffix(f, ".info"), strings.TrimSuffix(f, "info")+"lock")
		}
	}
	for _, f := range gone {
		err := filepath.WalkDir(f, func(at string, d fs.DirEntry, err error) error {
			if err != nil || !d.IsDir() {
				return err
			}
			return os.Chmod(at, 0o700) // the module cache is read-only
		})
		if err = errors.Join(err, os.RemoveAll(f)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Error(err)
		}
	}
}

// runIn runs a command in dir with extra environment variables, and returns its output.
func runIn(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %v: %v\n%s%s", name, args, err, out.String(), errOut.String())
	}
	return out.String()
}
