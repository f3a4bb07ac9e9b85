package release

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"weir/internal/longtest"
)

const (
	top   = "../.."
	tools = top + "/packaging/tools"
)

// TestRelease builds a release for this platform and inspects its files.
func TestRelease(t *testing.T) {
	longtest.Require(t, "builds the programs as they are released, and packs them")
	platform := runtime.GOOS + "/" + runtime.GOARCH
	if platform != "linux/amd64" && platform != "linux/arm64" {
		t.Skipf("a release has no Debian package for %s", platform)
	}
	for _, tool := range []string{"git", "dpkg-deb", "zip", "python3", "npm", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("scripts/release needs %s", tool)
		}
	}
	if out, err := exec.Command("git", "rev-parse", "HEAD").CombinedOutput(); err != nil {
		t.Skipf("this is no clone: %s", out)
	}
	if out, err := tool("tool", "cyclonedx-gomod", "version").CombinedOutput(); err != nil {
		t.Skipf("the module github.com/CycloneDX/cyclonedx-gomod cannot be had here: %s", out)
	}
	watchSources(t)
	version, dir := version(t), t.TempDir()
	release(t, "-o", dir, "-p", platform, version)

	name := "weir-" + version + "-linux-" + runtime.GOARCH
	deb := "weir_" + version + "_" + runtime.GOARCH + ".deb"
	wheel := wheelName(version)
	want := []string{
		"weir-sql-" + version + ".tgz",
		"dbt_weir-" + version + "-py3-none-any.whl",
		"weir-client-" + version + ".jar", "weir-client-" + version + "-sources.jar",
		"weir-client-" + version + "-javadoc.jar", "weir-client-" + version + ".pom",
		"weir-parent-" + version + ".pom", "weir-flink-" + version + ".jar",
		name + ".cdx.json", name + ".tar.gz",
		strings.Replace(name, "weir", "weir-bench", 1) + ".cdx.json",
		strings.Replace(name, "weir", "weir-edge", 1) + ".cdx.json", deb, wheel,
	}
	slices.Sort(want)
	if got := sums(t, dir); !slices.Equal(got, want) {
		t.Errorf("SHA256SUMS has %q, want %q", got, want)
	}
	archive, err := os.ReadFile(filepath.Join(dir, name+".tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	packed := unpack(t, plain)
	for _, f := range []string{
		"LICENSE", "LICENSES-THIRD-PARTY", "NOTICE", "README.md", "docs/start/installing.md",
		"man/weir.1", "site/index.html", "site/search.js", "site/assets/LICENSES.txt",
		"weir-bench", "completions/weir.bash", "container/Dockerfile", "container/compose.yaml",
		"helm/weir/alerts.yml",
	} {
		if len(packed[name+"/"+f]) == 0 {
			t.Errorf("the archive has no %s", f)
		}
	}
	program := packed[name+"/weir"]
	checkSBOM(t, filepath.Join(dir, name+".cdx.json"), program)
	file := filepath.Join(dir, "weir")
	if err := os.WriteFile(file, program, 0o700); err != nil {
		t.Fatal(err)
	}
	if out := do(t, file, "version"); !strings.HasPrefix(out, "weir "+version+",") {
		t.Errorf("weir version says %q", out)
	}
	checkDebian(t, filepath.Join(dir, deb), version, program)
	checkWheel(t, filepath.Join(dir, wheel), program)
}

// release runs scripts/release without a vulnerability database, of which it must warn.
func release(t *testing.T, args ...string) {
	t.Setenv("WEIR_VULNDB", unreachableDB)
	out := do(t, top+"/scripts/release", args...)
	if !regexp.MustCompile(`WARNING: .*NOT CHECKED.*\n$`).MatchString(out) {
		t.Errorf("the output does not end with a warning:\n%s", out)
	}
}

// wheelName returns the name of the Python wheel for Linux on this architecture.
func wheelName(version string) string {
	machine := map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH]
	return "weir_sql-" + version + "-py3-none-manylinux_2_17_" + machine + ".musllinux_1_1_" +
		machine + ".whl"
}

// checkWheel checks that a wheel contains the released program.
func checkWheel(t *testing.T, wheel string, program []byte) {
	t.Helper()
	files, err := zip.OpenReader(wheel)
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	if got, err := fs.ReadFile(files, "weir/bin/weir"); err != nil || !bytes.Equal(got, program) {
		t.Errorf("the program in the wheel is not that of the archive: %v", err)
	}
}

