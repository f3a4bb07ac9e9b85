package node_test

import (
	"archive/tar"
	"bytes"
	"encoding/csv"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/klauspost/compress/zstd"

	"weir/client"
	"weir/client/verify"
	"weir/node/config"
	"weir/node/maintenance"
	"weir/node/nodetest"
)

// version1 is a directory with a home that the first release wrote before it was killed. It also
// contains the statements that were run, queries with their results at the time, and the proof of
// one result.
const version1 = "testdata/v1"

// TestVersion1 opens a home of version 1. Its blocks must replay to the same hashes, queries must
// return the same results, and the old proof must verify. The network must then upgrade, and
// continue.
func TestVersion1(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := openRecordedHome(t, version1)
	genesis := readFile(t, filepath.Join(n.home, "config", "genesis.json"))
	root, err := verify.ParseTrust("", genesis)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := verify.Verify(readFile(t, version1, "bills.weir"), root,
		verify.Options{}); err != nil {
		t.Errorf("evidence of version 1: %v", err)
	}

	n.start(t)
	c := n.connect(t)
	checkRecordedQueries(t, c, version1)
	n.operator(t).Upgrade(n.home)
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}

	r, err := maintenance.Audit(t.Context(), n.home, maintenance.AuditOptions{From: 1})
	if err != nil || r.Fault != nil {
		t.Errorf("executed again: %+v, %v", r, err)
	}
	n.start(t)
	c = n.connect(t)
	checkRecordedQueries(t, c, version1)
	run(t, c, "INSERT 0 1", "INSERT INTO meters (meter, city, price) VALUES ('m5', 'Bergen', 1)")
	var meters int
	err = c.QueryRow(t.Context(), "SELECT meters FROM city_totals WHERE city = 'Bergen'").Scan(&meters)
	if err != nil || meters != 2 {
		t.Errorf("the views have %d meters in Bergen after a new one: %v", meters, err)
	}
}

// listening matches CometBFT's two listen addresses in config.toml.
var listening = regexp.MustCompile(`(?m)^laddr = "tcp://127\.0\.0\.1:\d+"`)

// openRecordedHome unpacks the home in a testdata directory and assigns it free ports.
func openRecordedHome(t *testing.T, folder string) *network {
	t.Helper()
	n := &network{home: t.TempDir(), history: config.DefaultLedger().HistoryBlocks}
	r, err := zstd.NewReader(bytes.NewReader(readFile(t, folder, "home.tar.zst")))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := unpack(tar.NewReader(r), n.home); err != nil {
		t.Fatal(err)
	}
	port := freePorts(t)
	n.pg, n.http = loopback(port+2), loopback(port+3)
	file := filepath.Join(n.home, "config", "config.toml")
	next := port
	text := listening.ReplaceAllStringFunc(string(readFile(t, file)), func(string) string {
		next++
		return `laddr = "tcp://` + loopback(next-1) + `"`
	})
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	key, err := client.HomeKeys(n.home).Load("gateway")
	if err != nil {
		t.Fatal(err)
	}
	user, err := client.HomeKeys(n.home).Load("weir")
	if err != nil {
		t.Fatal(err)
	}
	n.key, n.devices = key.Private, user.Private
	return n
}

// operator returns an operator that signs with the key of devices.
func (n *network) operator(t *testing.T) *nodetest.Operator {
	t.Helper()
	return nodetest.NewOperator(t, "http://"+n.http, n.devices)
}

// unpack writes the directories and files of an archive below dir.
func unpack(r *tar.Reader, dir string) error {
	for {
		h, err := r.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.FileInfo().IsDir() {
			if err := os.MkdirAll(path, 0o700); err != nil {
				return err
			}
			continue
		}
		data, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			return err
		}
	}
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// checkRecordedQueries runs the queries in a testdata directory and compares their results with the
// recorded ones.
func checkRecordedQueries(t *testing.T, c *pgx.Conn, folder string) {
	t.Helper()
	// The sources of the recorded links are gone.
	if _, err := c.Exec(t.Context(), "SET weir.max_lag = 0"); err != nil {
		t.Fatal(err)
	}
	results, err := c.PgConn().Exec(t.Context(), string(readFile(t, folder, "ask.sql"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	w := csv.NewWriter(&got)
	for _, r := range results {
		names := make([]string, len(r.FieldDescriptions))
		for i, f := range r.FieldDescriptions {
			names[i] = f.Name
		}
		_ = w.Write(names)
		for _, row := range r.Rows {
			texts := make([]string, len(row))
			for i, v := range row {
				texts[i] = string(v)
			}
			_ = w.Write(texts)
		}
	}
	w.Flush()
	if want := readFile(t, folder, "expected.csv"); !bytes.Equal(got.Bytes(), want) {
		t.Errorf("the home of %s answers\n%s\nnot\n%s", folder, got.Bytes(), want)
	}
}
