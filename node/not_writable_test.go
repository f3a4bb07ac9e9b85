package node_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/client/api"
	"weir/client/lightclient"
	fileload "weir/client/load"
	"weir/client/verify"
	"weir/light"
	"weir/light/write"
	"weir/node/nodetest"
	"weir/protocol"
)

// oldHome is a running node on a recorded home whose protocol version is not writable.
type oldHome struct {
	*network
	folder string
	rules  protocol.Rules
	client *client.Client
	user   *client.Key
	meters int64 // the rows of that table
}

// TestOldVersionsServeReadsAndRefuseWrites runs nodes on the recorded homes of the versions that
// this release only upgrades.
func TestOldVersionsServeReadsAndRefuseWrites(t *testing.T) {
	if testing.Short() {
		t.Skip("runs validators for some seconds")
	}
	for version := protocol.First; version < protocol.OldestWritable; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			h := &oldHome{folder: fmt.Sprint("testdata/v", version), rules: protocol.For(version)}
			h.network = openRecordedHome(t, h.folder)
			h.start(t)
			h.client = sure(client.New("http://" + h.http))
			defer h.client.Close()
			h.user = &client.Key{Name: "weir", Private: h.devices}
			c := h.connect(t)
			h.meters = queryInt(t, c, "SELECT count(*) FROM meters")
			before := h.contents(t, c)

			for _, zone := range []string{"UTC", "Asia/Tokyo"} {
				session := func(t *testing.T) *pgx.Conn {
					c := h.connect(t)
					execAll(t, c, "SET TIME ZONE '"+zone+"'")
					return c
				}
				t.Run("reads in "+zone, func(t *testing.T) { h.testReads(t, session(t), zone) })
				t.Run("dump in "+zone, func(t *testing.T) { h.testDump(t, zone) })
				t.Run("writes in "+zone, func(t *testing.T) { h.testStatements(t, session(t)) })
			}
			t.Run("COPY and pipelines", h.testCopyAndPipelines)
			t.Run("clients", h.testClients)
			t.Run("light node", h.testLightNode)

			checkRecordedQueries(t, c, h.folder)
			if after := h.contents(t, c); after != before {
				t.Errorf("before the writes:\n%s\nafter them:\n%s", before, after)
			}
		})
	}
}

// contents returns what the refused writes would have changed.
func (h *oldHome) contents(t *testing.T, c *pgx.Conn) (text string) {
	t.Helper()
	for _, query := range []string{
		"SELECT * FROM meters ORDER BY meter", "SELECT count(*) FROM readings",
		"SELECT count(*) FROM readings_rejected", "SELECT count(*) FROM pg_attribute",
		"SELECT relname FROM pg_class ORDER BY 1", "SELECT * FROM pg_sequences ORDER BY 1, 2",
	} {
		text += answered(t, c, query)
	}
	return text
}

func (h *oldHome) hasSequences() bool { return h.rules.Version() > protocol.First }

func (h *oldHome) testReads(t *testing.T, c *pgx.Conn, zone string) {
	meters, hour := fmt.Sprint(h.meters), map[string]string{"UTC": "0", "Asia/Tokyo": "9"}[zone]
	const localHour = "SELECT DISTINCT extract(hour FROM to_timestamp(0 * length(meter))) FROM meters"
	reads := []string{
		"SELECT count(*) FROM meters", meters,
		localHour, hour,
		"SELECT random() < 1", "t",
		"SELECT count(*) FROM meters WHERE random() < 1", meters,
		"SELECT count(DISTINCT gen_random_uuid()) FROM meters", meters,
		"SELECT meter FROM meters WHERE meter = 'm1' FOR UPDATE", "m1",
		"SELECT relkind FROM pg_class WHERE oid = 'bills'::regclass", "m",
		"SELECT pg_get_viewdef('city_totals'::regclass) ~ 'FROM bills'", "t",
	}
	if h.hasSequences() {
		reads = append(reads,
			"SELECT last_value > 2 AND is_called FROM cities_id_seq", "t",
			"SELECT last_value > 2 FROM pg_sequences WHERE sequencename = 'cities_id_seq'", "t")
	}
	nodetest.ExpectAll(t, c.PgConn(), reads...)
	for _, level := range []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"} {
		t.Run(level, func(t *testing.T) {
			run(t, c, "BEGIN", "BEGIN ISOLATION LEVEL "+level)
			nodetest.ExpectAll(t, c.PgConn(), reads...)
			execAll(t, c, "SAVEPOINT s", "TABLE bills", "ROLLBACK TO s")
			run(t, c, "COMMIT", "COMMIT")
		})
	}
	if got := queryInt(t, c, "SELECT count(*) FROM meters"); got != h.meters {
		t.Errorf("%d meters through the extended protocol", got)
	}
	checkProof(t, h.network,
		"SET STATEMENT timezone = '"+zone+"' FOR SELECT count(*) FROM meters WHERE "+
			"extract(hour FROM to_timestamp(0 * length(meter))) = "+hour, h.meters)
}

