package chaos

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyTheChosenCallsOfAFailingDiskFail(t *testing.T) {
	d, err := newDisks()
	if err != nil {
		t.Skip(err)
	}
	defer d.close()
	bad, good := realPath(t.TempDir()), t.TempDir()
	for _, c := range []struct {
		failure *diskFailure
		dir     string
		want    string
	}{
		{nil, bad, ""},
		{&diskFailure{syncs: true, oneIn: 1}, bad, "fsync"},
		{&diskFailure{oneIn: 1}, bad, "writing"},
		{&diskFailure{oneIn: 1}, good, ""},
		{nil, bad, ""},
	} {
		d.set(bad, c.failure)
		cmd := exec.Command("dd", "if=/dev/zero", "of="+filepath.Join(c.dir, "file"), "bs=3", "count=1",
			"conv=fsync")
		var out strings.Builder
		cmd.Stderr, cmd.Env = &out, []string{"LC_ALL=C"}
		err := d.launch(cmd.Run)
		if (err != nil) != (c.want != "") || err != nil && (!strings.Contains(out.String(), c.want) ||
			!strings.Contains(out.String(), "Input/output error") || c.failure.failed[0] != "file") {
			t.Errorf("%+v in %s: %v: %s", c.failure, c.dir, err, &out)
		}
	}
}
