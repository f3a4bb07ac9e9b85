package programs

import (
	"os/exec"
	"testing"
)

func TestPsycopgNamedCursorsSubscribe(t *testing.T) {
	if exec.Command("python3", "-c", "import psycopg").Run() != nil {
		t.Skip("psycopg is not installed: run scripts/peers")
	}
	d := startDev(t)
	d.run(t, "", "python3", "testdata/named_cursors.py", d.url())
}