func (h *oldHome) testDump(t *testing.T, zone string) {
	t.Setenv("PGTZ", zone)
	t.Setenv("PGOPTIONS", "-c weir.dump_loses=on") // the networks have histories and links
	runProgram(t, "pg_dump", "", "--schema-only", "-d", h.url())
	// The sources of its links are gone.
	t.Setenv("PGOPTIONS", "-c weir.dump_loses=on -c weir.max_lag=0")
	expectText(t, runProgram(t, "pg_dump", "", "-d", h.url()), "CREATE TABLE public.meters",
		"CREATE MATERIALIZED VIEW public.bills", "COPY public.meters ", "COPY public.readings ", "\nm1\t")
}

// needsUpgrade checks that a write was refused because of the protocol version.
func needsUpgrade(t *testing.T, what string, err error) {
	t.Helper()
	var state string
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		state = e.Code
	} else if e, ok := errors.AsType[*api.Error](err); ok {
		state = e.SQLState
	}
	if state != "25006" || !strings.Contains(err.Error(), "weir upgrade") {
		t.Errorf("%s: %v, want 25006 and the advice to upgrade", what, err)
	}
}

const (
	insertMeter   = "INSERT INTO meters (meter, city) SELECT 'm9', max(city) FROM meters"
	insertReading = "INSERT INTO readings (meter, at) VALUES ('m1', '2026-06-01')"
)

// writes returns a statement of each kind.
func (h *oldHome) writes() []string {
	list := []string{
		insertMeter, insertMeter + " RETURNING meter", insertReading,
		"INSERT INTO meters (meter, city) VALUES ('m9', '1')",
		"INSERT INTO readings (meter, at) SELECT meter, localtimestamp FROM meters",
		"UPDATE meters m SET price = 9 FROM bills b JOIN city_totals c USING (city) " +
			"WHERE b.meter = m.meter",
		"DELETE FROM meters", "WITH gone AS (DELETE FROM meters RETURNING meter) TABLE gone",
		"CREATE TABLE fresh (id int PRIMARY KEY)", "CREATE TABLE fresh AS TABLE meters",
		"ALTER TABLE meters ADD remark text", "DROP MATERIALIZED VIEW city_totals", "TRUNCATE meters",
		"GRANT INSERT ON meters TO PUBLIC", "NOTIFY meters", "SELECT pg_notify('meters', 'new')",
	}
	if h.hasSequences() {
		list = append(list, "SELECT nextval('cities_id_seq')", "SELECT setval('cities_id_seq', 99)",
			"SELECT nextval('cities_id_seq') FROM cities")
	}
	return list
}

func (h *oldHome) testStatements(t *testing.T, c *pgx.Conn) {
	for _, text := range h.writes() {
		for _, form := range []string{
			"%s", "SELECT 1; %s; SELECT 2", "BEGIN; %s; COMMIT",
			"BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE meters; %s; COMMIT",
		} {
			script := fmt.Sprintf(form, text)
			needsUpgrade(t, script, c.PgConn().Exec(t.Context(), script).Close())
			execAll(t, c, "ROLLBACK")
		}
		needsUpgrade(t, "prepared: "+text,
			c.PgConn().ExecParams(t.Context(), text, nil, nil, nil, nil).Read().Err)
	}
}

