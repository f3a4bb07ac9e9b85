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

// FORMER PACKAGE published tries what scripts/publish-as writes, as somebody who has never seen
// this checkout: go get, go install and a program of one's own.

// path is one that go fetches with git alone. git reads it from a folder, and nothing else.
const path = "github.com/them/weir"

// program verifies an answer, or rather tells what is wrong with one.
const program = `package main

import (
	"fmt"

	"` + path + `/client/verdict"
)

func main() {
	_, err := verdict.Judge([]byte("no evidence"), verdict.Options{})
	fmt.Println(err)
}
`

// TestPublished publishes the repository under a path of its own in a git repository, and uses it
// from outside.
func TestPublished(t *testing.T) {
	longtest.Require(t, "compiles a second copy of the repository")
	for _, tool := range []string{"git", "perl", "tar"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("scripts/publish-as needs %s", tool)
		}
	}
	origin, home := t.TempDir(), t.TempDir()
	version := fmt.Sprintf("v0.0.%d", time.Now().Unix()) // of which nothing is in the module cache
	publishedDo(t, "", nil, "../../scripts/publish-as", path, origin)
	publishedDo(t, origin, nil, "git", "init", "-q")
	publishedDo(t, origin, nil, "git", "add", "-A")
	publishedDo(t, origin, nil, "git", "-c", "user.name=them", "-c", "user.email=them@example.org",
		"commit", "-qm", "Weir")
	publishedDo(t, origin, nil, "git", "tag", version)

	// What Weir depends on is in the module cache, since this test was built with it. Another module
	// also reads go.mod files that no build needs.
	publishedDo(t, "", nil, "go", "mod", "graph")
	cache := strings.TrimSpace(publishedDo(t, "", nil, "go", "env", "GOMODCACHE"))
	t.Cleanup(func() { forget(t, cache) })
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
	publishedDo(t, own, env, "go", "mod", "init", "example.org/own")
	publishedDo(t, own, env, "go", "get", path+"/client/verdict@"+version)
	if out := publishedDo(t, own, env, "go", "run", "."); !strings.HasPrefix(out, "refused") {
		t.Errorf("the program says %q", out)
	}
	// links faster
	publishedDo(t, home, env, "go", "install", "-ldflags=-s", path+"/cmd/weir@"+version)

	// go has made a zip of the module, in the layout of a proxy: from there it comes without git.
	proxy := filepath.Join(home, "proxy")
	module := filepath.FromSlash(path)
	err := os.CopyFS(filepath.Join(proxy, module), os.DirFS(filepath.Join(cache, "cache", "download",
		module)))
	if err != nil {
		t.Fatal(err)
	}
	forget(t, cache)
	env = append(env, "GOPRIVATE=", "GIT_ALLOW_PROTOCOL=none", "GOBIN="+filepath.Join(home, "zip"),
		"GOPROXY=file://"+filepath.ToSlash(proxy)+",file://"+filepath.ToSlash(cache)+"/cache/download")
	publishedDo(t, home, env, "go", "install", "-ldflags=-s", path+"/cmd/weir@"+version)
	out := publishedDo(t, home, []string{"HOME=" + home}, filepath.Join(home, "zip", "weir"), "demo")
	if !strings.Contains(out, "flipped: refused") {
		t.Errorf("weir demo says %s", out)
	}
}

// forget takes what was published out of the module cache.
func forget(t *testing.T, cache string) {
	t.Helper()
	them := filepath.Dir(filepath.FromSlash(path))
	gone := []string{filepath.Join(cache, them), filepath.Join(cache, "cache", "download", them)}
	infos, err := filepath.Glob(filepath.Join(cache, "cache", "vcs", "*.info"))
	if err != nil {
		t.Error(err)
	}
	for _, f := range infos { // it names the repository beside it
		if b, err := os.ReadFile(f); err == nil && bytes.Contains(b, []byte(path)) {
			gone = append(gone, f, strings.TrimSuffix(f, ".info"), strings.TrimSuffix(f, "info")+"lock")
		}
	}
	for _, f := range gone {
		err := filepath.WalkDir(f, func(at string, d fs.DirEntry, err error) error {
			if err != nil || !d.IsDir() {
				return err
			}
			return os.Chmod(at, 0o700) // modules are kept without the right to write
		})
		if err = errors.Join(err, os.RemoveAll(f)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Error(err)
		}
	}
}

// publishedDo runs a command and returns what it prints.
func publishedDo(t *testing.T, dir string, env []string, name string, args ...string) string {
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
