package drills

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"weir/internal/longtest"
)

// drills lists the scripts with the peers that they need. Only the first is among the long tests.
var drills = [][]string{
	{"views", "prometheus"},
	{"quorum", "prometheus"},
	{"links", "prometheus"},
	{"security", "prometheus", "tmkms", "litewitness"},
	{"chart_signer", "helm", "kubernetes", "tmkms"},
	{"chart", "prometheus", "helm", "kubernetes"},
	{"manifests", "kubernetes"},
}

// peer returns the directory with the programs of a peer, or skips the test.
func peer(t *testing.T, name string) string {
	dir := "/opt/weir-programs/" + name
	if _, err := os.Stat(dir + "/installed"); err != nil {
		t.Skipf("%s is missing: run scripts/peers --all", name)
	}
	return dir + "/bin"
}

func read(t *testing.T, file string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestDrills(t *testing.T) {
	longtest.Require(t, "runs networks of processes")
	isolated := []string{"--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"}
	if out, err := exec.Command("unshare", append(isolated, "true")...).CombinedOutput(); err != nil {
		t.Skipf("the drills need root on Linux: %v %s", err, out)
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	build := exec.Command("go", "build", "-o", bin, "weir/cmd/weir", "./kubelet")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for i, drill := range drills {
		t.Run(drill[0], func(t *testing.T) {
			if i > 0 && os.Getenv("WEIR_ALL_DRILLS") != "1" {
				t.Skip("takes minutes: run scripts/drills")
			}
			t.Parallel()
			path := bin
			for _, name := range drill[1:] {
				path += ":" + peer(t, name)
			}
			script := checkout + "/internal/drills/testdata/" + drill[0] + ".sh"
			args := append([]string{"-s", "KILL", "25m", "unshare"}, isolated...)
			cmd := exec.Command("timeout", append(args, "bash", script)...)
			cmd.Dir = t.TempDir()
			cmd.Env = []string{
				"CHECKOUT=" + checkout, "WEIR_SANDBOX=" + bin, "PATH=" + path + ":" + os.Getenv("PATH"),
			}
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}
