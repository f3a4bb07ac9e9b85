package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/node/backup"
	"weir/protocol"
)

// A recording has the readings up to recordedReadings, and its feeds have stopped at fedReadings.
// The test appends those up to allReadings.
const (
	fedReadings      = 20
	recordedReadings = 30
	allReadings      = 35
)

// TestStored continues from what the binaries of releases have stored, as testdata/stored/make has
// recorded it. A failure means that users would lose access to such data: fix the code, and leave
// the recordings alone.
func TestStored(t *testing.T) {
	files, err := filepath.Glob("testdata/stored/*.tar.zst")
	if err != nil || len(files) < int(protocol.Stable) {
		t.Fatalf("every frozen version needs a recording, but there are only %v: %v", files, err)
	}
	if testing.Short() {
		t.Skip("runs validators")
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".tar.zst"), func(t *testing.T) {
			// These start the network themselves, and so need copies of their own.
			unpackStored(t, file).runSince(1, "restore", func(s stored) { s.restore("backup") })
			unpackStored(t, file).runSince(3, "restore encrypted", func(s stored) {
				s.restore("encrypted", "--identity", s.path("keyring/backup.key"))
			})
			unpackStored(t, file).runSince(2, "export to PostgreSQL", stored.resumePostgreSQL)
			s := unpackStored(t, file)
			s.start()
			s.appendReadings()
			s.runSince(1, "plain key", func(s stored) { s.signWith("plain") })
			s.runSince(3, "encrypted key", func(s stored) {
				s.Setenv("WEIR_KEY_PASSPHRASE", "recorded passphrase")
				s.signWith("encrypted")
			})
			s.runSince(5, "private database", stored.continueDatabase)
			s.runSince(1, "load", stored.resumeLoad)
			s.runSince(2, "subscription", stored.resumeSubscription)
			s.runSince(2, "verified subscription", stored.resumeVerifiedSubscription)
			s.runSince(2, "replication slot", stored.resumeSlot)
			s.runSince(2, "export to directories", stored.resumeDirectories)
			s.runSince(3, "export to Iceberg", stored.resumeIceberg)
			s.runSince(2, "gateway", stored.resumeGateway)
			s.runSince(1, "next backup", func(s stored) { s.extendBackup("backup") })
			s.runSince(3, "next encrypted backup", func(s stored) {
				s.extendBackup("encrypted", "--identity", s.path("keyring/backup.key"))
			})
			s.runSince(3, "archive", stored.extendArchive)
		})
	}
}

// numbersBetween returns a range of numbers, in the form of stored.query.
func numbersBetween(first, last int) string {
	var numbers []string
	for n := first; n <= last; n++ {
		numbers = append(numbers, fmt.Sprint(n))
	}
	return strings.Join(numbers, " ")
}

// readingsBetween returns a range of the rows of the stream readings.
func readingsBetween(first, last int) string {
	var rows []string
	for n := first; n <= last; n++ {
		rows = append(rows, fmt.Sprintf("%d,m%d,%d.250", n, n%3, n))
	}
	return strings.Join(rows, " ")
}

// totalsUpTo returns the rows of the view totals after a reading.
func totalsUpTo(last int) string {
	var count, sum [3]int
	for n := 1; n <= last; n++ {
		count[n%3]++
		sum[n%3] += 1000*n + 250
	}
	var rows []string
	for m := range count {
		rows = append(rows, fmt.Sprintf("m%d,%d,%d.%03d", m, count[m], sum[m]/1000, sum[m]%1000))
	}
	return strings.Join(rows, " ")
}

func (s stored) expectReadings(last int) {
	s.Helper()
	s.expect("readings", s.query("SELECT * FROM readings ORDER BY n"), readingsBetween(1, last))
	s.expect("totals", s.query("SELECT * FROM totals ORDER BY meter"), totalsUpTo(last))
}

// appendReadings checks the recorded readings, and continues them.
func (s stored) appendReadings() {
	s.Helper()
	s.expectReadings(recordedReadings)
	for n := recordedReadings + 1; n <= allReadings; n++ {
		s.ask("sql", "-c", fmt.Sprintf("INSERT INTO readings VALUES (%d, 'm%d', %d.25)", n, n%3, n))
	}
	s.expectReadings(allReadings)
}

