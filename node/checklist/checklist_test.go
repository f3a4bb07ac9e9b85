package checklist

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/node/config"
	"weir/node/headerlog"
	"weir/node/setup"
)

// internal/pages shows that the procedure of the manual passes all checks.
func TestEachCheckCanFail(t *testing.T) {
	home := t.TempDir()
	if _, err := setup.NewOrganisation(home, "alpha", "alpha", "127.0.0.1:26656"); err != nil {
		t.Fatal(err)
	}
	failures := map[string]string{
		"validator key": "plain file", "other keys": "offline storage; alpha is a plain file",
		"backups": "none is scheduled",
	}
	expect(t, home, failures)

	c, err := config.Load(home)
	if err != nil {
		t.Fatal(err)
	}
	c.Access = &config.Access{OpenRPC: true}
	c.Listen.Metrics, c.Audit.File, c.TLS.Cert = "", "", "missing.pem"
	c.Backup.To, c.Backup.Identity = "backups", "missing.key"
	if err := c.Write(home); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(home, headerlog.PolicyFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	failures["logins"], failures["metrics"], failures["audit log"] = "open_rpc", "[listen]", "[audit]"
	failures["certificates"], failures["backups"] = "missing.pem", "missing.key"
	failures["witnesses"] = "witness.policy"
	expect(t, home, failures)

	c.Access.TrustLocal, failures["logins"] = true, "trust_local"
	if err := c.Write(home); err != nil {
		t.Fatal(err)
	}
	expect(t, home, failures)
}

func expect(t *testing.T, home string, failures map[string]string) {
	t.Helper()
	for _, f := range Examine(t.Context(), home) {
		if want := failures[f.Name]; f.OK != (want == "") || !strings.Contains(f.Detail, want) {
			t.Errorf("got %+v, want %q", f, want)
		}
	}
}

func TestBackupIsOverdue(t *testing.T) {
	const limit = 2*time.Hour + backupDuration
	if overdue(limit, time.Hour) || !overdue(limit+1, time.Hour) {
		t.Errorf("an hourly backup is not overdue after exactly %v", limit)
	}
}

func TestManualListsAllChecks(t *testing.T) {
	page, err := os.ReadFile("../../docs/operations/checklist.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range checks {
		if !strings.Contains(string(page), "\n| "+c.name+" |") {
			t.Errorf("the checklist lacks %q", c.name)
		}
	}
}
