package main

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/internal/objstore"
	"weir/lake/export"
	"weir/stream/streamtest/postgres"
)

// applyChanges returns the rows that remain after changes in CSV, sorted as text. The diff is in
// the given column, and the row follows it. Each file has a header.
func (s stored) applyChanges(diffColumn int, files ...string) string {
	s.Helper()
	counts := map[string]int{}
	for _, file := range files {
		for _, line := range strings.Fields(file)[1:] {
			fields := strings.Split(line, ",")
			diff, err := strconv.Atoi(fields[diffColumn])
			s.must(err)
			row := strings.Join(fields[diffColumn+1:], ",")
			if counts[row] += diff; counts[row] < 0 {
				s.Errorf("%s deletes a row that does not exist", line)
			}
		}
	}
	var rows []string
	for _, row := range slices.Sorted(maps.Keys(counts)) {
		rows = append(rows, slices.Repeat([]string{row}, max(counts[row], 0))...)
	}
	return strings.Join(rows, " ")
}

// subscribe resumes a subscription, and returns its recorded output followed by the new one.
func (s stored) subscribe(relation string, flags ...string) string {
	s.Helper()
	return s.read("feeds/"+relation+".csv") + s.ask(append([]string{
		"subscribe", relation, "--snapshot", "--once", "--output", "csv",
		"--state", s.path("feeds/" + relation + ".state"),
	}, flags...)...)
}

func (s stored) resumeSubscription() {
	want := slices.Sorted(strings.FieldsSeq(readingsBetween(1, allReadings)))
	s.expect("the feed", s.applyChanges(1, s.subscribe("readings")), strings.Join(want, " "))
}

// resumeVerifiedSubscription trusts the feed's last header, since the genesis file has outlived the
// trust period.
func (s stored) resumeVerifiedSubscription() {
	var state struct{ Header string }
	s.must(json.Unmarshal([]byte(s.read("feeds/totals.state")), &state))
	s.ask("sql", "-c", "NOTIFY blocks") // a block is proven by the next one
	feed := s.subscribe("totals", "--prove", "--trust", state.Header)
	s.expect("the feed", s.applyChanges(1, feed), totalsUpTo(allReadings))
}

func (s stored) resumeSlot() {
	conn, err := pgconn.Connect(s.Context(),
		"postgres://weir@"+loopback(s.ports.PG)+"/weir?replication=database")
	s.must(err)
	defer conn.Close(s.Context())
	s.must(pglogrepl.StartReplication(s.Context(), conn, "recorded", 0,
		pglogrepl.StartReplicationOptions{
			PluginArgs: []string{"proto_version '1'", "publication_names 'recorded'"},
		}))
	var rows []string
	for last := ""; last != strconv.Itoa(allReadings); {
		received, err := conn.ReceiveMessage(s.Context())
		s.must(err)
		data, ok := received.(*pgproto3.CopyData)
		if !ok {
			s.Fatalf("the slot has sent %+v", received)
		}
		if data.Data[0] != pglogrepl.XLogDataByteID {
			continue
		}
		log, err := pglogrepl.ParseXLogData(data.Data[1:])
		s.must(err)
		message, err := pglogrepl.Parse(log.WALData)
		s.must(err)
		if insert, ok := message.(*pglogrepl.InsertMessage); ok {
			c := insert.Tuple.Columns
			rows = append(rows, fmt.Sprintf("%s,%s,%s", c[0].Data, c[1].Data, c[2].Data))
			last = string(c[0].Data)
		}
	}
	s.expect("the slot", strings.Join(rows, " "), readingsBetween(fedReadings+1, allReadings))
}

// resumeDirectories continues an export in Parquet, which it then loads, and one in CSV.
func (s stored) resumeDirectories() {
	s.ask("export", "readings", "--to", s.path("exports/readings")+"/")
	s.ask("sql", "-c", "CREATE STREAM exported (n bigint, meter text, kwh numeric(10,3))")
	s.ask("load", "exported", s.path("exports/readings/*.parquet"))
	s.expect("the Parquet files", s.query("SELECT * FROM exported ORDER BY n"),
		readingsBetween(1, allReadings))

	s.ask("export", "totals", "--to", s.path("exports/totals")+"/", "--format", "csv")
	paths, err := filepath.Glob(s.path("exports/totals/*.csv"))
	s.must(err)
	var files []string
	for _, path := range paths {
		files = append(files, s.read("exports/totals/"+filepath.Base(path)))
	}
	s.expect("the CSV files", s.applyChanges(2, files...), totalsUpTo(allReadings))
}

// resumePostgreSQL starts the server first, because a running node points TMPDIR into its home.
func (s stored) resumePostgreSQL() {
	server := postgres.StartServer(s, "fsync=off")
	conn := server.Connect(s, "postgres")
	s.start()
	s.appendReadings()
	// A reload would hide a lost position, but it resets this additional column.
	_, err := conn.Exec(s.Context(), s.read("exports/postgres.sql")+
		"ALTER TABLE public.totals ADD kept boolean; UPDATE public.totals SET kept = true").ReadAll()
	s.must(err)
	s.ask("export", "totals", "--to", "postgres://weir@/postgres?host="+url.QueryEscape(server.Dir))
	results, err := conn.Exec(s.Context(), "SELECT string_agg(concat_ws(',', meter, n, kwh), ' ' "+
		"ORDER BY meter) FROM public.totals WHERE kept").ReadAll()
	s.must(err)
	s.expect("the table", string(results[0].Rows[0][0]), totalsUpTo(allReadings))
}

