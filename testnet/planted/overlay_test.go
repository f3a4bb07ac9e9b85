package planted

import (
	"encoding/json"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = "../.."

var packageClause = regexp.MustCompile(`(?m)^package \w+`)

// edit replaces a text that occurs once in a source file. The new text can read the variable
// planted, which has the name of the active bug.
type edit struct{ file, old, new string }

func (e edit) apply(t *testing.T, source string) string {
	t.Helper()
	if n := strings.Count(source, e.old); n != 1 {
		t.Fatalf("%s has %q %d times: update the edit", e.file, e.old, n)
	}
	return strings.Replace(source, e.old, e.new, 1)
}

// editedSources returns the contents of the files that differ from the repository's, by path.
func editedSources(t *testing.T, edits []edit) map[string]string {
	sources := map[string]string{}
	for _, e := range edits {
		if sources[e.file] == "" {
			b, err := os.ReadFile(filepath.Join(root, e.file))
			if err != nil {
				t.Fatal(err)
			}
			sources[e.file] = string(b)
		}
		sources[e.file] = e.apply(t, sources[e.file])
		sources[path.Dir(e.file)+"/planted.go"] = packageClause.FindString(sources[e.file]) +
			"\nimport \"os\"\nvar planted = os.Getenv(\"WEIR_PLANTED\")\n"
	}
	return sources
}

// build compiles test binaries from edited sources.
type build struct {
	dir, overlay string
}

func newBuild(t *testing.T, edits []edit) build {
	b, replace := build{dir: t.TempDir()}, map[string]string{}
	write := func(name string, content []byte) string {
		name = filepath.Join(b.dir, strings.ReplaceAll(name, "/", "-"))
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	for file, source := range editedSources(t, edits) {
		replace[file] = write(file, []byte(source))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	b.overlay = write("overlay.json", overlay)
	return b
}

// run runs the tests of a package with a bug, and returns their output, and an error if they fail.
func (b build) run(t *testing.T, bug, pkg string, args ...string) (string, error) {
	t.Helper()
	binary := filepath.Join(b.dir, path.Base(pkg)+".test")
	if _, err := os.Stat(binary); err != nil {
		compile := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-s",
			"-overlay", b.overlay, "-o", binary, "./"+pkg)
		compile.Dir = root
		if out, err := compile.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	run := exec.CommandContext(t.Context(), binary, append(args, "-test.failfast")...)
	run.Dir, run.Env = filepath.Join(root, pkg), append(os.Environ(), "WEIR_PLANTED="+bug)
	out, err := run.CombinedOutput()
	return string(out), err
}

// expect checks, in a subtest, that the tests of a package fail with a bug and show its symptom.
func (b build) expect(t *testing.T, bug, symptom, pkg string, args ...string) {
	t.Run(bug, func(t *testing.T) {
		out, err := b.run(t, bug, pkg, args...)
		if err == nil || !regexp.MustCompile(symptom).MatchString(out) {
			t.Fatalf("the search does not report %s: %v\n%s", symptom, err, out)
		}
		t.Logf("%.600s", out)
	})
}
