package kafka_test

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/queuetest"
	"weir/internal/porttest"
	"weir/stream/streamtest/postgres"
)

const debeziumJars = "/opt/weir-programs/debezium"

const (
	debeziumColumns = `(id int PRIMARY KEY, status text, price numeric(8,2), day date,
		at3 timestamp(3), at timestamp, tz timestamptz, span interval, samples float8[], body text)`
	debeziumTables = `CREATE TABLE shop ` + debeziumColumns + `;
		ALTER TABLE shop ALTER status SET DEFAULT 'new', ALTER samples SET STORAGE EXTERNAL,
			ALTER body SET STORAGE EXTERNAL;
		CREATE TABLE stop (id int PRIMARY KEY);
		CREATE PUBLICATION dbz_publication FOR ALL TABLES;
		INSERT INTO stop VALUES (1)`
	debeziumChanges = `INSERT INTO shop (id) VALUES (9); TRUNCATE shop;
		INSERT INTO shop VALUES
			(1, NULL, 12.34, 'infinity', 'infinity', 'infinity', 'infinity', '1 mon 1 day'),
			(2, 'x', -1, '-infinity', '-infinity', '-infinity', '-infinity', NULL),
			(3, 'x', 0, '0044-03-15 BC', '0044-03-15 BC', '12000-03-01', '0044-03-15 01:02Z BC', NULL);
		INSERT INTO shop (id, samples, body) VALUES (4, array_fill(1.5, '{500}'), repeat('b', 3000)),
			(5, NULL, 'deleted');
		UPDATE shop SET price = 1 WHERE id = 4;
		DELETE FROM shop WHERE id = 5;
		INSERT INTO stop VALUES (2)`
)

// guideBlocks returns the code blocks of a language in the guide.
func guideBlocks(t *testing.T, language string) (blocks []string) {
	t.Helper()
	guide, err := os.ReadFile("../../docs/guides/queues.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, rest := range strings.Split(string(guide), "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		blocks = append(blocks, block)
	}
	return blocks
}

// capture runs a Debezium engine for each named list of settings, calls change once all have read
// their snapshots, and returns their events of the table shop.
func capture(
	t *testing.T, port string, settings map[string]string, change func(),
) map[string][]*kgo.Record {
	t.Helper()
	args := []string{
		"-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
		"-cp", debeziumJars + "/*", "testdata/Capture.java",
	}
	for name, more := range settings {
		args = append(args, writeFile(t, fmt.Sprintf(`name=%s
			topic.prefix=%[1]s
			slot.name=%[1]s
			connector.class=io.debezium.connector.postgresql.PostgresConnector
			offset.storage=org.apache.kafka.connect.storage.MemoryOffsetBackingStore
			plugin.name=pgoutput
			database.hostname=127.0.0.1
			database.port=%s
			database.user=weir
			database.dbname=postgres
			%s`, name, port, more)))
	}
	java := exec.CommandContext(t.Context(), "java", args...)
	java.Stderr = os.Stderr
	in, _ := java.StdinPipe() // these fail only after Start
	out, _ := java.StdoutPipe()
	if err := java.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = in.Close(), java.Wait() }()
	events, lines := map[string][]*kgo.Record{}, bufio.NewScanner(out)
	for stops := 0; stops < 2*len(settings); {
		if !lines.Scan() {
			t.Fatal("Debezium has ended: ", lines.Err())
		}
		fields := strings.Split(lines.Text(), "\t")
		bytes := func(i int) []byte {
			if fields[i] == "null" {
				return nil
			}
			return []byte(fields[i])
		}
		if name, ok := strings.CutSuffix(fields[0], ".public.shop"); ok {
			events[name] = append(events[name], &kgo.Record{Key: bytes(1), Value: bytes(2)})
		} else if stops++; stops == len(settings) {
			change()
		}
	}
	return events
}

// With the settings of the guide, a table equals its origin. With Debezium's defaults, the
// source stops at a loss that it can detect.
func TestLiveDebeziumWithTheSettingsOfTheGuide(t *testing.T) {
	if jars, _ := filepath.Glob(debeziumJars + "/*.jar"); jars == nil {
		t.Skip("Debezium is not installed: run scripts/peers --all")
	}
	k := queuetest.StartKafka(t)
	guide := guideBlocks(t, "properties")
	const shop = "SELECT * FROM shop ORDER BY id"
	run := func(identity string, settings map[string]string) (map[string][]*kgo.Record, string) {
		_, port, _ := net.SplitHostPort(porttest.Address(t))
		t.Setenv("PGPORT", port)
		server := postgres.StartServer(t, "wal_level=logical", "fsync=off", "listen_addresses=127.0.0.1")
		db := connectTo(t, "host="+server.Dir+" user=weir dbname=postgres")
		db.query(t, debeziumTables+"; ALTER TABLE shop REPLICA IDENTITY "+identity)
		return capture(t, port, settings, func() { db.query(t, debeziumChanges) }), db.query(t, shop)
	}
	events, want := run("FULL", map[string]string{
		"guided": guide[0], "flat": guide[0] + guide[1],
		"rewritten": guide[0] + guide[1] + "transforms.flatten.delete.tombstone.handling.mode=rewrite",
	})
	defaults, _ := run("DEFAULT", map[string]string{"defaults": "interval.handling.mode=string"})
	events["defaults"] = defaults["defaults"]

	n, sources := startNetwork(t), ""
	for name, frame := range map[string]string{
		"guided": "debezium", "defaults": "debezium",
		"flat": "flattened verified=samples", "rewritten": "flattened verified=samples",
	} {
		k.Topic(t, name, 1, nil)
		write(t, k.Client(t), name, events[name]...)
		n.query(t, "CREATE TABLE "+name+debeziumColumns)
		sources += sourceOf(name, k.Address+"/"+name, frame)
	}
	g := n.run(t, sources)
	g.awaitProblem(t, "defaults", "REPLICA IDENTITY FULL")
	delete(events, "defaults")
	for name := range events {
		n.awaitPosition(t, name, len(events[name]))
		query := strings.Replace(shop, "shop", name, 1)
		if name != "guided" { // the transformation drops truncations
			query = strings.Replace(query, "ORDER", "WHERE id <> 9 ORDER", 1)
		}
		got := n.query(t, query)
		if aside := g.deadLetters(name); got != want || aside != "" {
			t.Errorf("%s has\n%.1500s\nand PostgreSQL\n%.1500s\n%.500s", name, got, want, aside)
		}
	}
}

func TestSettingsOfTheGuideSatisfyTheGateway(t *testing.T) {
	file := writeFile(t, strings.Join(guideBlocks(t, "properties"), ""))
	if needs := decode.CheckConnector(frame.Rule{Debezium: true, Format: frame.JSON}, file,
		false); needs != nil {
		t.Error(needs)
	}
}