func (h *oldHome) testCopyAndPipelines(t *testing.T) {
	c := h.connect(t)
	for _, begin := range []string{"SELECT", "BEGIN"} {
		for target, row := range map[string]string{
			"meters (meter, city)": "m9\t1\n", "readings (meter, at)": "m1\t2026-06-01\n",
		} {
			execAll(t, c, begin)
			_, err := c.PgConn().CopyFrom(t.Context(), strings.NewReader(row), "COPY "+target+" FROM STDIN")
			needsUpgrade(t, begin+"; COPY "+target, err)
			execAll(t, c, "ROLLBACK")
		}
		for _, text := range []string{
			"INSERT INTO meters (meter, city) VALUES ($1, '1')",
			"INSERT INTO readings (meter, at) VALUES ($1, '2026-06-01')",
		} {
			execAll(t, c, begin)
			var batch pgx.Batch
			batch.Queue(text, "m8")
			batch.Queue(text, "m9")
			needsUpgrade(t, begin+"; a pipeline of "+text, c.SendBatch(t.Context(), &batch).Close())
			execAll(t, c, "ROLLBACK")
		}
	}
}

func (h *oldHome) testClients(t *testing.T) {
	ctx := t.Context()
	signer := sure(h.client.NewSigner(ctx, h.user, "weir"))
	for _, text := range []string{insertMeter, "DELETE FROM meters", "DROP FUNCTION cents CASCADE"} {
		_, err := signer.Exec(ctx, text)
		needsUpgrade(t, "signed: "+text, err)
	}
	_, err := signer.Call(ctx, "anything")
	needsUpgrade(t, "a call", err)

	writer := client.WriterConfig{Key: h.user, Role: "weir", Writer: "device", Relation: "readings"}
	_, err = h.client.NewWriter(ctx, writer)
	needsUpgrade(t, "a writer", err)

	dir := t.TempDir()
	file := filepath.Join(dir, "readings.csv")
	if err := os.WriteFile(file, []byte("meter,at\nm1,2026-06-01\nm2,never\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	job := fileload.Job{Client: h.client, Writer: writer, SkipBad: true, Out: io.Discard}
	_, err = job.Run(ctx, file)
	needsUpgrade(t, "a load", err)
	if files := sure(os.ReadDir(dir)); len(files) != 1 {
		t.Errorf("the load has set rows aside: %v", files)
	}

	_, err = h.client.Plan(ctx, api.Application{Files: []api.SourceFile{
		{Path: "a.sql", Text: "CREATE SCHEMA a; CREATE TABLE a.t (id int PRIMARY KEY)"},
	}})
	needsUpgrade(t, "a plan", err)
	_, err = h.client.Preview(ctx, api.PreviewRequest{SQL: "DELETE FROM meters"})
	needsUpgrade(t, "a preview", err)
}

func (h *oldHome) testLightNode(t *testing.T) {
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	header := sure(h.client.Status(t.Context())).Header // the genesis file is too old to trust
	listener := sure(net.Listen("tcp", "127.0.0.1:0"))
	options := light.Options{
		Follow: lightclient.Options{
			Root:  sure(verify.ParseTrust(header, nil)),
			Nodes: sure(lightclient.Dial([]string{"http://" + h.http}, client.New, dir, log)),
			Dir:   dir, Log: log,
		},
		PG: listener, Log: log, Sender: write.Options{Key: h.user, Dir: dir}.Sender,
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- light.Run(ctx, options) }()
	defer func() {
		cancel()
		wantIs(t, <-ended, nil)
	}()

	c := nodetest.Connect(t, roleDSN("weir", listener.Addr().String()))
	nodetest.ExpectAll(t, c, "SELECT count(*) FROM meters", fmt.Sprint(h.meters))
	for _, text := range h.writes() {
		if strings.Contains(strings.ToLower(text), "notify") { // no light node can notify
			continue
		}
		for _, script := range []string{text, "BEGIN; " + text + "; COMMIT"} {
			needsUpgrade(t, script, c.Exec(t.Context(), script).Close())
			nodetest.ExpectAll(t, c, "ROLLBACK", "")
		}
	}
}
