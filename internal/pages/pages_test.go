package pages

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/internal/longtest"
)

// readers lists the simulated readers. Each follows its pages in order, in its own sandbox.
var readers = []struct {
	name  string
	first []string // prefixes of the README.md commands to run first
	pages []string
	needs []string // required programs other than Go and sh
}{
	{
		"newcomer", nil,
		[]string{
			"README.md", "docs/start/getting-started.md", "docs/start/console.md",
			"docs/guides/programs.md",
		},
		[]string{"psql"},
	},
	{
		"loader",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/files.md", "docs/guides/sealed.md", "docs/guides/split.md"},
		nil,
	},
	{
		"gatherer",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/edge.md", "docs/guides/move-from-postgresql.md"},
		nil,
	},
	{
		"exporter",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/export.md", "docs/guides/iceberg.md"},
		nil,
	},
	{
		"follower",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/changefeeds.md"},
		[]string{"psql"},
	},
	{
		"operator",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/running.md", "docs/operations/backup.md"},
		[]string{"curl", "jq"},
	},
	{
		"watcher",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/operations/monitoring.md"},
		[]string{"curl"},
	},
	{
		"gatekeeper",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/access.md"},
		[]string{"curl", "openssl", "psql"},
	},
	{
		"custodian",
		[]string{"go install ", "export PATH="},
		[]string{
			"docs/operations/oidc.md", "docs/operations/audit-log.md", "docs/operations/certificates.md",
			"docs/operations/encrypted-backups.md",
		},
		[]string{"curl", "jq", "psql", "node", weed},
	},
	{
		"founder",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/network.md"},
		nil,
	},
	{
		"survivor",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/recovery.md", "docs/operations/checklist.md"},
		[]string{"jq", "openssl"},
	},
	{
		"maintainer",
		[]string{"go install ", "export PATH="},
		[]string{"docs/guides/changing-an-application.md"},
		[]string{"git"},
	},
	{
		"notary",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/witnesses.md"},
		[]string{"litewitness", "ssh-agent"},
	},
	{
		"keyholder",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/operations/keys.md"},
		[]string{"openssl", "softhsm2-util", "pkcs11-tool"},
	},
	{
		"signer",
		[]string{"go install ", "export PATH="},
		[]string{"docs/operations/signer.md"},
		[]string{"jq", "tmkms"},
	},
	{
		"upgrader",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/operations/upgrade.md"},
		[]string{"psql"},
	},
	{
		"analyst",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{
			"docs/sql/streams.md", "docs/sql/tables.md", "docs/sql/indexes.md", "docs/sql/objects.md",
			"docs/sql/user-functions.md",
			"docs/sql/routines.md", "docs/sql/triggers.md", "docs/sql/types.md",
			"docs/sql/retention.md", "docs/sql/queries.md", "docs/sql/row-patterns.md",
			"docs/sql/forecasting.md", "docs/sql/ranges.md",
			"docs/sql/proofs.md", "docs/sql/changing-data.md", "docs/sql/transactions.md",
			"docs/sql/sessions.md", "docs/sql/text.md", "docs/sql/time-zones.md", "docs/sql/values.md",
		},
		[]string{"psql"},
	},
	{
		"auditor",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/sql/replacing-views.md", "docs/sql/history.md", "docs/sql/policies.md"},
		[]string{"psql"},
	},
	{
		"timekeeper",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/sql/event-time.md", "docs/sql/gap-filling.md"},
		[]string{"psql"},
	},
	{
		"flink",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/flink.md"},
		[]string{"psql"},
	},
	{
		"accountant",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/sql/order.md", "docs/sql/views.md", "docs/sql/lineage.md"},
		[]string{"psql"},
	},
	{
		"modeller",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/sql/models.md", "docs/sql/lineage.md"},
		[]string{"psql"},
	},
	{
		"biller",
		[]string{"go install ", "export PATH="},
		[]string{"docs/guides/charging.md", "docs/guides/fraud.md", "docs/guides/clearing.md"},
		nil,
	},
	{
		"light",
		[]string{"go install ", "export PATH=", "weir dev"},
		[]string{"docs/guides/light.md"},
		[]string{"psql", "curl"},
	},
	{
		"measurer",
		[]string{"go install ", "export PATH="},
		[]string{"docs/reference/performance.md", "docs/concepts/consensus.md"},
		nil,
	},
}

