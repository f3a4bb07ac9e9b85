package typescript

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"weir/internal/longtest"
	"weir/web/verify/verifytest"
)

// workDir holds the built package, the verifier and the weir executable, which all tests share.
var workDir string

func TestMain(m *testing.M) {
	var err error
	if workDir, err = os.MkdirTemp("", "weir-typescript"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(workDir)
	// Every build of the package takes the verifier from there, including those that npm starts.
	if err := os.Setenv("WEIR_VERIFIER_DIR", workDir); err != nil {
		panic(err)
	}
	m.Run()
}

func TestQuick(t *testing.T) { nodeTest(t, "test/*.test.js") }

func TestLong(t *testing.T) {
	longtest.Require(t, "runs networks behind a faulty proxy")
	nodeTest(t, "test/long/*.test.js")
}

// nodeTest runs the test files of the package that match a pattern.
func nodeTest(t *testing.T, pattern string) {
	t.Parallel()
	dir := builtPackage(t)
	files, err := fs.Glob(os.DirFS(dir), pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no tests match %s: %v", pattern, err)
	}
	// The timeout ends a test that hangs, and names it, long before go test gives up.
	args := append([]string{
		"--test", "--test-reporter=spec", "--test-concurrency=2",
		"--test-timeout=900000",
	}, files...)
	t.Log(run(t, dir, "node", args...))
}

// run runs a program in dir, with WEIR_BINARY set, and returns its output.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "WEIR_BINARY="+weirBinary(t))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, args, err, out)
	}
	return string(out)
}

var buildWeir = sync.OnceValues(func() (string, error) {
	if binary := os.Getenv("WEIR_BINARY"); binary != "" {
		return binary, nil
	}
	out, err := exec.Command("go", "build", "-o", workDir, "weir/cmd/weir").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build weir: %w\n%s", err, out)
	}
	return filepath.Join(workDir, "weir"), nil
})

// weirBinary returns the executable that WEIR_BINARY names, or else builds one.
func weirBinary(t *testing.T) string {
	t.Helper()
	binary, err := buildWeir()
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// nodeModules returns the directory with the package's dependencies, or "" if there is none.
func nodeModules() string {
	for _, dir := range []string{"node_modules", "/opt/weir-programs/typescript/node_modules"} {
		if _, err := os.Stat(filepath.Join(dir, "typescript")); err == nil {
			dir, _ = filepath.Abs(dir)
			return dir
		}
	}
	return ""
}

// buildPackage builds a copy of the package, next to links to the rest of the repository.
var buildPackage = sync.OnceValues(func() (string, error) {
	root, dir := filepath.Join(workDir, "checkout"), filepath.Join(workDir, "checkout", "typescript")
	for _, name := range []string{"src", "test", "scripts"} {
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(name)); err != nil {
			return "", err
		}
	}
	for _, name := range []string{"package.json", "tsconfig.json", "README.md"} {
		text, err := os.ReadFile(name)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), text, 0o644)
		}
		if err != nil {
			return "", err
		}
	}
	if err := os.Symlink(nodeModules(), filepath.Join(dir, "node_modules")); err != nil {
		return "", err
	}
	if err := linkRepository(root); err != nil {
		return "", err
	}
	if err := verifytest.Build(workDir); err != nil {
		return "", err
	}
	out, err := exec.Command("node", filepath.Join(dir, "scripts", "build.js")).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build the package: %w\n%s", err, out)
	}
	return dir, nil
})

// linkRepository links to the repository's other files from dir.
func linkRepository(dir string) error {
	repository, err := filepath.Abs("..")
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(repository)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if name := entry.Name(); name != "typescript" && name != ".git" {
			if err := os.Symlink(filepath.Join(repository, name), filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// builtPackage returns the directory of the built package, or skips the test.
func builtPackage(t *testing.T) string {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("Node is not installed")
	}
	if nodeModules() == "" {
		t.Skip("the package's dependencies are not installed: run npm install in typescript/, " +
			"or scripts/peers")
	}
	dir, err := buildPackage()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