// unmoved presents an unpacked Iceberg table at its recorded location, since only a table that has
// not moved can be continued.
type unmoved struct {
	objstore.Store
	url string
}

func (u unmoved) URL() string { return u.url }

func (s stored) resumeIceberg() {
	for relation, rows := range map[string][2]int{
		"readings": {fedReadings, allReadings}, "totals": {3, 3},
	} {
		s.expectProvenRows("lake/"+relation, rows[0])
		store, err := objstore.Open(s.path("lake/" + relation))
		s.must(err)
		exporter := export.Exporter{
			Client: s.client(), Relation: relation, FileBytes: 1 << 20,
			Store: unmoved{store, "file://" + recordedDir + "/lake/" + relation},
		}
		result, err := exporter.Sync(s.Context(), 0)
		s.must(err)
		if !result.Committed {
			s.Errorf("%s has no new snapshot: %+v", relation, result)
		}
		s.expectProvenRows("lake/"+relation, rows[1])
	}
}

func (s stored) expectProvenRows(table string, rows int) {
	s.Helper()
	out := s.weir("verify", s.path(table), "--moved", "--trust", s.path("dev/config/genesis.json"),
		"--remember=false")
	if !strings.HasPrefix(out, fmt.Sprintf("proven: %d rows ", rows)) {
		s.Errorf("%s should have %d rows: %s", table, rows, out)
	}
}

// resumeGateway runs a gateway that was killed while its network was down. Each of its two sources
// has committed the numbers 1 to 5; 6 to 10 are in the spool, or in the file that it follows.
func (s stored) resumeGateway() {
	s.relocate("gateway/edge.toml")
	streams := []string{"posted"}
	if runtime.GOOS == "linux" { // the recorded path of the file is below /proc/self/cwd
		s.Chdir(s.dir)
		streams = append(streams, "logged")
	}
	delivered := s.receiveWebhook()
	await := s.background("edge", "run", s.path("gateway/edge.toml"), "--home", s.path("gateway"))
	s.write("gateway/log.ndjson", s.read("gateway/log.ndjson")+`{"n": 11}`+"\n")
	for _, n := range []int{3, 8, 11} { // the gateway must remember the first two
		await(func() bool {
			response, err := http.Post("http://"+loopback(s.ports.PG+sourcePort), "application/json",
				strings.NewReader(fmt.Sprintf(`{"n": %d}`, n)))
			return err == nil && response.Body.Close() == nil &&
				response.StatusCode == http.StatusNoContent
		})
	}
	for _, stream := range streams {
		await(func() bool { return s.query("SELECT n FROM "+stream+" WHERE n = 11") != "" })
		s.expect(stream, s.query("SELECT n FROM "+stream+" ORDER BY weir_offset"), numbersBetween(1, 11))
	}
	await(func() bool { return slices.Contains(delivered(), strconv.Itoa(allReadings)) })
	s.expect("the webhook", strings.Join(delivered(), " "), numbersBetween(1, allReadings))
}

// receiveWebhook serves the webhook, and checks signatures with the recorded public key. delivered
// returns the numbers of the readings that the release and this gateway have sent.
func (s stored) receiveWebhook() (delivered func() []string) {
	block, _ := pem.Decode([]byte(s.read("gateway/sinks/hook.pem")))
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	s.must(err)
	var mu sync.Mutex
	bodies := []byte(s.read("gateway/received.json"))
	server := http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the signature covers it
		signed := fmt.Appendf(nil, "%s.%s.%s",
			r.Header.Get("Webhook-Id"), r.Header.Get("Webhook-Timestamp"), body)
		signature, err := base64.StdEncoding.DecodeString(
			strings.TrimPrefix(r.Header.Get("Webhook-Signature"), "v1a,"))
		if err != nil || !ed25519.Verify(key.(ed25519.PublicKey), signed, signature) {
			s.Errorf("the recorded key has not signed %s", body)
		}
		mu.Lock()
		defer mu.Unlock()
		bodies = append(bodies, body...)
	})}
	listener, err := net.Listen("tcp", loopback(s.ports.PG+webhookPort))
	s.must(err)
	go func() { _ = server.Serve(listener) }()
	s.Cleanup(func() { _ = server.Close() })
	return func() (numbers []string) {
		mu.Lock()
		defer mu.Unlock()
		for requests := json.NewDecoder(bytes.NewReader(bodies)); requests.More(); {
			var request struct {
				Changes []struct{ Row struct{ N int } }
			}
			s.must(requests.Decode(&request))
			for _, change := range request.Changes {
				numbers = append(numbers, strconv.Itoa(change.Row.N))
			}
		}
		return numbers
	}
}