// restore follows the manual for the only validator of a network, on a new machine.
func (s stored) restore(location string, flags ...string) {
	s.must(os.RemoveAll(s.path("dev/data")))
	s.must(os.Mkdir(s.path("dev/data"), 0o700))
	s.write("dev/data/priv_validator_state.json", `{"height":"0","round":0,"step":0}`)
	s.weir(append([]string{"restore", s.path(location), "--home", s.path("dev")}, flags...)...)
	s.start()
	s.appendReadings()
	s.runSince(5, "private database", stored.continueDatabase)
}

// continueDatabase reads what was written under both keys of a private database, and adds a row.
func (s stored) continueDatabase() {
	s.ask("sql", "--database", "books", "-c", "INSERT INTO entries VALUES (3)")
	got := s.ask("sql", "--database", "books", "-c", "SELECT array_agg(n ORDER BY n) FROM entries")
	if !strings.Contains(got, "{1,2,3}") {
		s.Errorf("the private database has\n%s", got)
	}
}

// result runs a command, and decodes its output into to.
func (s stored) result(to any, args ...string) {
	s.Helper()
	s.must(json.Unmarshal([]byte(s.weir(append(args, "--output", "json")...)), to))
}

// extendBackup adds a backup to the two recorded ones, and then verifies all three.
func (s stored) extendBackup(location string, flags ...string) {
	height := s.status().Height
	s.weir(append([]string{"backup", "--home", s.path("dev"), "--to", s.path(location)}, flags...)...)
	var backups []backup.Info
	s.result(&backups, append([]string{"backup", "list", s.path(location)}, flags...)...)
	if len(backups) != 3 || backups[2].LastBlock < height {
		s.Fatalf("after a backup at block %d, the backups are %+v", height, backups)
	}
	for _, b := range backups {
		var verified backup.Result
		s.result(&verified, append([]string{
			"backup", "verify", s.path(location), "--height", fmt.Sprint(b.Height),
		}, flags...)...)
		if b.Height == 0 || verified.Height != b.Height || verified.LastBlock != b.LastBlock {
			s.Errorf("the backup %+v is verified as %+v", b, verified)
		}
	}
}

// extendArchive audits the recorded archive, and again once it also has the upgrade.
func (s stored) extendArchive() {
	recorded, height := s.auditArchive(), s.status().Height
	s.weir("backup", "--home", s.path("dev"), "--to", s.path("archive"), "--blocks")
	if last := s.auditArchive(); last <= recorded || last < height-1 {
		s.Errorf("the archive has grown from block %d to %d, in a network at %d", recorded, last, height)
	}
}

// auditArchive checks that an audit executes every block from the genesis, and returns the last.
func (s stored) auditArchive() int64 {
	s.Helper()
	var report backup.AuditReport
	s.result(&report, "audit", "--archive", s.path("archive"),
		"--trust", s.path("dev/config/genesis.json"))
	var blocks, txs int64
	for _, r := range report.Ranges {
		blocks, txs = blocks+r.Blocks, txs+r.Txs
	}
	if report.From != 0 || blocks != report.To || txs < recordedReadings {
		s.Errorf("the audit has executed %d blocks with %d transactions: %+v", blocks, txs, report)
	}
	return report.To
}

// signWith registers the public key that the release has printed, and signs with the key file.
func (s stored) signWith(key string) {
	public := strings.TrimSpace(s.read("keyring/" + key + ".public"))
	s.ask("sql", "--key", "weir", "-c", "CREATE TABLE signed_"+key+" (n int)",
		"-c", "CALL add_key('weir', '"+public+"', '*')")
	s.ask("sql", "--key", s.path("keyring/keys/"+key+".json"),
		"-c", "INSERT INTO signed_"+key+" VALUES (7)")
	s.expect("the signed row", s.query("SELECT n FROM signed_"+key), "7")
}

// resumeLoad repeats the command of a load that was killed.
func (s stored) resumeLoad() {
	const fileRows = 2000
	s.expect("the load is incomplete",
		s.query(fmt.Sprint("SELECT count(*) > 0 AND count(*) < ", fileRows, " FROM numbers")), "t")
	for range 2 {
		s.ask("load", "numbers", s.path("numbers.csv"))
		s.expect("numbers", s.query("SELECT n FROM numbers ORDER BY n"), numbersBetween(1, fileRows))
	}
}
