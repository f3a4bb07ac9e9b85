package java

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"weir/internal/longtest"
	"weir/testnet"
	"weir/testnet/liar"
)

// These are installed by scripts/peers.
const (
	repository = "/opt/weir-programs/java"
	flinkJars  = "/opt/weir-programs/flink"
)

// workDir has the weir executable and a built copy of the projects, which all tests share.
var workDir string

func TestMain(m *testing.M) {
	var err error
	if workDir, err = os.MkdirTemp("", "weir-java"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(workDir)
	m.Run()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// command returns a command that finds weir, and the dependencies that scripts/peers has installed.
func command(dir, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	options := "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
	if exists(repository) {
		options += " -Dmaven.repo.local=" + repository
	}
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), options, "WEIR_BINARY="+filepath.Join(workDir, "weir"))
	return cmd
}

func run(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
	}
	return string(out)
}

// build returns Maven's output if it fails.
var build = sync.OnceValues(func() (string, error) {
	for _, dir := range []string{"java", "docs/spec/vectors", "node/testdata/v3"} {
		if err := os.CopyFS(filepath.Join(workDir, dir), os.DirFS("../"+dir)); err != nil {
			return "", err
		}
	}
	out, err := command(workDir, "mvn", "-B", "-q", "-o", "-f", "java", "-DskipTests", "package").
		CombinedOutput()
	if err == nil {
		out, err = exec.Command("go", "build", "-o", workDir, "weir/cmd/weir").CombinedOutput()
	}
	return string(out), err
})

// built returns the connector's jar, which includes the library, or skips the test.
func built(t testing.TB) string {
	t.Helper()
	for _, program := range []string{"mvn", "javac"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed", program)
		}
	}
	out, err := build()
	skipWithoutDependencies(t, out)
	jars, _ := filepath.Glob(filepath.Join(workDir, "java/flink/target/weir-flink-*.jar"))
	if err != nil || len(jars) == 0 {
		t.Fatalf("%v\n%s", err, out)
	}
	return jars[0]
}

func skipWithoutDependencies(t testing.TB, mavenOutput string) {
	if strings.Contains(mavenOutput, "in offline mode") && !exists(repository) {
		t.Skip("the dependencies are not installed: run mvn -f java package, or scripts/peers")
	}
}

func TestLibrary(t *testing.T) {
	t.Parallel()
	built(t)
	out, err := command(workDir, "mvn", "-B", "-o", "-f", "java/client", "surefire:test").
		CombinedOutput()
	skipWithoutDependencies(t, string(out))
	if err != nil || !regexp.MustCompile(`Tests run: [1-9]`).Match(out) {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestRefusesTheSameMutantsAsGo(t *testing.T) {
	longtest.Require(t, "verifies many altered proofs")
	t.Parallel()
	liar.CheckMutants(t, command("", "java", "-cp", built(t), "testdata/Verdicts.java"), true)
}

func TestClientRefusesEveryLie(t *testing.T) {
	t.Parallel()
	client := command("", "java", "-cp", built(t), "testdata/AskLiar.java")
	liar.StartNewest(t).CheckProgram(t, client, liar.Call, liar.Rows, liar.Group, liar.Feed)
}

func TestClientRefusesLiesAboutAttestedAnswers(t *testing.T) {
	t.Parallel()
	client := command("", "java", "-cp", built(t), "testdata/AskLiar.java")
	liar.StartAttesting(t).CheckProgram(t, client, liar.Query, liar.Current, liar.Subject,
		liar.Agreed, liar.Approved)
}

func TestFlinkCluster(t *testing.T) {
	longtest.Require(t, "runs a Flink cluster and four validators")
	t.Parallel()
	if !exists(flinkJars) {
		t.Skip("Flink is not installed: run scripts/peers")
	}
	dir := t.TempDir()
	path := strings.Join([]string{flinkJars + "/*", built(t), dir}, string(os.PathListSeparator))
	run(t, command("", "javac", "-proc:none", "-cp", path, "-d", dir, "testdata/Cluster.java",
		"testdata/FlinkCheck.java", "client/src/test/java/weir/testing/TestNetwork.java",
		"client/src/test/java/weir/testing/Proxy.java"))
	t.Log(run(t, command("", "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", path,
		"FlinkCheck", dir, "../docs/guides/flink-connector.md")))
}

// testNetwork is a network of processes of the weir executable.
type testNetwork struct{ dir, url, genesis, key string }

func startNetwork(t testing.TB, dir string, nodes int) testNetwork {
	weir := filepath.Join(workDir, "weir")
	ports, err := testnet.RandomPorts(nodes)
	must(t, err)
	run(t, command("", weir, "testnet", "up", "--dir", dir, "-n", fmt.Sprint(nodes),
		"--base-port", fmt.Sprint(ports.PG)))
	t.Cleanup(func() { run(t, command("", weir, "testnet", "down", "--dir", dir)) })
	return testNetwork{
		dir, fmt.Sprint("http://127.0.0.1:", ports.HTTP),
		filepath.Join(dir, "node0/config/genesis.json"), filepath.Join(dir, "keys/weir.json"),
	}
}

// TestGuide follows the guide in a new directory. Only the node's address and home differ.
func TestGuide(t *testing.T) {
	longtest.Require(t, "builds a new Maven project")
	t.Parallel()
	if built(t); !exists(repository) {
		t.Skip("the guide would install into your Maven repository: run scripts/peers")
	}
	n, project, checkout := startNetwork(t, t.TempDir(), 1), t.TempDir(), t.TempDir()
	page, err := os.ReadFile("../docs/guides/java.md")
	must(t, err)
	must(t, os.CopyFS(filepath.Join(checkout, "java"), os.DirFS(".")))
	must(t, os.Symlink(filepath.Join(n.dir, "node0/config"), filepath.Join(n.dir, "config")))
	must(t, os.MkdirAll(filepath.Join(project, "src/main/java"), 0o755))
	text := strings.NewReplacer("http://localhost:9348", n.url, "$HOME/.weir/dev", n.dir,
		"$WEIR", checkout).Replace(string(page))
	files := map[string]string{"xml": "pom.xml", "java": "src/main/java/Meters.java"}
	var last string
	for _, block := range regexp.MustCompile("(?s)```(sh|xml|java)\n(.*?)```").
		FindAllStringSubmatch(text, -1) {
		if file := files[block[1]]; file != "" {
			must(t, os.WriteFile(filepath.Join(project, file), []byte(block[2]), 0o644))
		} else if last = block[2]; !strings.Contains(last, "Meters") {
			run(t, command(project, "sh", "-c", last))
		}
	}
	for range 2 {
		if out := run(t, command(project, "sh", "-c", last)); !strings.Contains(out,
			"{meter=7, kwh=3.750} is verified") {
			t.Error(out)
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