// checkDebian inspects a Debian package.
func checkDebian(t *testing.T, deb, version string, program []byte) {
	t.Helper()
	if got := do(t, "dpkg-deb", "-f", deb, "Version"); strings.TrimSpace(got) != version {
		t.Errorf("the package has version %q", got)
	}
	has := unpack(t, strings.NewReader(do(t, "dpkg-deb", "--fsys-tarfile", deb)))
	if !bytes.Equal(has["./usr/bin/weir"], program) {
		t.Error("the program in the package is not that of the archive")
	}
	for _, f := range []string{
		"lib/systemd/system/weir.service", "share/man/man1/weir.1.gz", "share/doc/weir/copyright",
		"share/bash-completion/completions/weir", "share/doc/weir/LICENSES-THIRD-PARTY",
	} {
		if len(has["./usr/"+f]) == 0 {
			t.Errorf("the package has no %s", f)
		}
	}
}

// sums checks SHA256SUMS and returns the file names in it, in order.
func sums(t *testing.T, dir string) (names []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "SHA256SUMS"))
	if err != nil {
		t.Fatal(err)
	}
	for l := range strings.Lines(string(text)) {
		sum, name, _ := strings.Cut(strings.TrimSpace(l), "  ") // the format that sha256sum -c expects
		b, err := os.ReadFile(filepath.Join(dir, name))
		if got := sha256.Sum256(b); err != nil || hex.EncodeToString(got[:]) != sum {
			t.Errorf("SHA256SUMS is wrong about %q: %v", name, err)
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// unpack returns the files of an archive.
func unpack(t *testing.T, from io.Reader) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	for r := tar.NewReader(from); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		if h.Uid != 0 || h.Uname != "" && h.Uname != "root" {
			t.Errorf("%s belongs to %d, %s", h.Name, h.Uid, h.Uname)
		}
		if files[h.Name], err = io.ReadAll(r); err != nil {
			t.Fatal(err)
		}
	}
}

// checkSBOM checks that a software bill of materials lists every module of a binary.
func checkSBOM(t *testing.T, file string, program []byte) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var bill struct {
		BOMFormat  string
		Components []struct{ Name, Version string }
	}
	if err := json.Unmarshal(text, &bill); err != nil || bill.BOMFormat != "CycloneDX" {
		t.Fatalf("%s is a bill of format %q: %v", filepath.Base(file), bill.BOMFormat, err)
	}
	versions := map[string]string{}
	for _, c := range bill.Components {
		versions[c.Name] = c.Version
	}
	info, err := buildinfo.Read(bytes.NewReader(program))
	if err != nil {
		t.Fatal(err)
	}
	if len(info.Deps) == 0 {
		t.Error("the program names no modules")
	}
	for _, m := range info.Deps {
		if versions[m.Path] != m.Version {
			t.Errorf("the bill has %s %q, the program %s", m.Path, versions[m.Path], m.Version)
		}
	}
}

// TestManifests parses the container manifests with the parsers of the tools that consume them.
func TestManifests(t *testing.T) {
	longtest.Require(t, "compiles the types of the Kubernetes API")
	// Those parsers are 100 MB of modules that no other test needs.
	if out, err := tool("list", "-deps", "./manifests").CombinedOutput(); err != nil {
		t.Skipf("bring the modules with: go -C packaging/tools mod download\n%s", out)
	}
	watchSources(t)
	if out, err := tool("run", "./manifests", "../container").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

var named = regexp.MustCompile(`weir[-_:](\d+\.\d+\.\d+)`)

// TestVersions checks that the user documentation names the files of this version.
func TestVersions(t *testing.T) {
	page, err := os.ReadFile(top + "/docs/start/installing.md")
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	for _, m := range named.FindAllStringSubmatch(string(page), -1) {
		found[m[1]] = true
	}
	if want := version(t); len(found) != 1 || !found[want] {
		t.Errorf("docs/start/installing.md names versions %v, not %s alone",
			slices.Sorted(maps.Keys(found)), want)
	}
}

// version returns node.Version. It reads the source, so that this test need not link the node.
func version(t *testing.T) string {
	t.Helper()
	files, err := filepath.Glob(top + "/node/*.go")
	if err != nil {
		t.Fatal(err)
	}
	is := regexp.MustCompile(`(?m)^const Version = "(.*)"$`)
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		if m := is.FindSubmatch(text); m != nil {
			return string(m[1])
		}
	}
	t.Fatal("the package node has no Version")
	return ""
}

// watchSources stats every input of a release, so that go test does not reuse a cached result after
// one has changed.
func watchSources(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == ".git" || d.Name() == "bin") {
			return fs.SkipDir
		}
		if err == nil {
			_, err = os.Stat(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// tool returns a go command that runs in the module of the release tools.
func tool(args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	cmd.Dir = tools
	if args[0] != "tool" {
		cmd.Env = append(os.Environ(), "GOPROXY=off")
	}
	return cmd
}

// do runs a command and returns its output.
func do(t *testing.T, name string, args ...string) string {
	t.Helper()
	var out, errOut bytes.Buffer
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stdout, cmd.Stderr = &out, &errOut
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %v: %v\n%s%s", name, args, err, out.String(), errOut.String())
	}
	return out.String()
}
