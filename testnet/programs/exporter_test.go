package programs

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"weir/node/nodetest"
)

// TestPostgresExporter scrapes Prometheus's exporter with its default collectors.
func TestPostgresExporter(t *testing.T) {
	program := filepath.Join(installed(t, "postgres-exporter"), "bin", "postgres_exporter")
	requireSuccess(t, "pg_recvlogical", "--version")
	d := startDev(t)
	d.exec(t, "CREATE TABLE crate (id int PRIMARY KEY); INSERT INTO crate VALUES (1), (2), (3)")
	d.run(t, "", "pg_recvlogical", "-d", "weir", "--slot", "slot", "--create-slot", "-P", "pgoutput")

	address := "127.0.0.1:" + strconv.Itoa(nodetest.ReservePorts(t))
	var log bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, "--web.listen-address", address)
	cmd.Env = append(os.Environ(), "DATA_SOURCE_NAME="+d.url()+"?sslmode=disable")
	cmd.Dir, cmd.Stderr = t.TempDir(), &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var metrics []byte
	for i := 0; i < 1200 && metrics == nil; i++ {
		time.Sleep(100 * time.Millisecond)
		if r, err := http.Get("http://" + address + "/metrics"); err == nil {
			metrics, _ = io.ReadAll(r.Body)
			_ = r.Body.Close()
		}
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()

	failed := regexp.MustCompile(`(?m)^pg_scrape_collector_success.* 0$`).FindAll(metrics, -1)
	if failed != nil {
		t.Errorf("%s", bytes.Join(failed, []byte("\n")))
	}
	for _, want := range []string{
		`pg_up 1`, `pg_exporter_last_scrape_error 0`, `pg_settings_max_connections 300`,
		`pg_database_size_bytes{datname="weir"} [1-9].*`, `pg_stat_database_xact_commit{.*} [1-9].*`,
		`pg_stat_user_tables_n_live_tup{.*"crate".*} 3`, `pg_stat_user_tables_n_tup_ins{.*"crate".*} 3`,
		`pg_stat_activity_count{.*state="idle".*} [1-9]`, `pg_replication_slot_slot_is_active{.*} 0`,
	} {
		if !regexp.MustCompile("(?m)^" + want + "$").Match(metrics) {
			t.Errorf("no metric matches %s", want)
		}
	}
	if t.Failed() {
		t.Log(&log)
	}
}