// skipped lists the prefixes of commands that are not run as written. They must still parse, so
// they are run with --help or replaced by the given command.
var skipped = []struct{ command, instead, why string }{
	{"go test ./...", "go list ./...", "this test is one of them"},
	{"scripts/test-long", "true", "this test is one of them"},
	{"weir rollback", "", "goes back to a checkpoint, after 500 blocks; cmd/weir does, after 5"},
	{"weir diff-state", "", "needs a second home and 40 blocks; cmd/weir has them"},
	{"weir join", "", "names nodes of others"},
	{"weir status --node https://alpha", "", "names a node of others"},
	{"curl -s --cacert members.pem https://10.", "", "names nodes of others"},
	{"weir light", "", "names nodes of others"},
	{"weir edge run 'postgres:", "", "needs a database; edge/source/postgres has one"},
	{"weir edge compare", "", "the same"},
	{"weir edge cleanup", "", "the same"},
	{"psql -h db.example", "true", "the same"},
	{"weir upgrade", "", "needs a network of an older version"},
	{"weir vote", "", "needs several organisations; scripts/network-life has them"},
	{"weir org register", "", "the same"},
	{"weir validator ready", "", "the same"},
	{"weir validator leave", "", "the same"},
	{"weir bench", "", "measures for minutes"},
	{"GRANT ", "true", "its roles are those of a real network; docs/operations/running.md grants"},
}

// running lists the commands that run until the reader stops them.
var running = []string{"weir dev", "weir start"}

// alone lists the commands before which the reader must stop the running ones.
var alone = []string{
	"weir dev", "weir start", "weir testnet up", "weir prune", "weir restore",
	"weir doctor --home /srv/weir --mend",
	"go run -mod=mod ./check", "weir found --from",
}

func begins(command string, with []string) bool {
	return slices.ContainsFunc(with, func(w string) bool { return strings.HasPrefix(command, w) })
}

// TestPages runs the commands on the pages.
func TestPages(t *testing.T) {
	longtest.Require(t, "builds the binary and runs networks")
	watchSources(t)
	// The sandbox has no network access, so all modules must be downloaded first.
	if out, err := exec.Command("go", "list", "-deps", "weir/cmd/weir").CombinedOutput(); err != nil {
		t.Skipf("the modules that Weir needs are not here: %s", out)
	}
	gopath := t.TempDir() // shared by all readers, so that the binary is linked once
	for _, r := range readers {
		t.Run(r.name, func(t *testing.T) {
			for _, program := range append(r.needs, "sh") {
				if _, err := exec.LookPath(program); err != nil {
					t.Skip(err)
				}
			}
			all := slices.DeleteFunc(read(t, "README.md"), func(s step) bool {
				return !begins(s.text, r.first)
			})
			for _, p := range r.pages {
				if text, ok := preconditions[p]; ok {
					all = append(all, step{page: p, text: text})
				}
				all = append(all, read(t, p)...)
			}
			follow(t, gopath, all)
		})
	}
}

// watchSources stats every source file, so that go test does not reuse a cached result after the
// binary has changed.
func watchSources(t *testing.T) {
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && d.Name() == ".git" {
			return fs.SkipDir
		}
		if err == nil && filepath.Ext(path) == ".go" {
			_, err = os.Stat(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestEveryPageIsRead fails for pages with commands that no reader runs.
func TestEveryPageIsRead(t *testing.T) {
	known := []string{"docs/operations/halted.md"} // needs a faulty release: see TestHaltedDocument
	// The tests of the npm package run this one.
	known = append(known, "docs/guides/typescript.md")
	// The tests of the Java packages run these.
	known = append(known, "docs/guides/java.md", "docs/guides/flink-connector.md")
	// internal/drills follows these.
	known = append(known, "docs/operations/kubernetes.md", "docs/operations/runbooks.md")
	for _, r := range readers {
		known = append(known, r.pages...)
	}
	err := filepath.WalkDir("../../docs", func(path string, d fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".md" {
			return err
		}
		page := filepath.ToSlash(strings.TrimPrefix(path, filepath.FromSlash("../../")))
		if !slices.Contains(known, page) && len(read(t, page)) > 0 {
			t.Errorf("%s has commands; name it in readers", page)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// follow runs the steps in a new directory and checks their results.
func follow(t *testing.T, gopath string, all []step) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "script"), script(dir, all), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, sub := range []string{"home", "folder", "errors"} {
		if err := os.Mkdir(filepath.Join(dir, sub), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	cmd := sandbox(dir)
	if cmd == nil {
		t.Skip("there are no namespaces on " + runtime.GOOS)
	}
	cmd.Env = append(cmd.Env, environment(t, dir, gopath)...)
	var out, errOut bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errOut
	runtime.LockOSThread() // the sandbox dies with the thread that started it
	defer runtime.UnlockOSThread()
	if err := cmd.Start(); err != nil {
		t.Skipf("this machine gives no namespaces: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })() // it may have exited
	err := cmd.Wait()
	if cmd.ProcessState.ExitCode() == noSandbox {
		t.Skipf("this machine gives no room: %s", errOut.String())
	}
	if errOut.Len() > 0 || err != nil {
		t.Errorf("the shell says: %v\n%s", err, errOut.String())
	}
	checkSteps(t, dir, all, out.String())
}

// environment returns the environment of a reader who has built Weir before: warm Go caches, but an
// otherwise empty home.
func environment(t *testing.T, dir, gopath string) []string {
	caches, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Skipf("go env: %v", err)
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	// A reader's own module needs go.mod files that building Weir does not fetch.
	if out, err := exec.Command("go", "mod", "graph").CombinedOutput(); err != nil {
		t.Logf("go mod graph: %v\n%s", err, out)
	}
	f := strings.Fields(string(caches))
	return []string{
		"GOCACHE=" + f[0], "GOMODCACHE=" + f[1], "GOPATH=" + gopath, "GOBIN=",
		"GOPROXY=off", "GOSUMDB=off",
		"HOME=" + filepath.Join(dir, "home"), "CHECKOUT=" + checkout, "PSQLRC=/dev/null", "PAGER=cat",
	}
}

// noSandbox is the exit status of a sandbox that cannot be set up.
const noSandbox = 75

// The shell prints mark before the output of each step and before its exit status.
const mark = "\x1e"

// preamble substitutes the reader's directory for the checkout, in which only go is run, so that no
// page writes into the checkout.
const preamble = `cd "$DIR/folder"
go() {
	if [ "$PWD" = "$DIR/folder" ]; then (cd "$CHECKOUT" && command go "$@"); else command go "$@"; fi
}
job=
stop() { if [ "$job" ]; then kill "$job"; wait "$job"; job=; fi; }
answers() {
	for _ in $(seq 600); do
		if weir status; then return 0; fi
		kill -0 "$job" || return 1
		sleep 0.1
	done
	return 1
} >/dev/null 2>&1
`

// script returns a shell script that runs the steps.
func script(dir string, all []step) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "DIR='%s'\n%s", dir, preamble)
	for i, s := range all {
		if begins(s.text, alone) {
			b.WriteString("stop\n")
		}
		errs := fmt.Sprintf(`2>"$DIR/errors/%d"`, i)
		fmt.Fprintf(&b, "printf '%s%d '\n", mark, i)
		switch {
		case s.file != "":
			fmt.Fprintf(&b, "{ mkdir -p \"$(dirname '%s')\" && cat >'%[1]s'; } %s <<'%s'\n%s%[3]s\n",
				s.file, errs, mark, s.text)
		case begins(s.text, running):
			command := strings.TrimSuffix(uncomment(s.text), "&")
			fmt.Fprintf(&b, "%s %s >&2 &\njob=$!\nanswers\n", command, errs)
		default:
			fmt.Fprintf(&b, "{ %s\n} %s <<'%s'\n%s%[3]s\n", instead(s), errs, mark, s.in)
		}
		fmt.Fprintf(&b, "printf '%s%%d\\n' $?\n", mark)
	}
	b.WriteString("stop\n")
	return b.Bytes()
}

// uncomment removes a trailing comment from a command.
func uncomment(command string) string {
	command, _, _ = strings.Cut(command, " # ")
	return strings.TrimSpace(command)
}

// instead returns the command that is actually run for a step.
func instead(s step) string {
	for _, skip := range skipped {
		if !strings.HasPrefix(s.text, skip.command) && !strings.HasPrefix(s.in, skip.command) {
			continue
		}
		if skip.instead != "" {
			return skip.instead + " >/dev/null"
		}
		return uncomment(s.text) + " --help >/dev/null"
	}
	return s.text
}

// checkSteps compares the exit status and output of each step with the page.
func checkSteps(t *testing.T, dir string, all []step, out string) {
	parts := strings.Split(out, mark)
	if len(parts) != 2*len(all)+1 {
		t.Errorf("%d steps of %d were taken", len(parts)/2, len(all))
	}
	for i, s := range all[:len(parts)/2] {
		_, printed, _ := strings.Cut(parts[2*i+1], " ")
		if 2*i+2 == len(parts) {
			t.Errorf("%s:%d: %s\nhas not ended:\n%s", s.page, s.line, s.text, printed)
			break
		}
		status, err := strconv.Atoi(strings.TrimSpace(parts[2*i+2]))
		if err != nil || status != 0 {
			errs, _ := os.ReadFile(filepath.Join(dir, "errors", strconv.Itoa(i)))
			t.Errorf("%s:%d: %s\n%sends with status %d:\n%s%s", s.page, s.line, s.text, s.in, status,
				printed, errs)
			continue
		}
		if s.out != nil && !fits(s.out, strings.Split(strings.TrimRight(printed, "\n"), "\n")) {
			t.Errorf("%s:%d: %s\nprints\n%s\nand not, as the page says,\n%s", s.page, s.line, s.text,
				printed, strings.Join(s.out, "\n"))
		}
	}
}

// volatileOutput lists the parts of the output that differ between runs.
var volatileOutput = []struct {
	is *regexp.Regexp
	as string
}{
	{regexp.MustCompile(`\b[0-9a-fA-F]{16,}\b`), "HASH"},
	{regexp.MustCompile(`\b([0-9a-f]{4} ){9}[0-9a-f]{4}\b`), "FINGERPRINT"},
	{regexp.MustCompile(`\b\d{4}-\d\d-\d\dT[\d:.]+Z`), "TIME"},
	{regexp.MustCompile(`\b(block|height) \d+`), "$1 N"},
	{regexp.MustCompile(`\b[\d.]+ (s|bytes)\b`), "N $1"},
	{regexp.MustCompile(`\s+`), " "},
}

// fits reports whether the printed lines match those on the page. "..." matches any lines, and
// empty lines are ignored.
func fits(shown, printed []string) bool {
	plain := func(lines []string) string {
		var b strings.Builder
		for _, l := range lines {
			for _, p := range volatileOutput {
				l = p.is.ReplaceAllString(l, p.as)
			}
			if l = strings.TrimSpace(l); l != "" {
				b.WriteString(l + "\n")
			}
		}
		return b.String()
	}
	want := strings.ReplaceAll(regexp.QuoteMeta(plain(shown)), `\.\.\.`+"\n", "(.*\n)*")
	return regexp.MustCompile("^" + want + "$").MatchString(plain(printed))
}

func TestFits(t *testing.T) {
	printed := []string{" n | x ", "---+---", " 1 | 2", "(1 row, as of block 17)", "", "in 0.3 s"}
	for shown, want := range map[string]bool{
		"n | x\n---+---\n1 | 2\n(1 row, as of block 9)\nin 1.2 s": true,
		"n | x\n...\nin 0 s": true,
		"...":                true,
		"n | x":              false,
		"n | x\n---+---\n1 | 3\n(1 row, as of block 9)\nin 1.2 s": false,
		"n | x\n...\n1 | 2": false,
	} {
		if got := fits(strings.Split(shown, "\n"), printed); got != want {
			t.Errorf("%q: %v", shown, got)
		}
	}
}
