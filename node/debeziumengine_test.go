package node_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
)

// Debezium takes almost a minute, so TestDebeziumEngine runs only on request:
//
//	mvn -f node/testdata/replication/debezium dependency:build-classpath
//	go test ./node -run TestDebeziumEngine -debezium 5m
var debeziumTime = flag.Duration("debezium", 0, "how long TestDebeziumEngine may take")

const debeziumFolder = "testdata/replication/debezium"

// stocked creates the table and the view that Debezium follows, and returns their columns.
func stocked(t *testing.T, c *pgx.Conn) map[string][]string {
	t.Helper()
	run(t, c, "CREATE TABLE", "CREATE TABLE stock (item text PRIMARY KEY, pieces int)")
	run(t, c, "CREATE MATERIALIZED VIEW", `CREATE MATERIALIZED VIEW total AS
		SELECT left(item, 1) AS letter, count(*) AS items, sum(pieces) AS pieces FROM stock GROUP BY 1`)
	run(t, c, "INSERT 0 3", "INSERT INTO stock VALUES ('nail', 500), ('nut', 1), ('screw', 80)")
	return map[string][]string{"stock": {"item", "pieces"}, "total": {"letter", "items", "pieces"}}
}

// debezium runs Debezium's engine in a separate process and accumulates its events into rows.
type debezium struct {
	java    []string
	columns map[string][]string
	rows    map[string]string // by table and key
	cmd     *exec.Cmd
	in      io.WriteCloser
	out     *bufio.Scanner
	log     *os.File
	until   context.Context // carries the test's deadline
	kept    bool            // the engine is waiting for a line of input
}

// newDebezium skips the test if Java, Maven or the required packages are missing.
func newDebezium(t *testing.T, address string, columns map[string][]string) *debezium {
	t.Helper()
	java, err := exec.LookPath("java")
	if err != nil {
		t.Skip("Java is not installed: ", err)
	}
	dir := t.TempDir()
	list := filepath.Join(dir, "classes")
	const resolve = "dependency:build-classpath"
	if out, err := exec.CommandContext(t.Context(), "mvn", "-o", "-q", "-B", "-f", debeziumFolder,
		resolve, "-Dmdep.outputFile="+list).CombinedOutput(); err != nil {
		t.Skipf("Maven has no Debezium here: mvn -f node/%s %s\n%v\n%s", debeziumFolder, resolve, err,
			out)
	}
	classes, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	host, port, _ := strings.Cut(address, ":")
	props := filepath.Join(dir, "properties")
	err = os.WriteFile(props, fmt.Appendf(nil, `name=weir
connector.class=io.debezium.connector.postgresql.PostgresConnector
plugin.name=pgoutput
topic.prefix=weir
database.hostname=%s
database.port=%s
database.user=weir
database.dbname=weir
database.initial.statements=SET weir.views_as_tables = on
table.include.list=public.stock,public.total
publication.autocreate.mode=filtered
snapshot.mode=initial
offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
offset.storage.file.filename=%s
offset.flush.interval.ms=0
converter.schemas.enable=false
max.batch.size=100
poll.interval.ms=20
slot.retry.delay.ms=500
retriable.restart.connector.wait.ms=500
`, host, port, filepath.Join(dir, "offsets")), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	d := &debezium{columns: columns, rows: map[string]string{}, java: []string{
		java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
		"-cp", string(classes), filepath.Join(debeziumFolder, "Follow.java"), props,
	}}
	if d.log, err = os.Create(filepath.Join(dir, "log")); err != nil {
		t.Fatal(err)
	}
	var cancel context.CancelFunc
	d.until, cancel = context.WithTimeout(context.Background(), *debeziumTime)
	t.Cleanup(func() {
		cancel()
		d.kill()
		if log, err := os.ReadFile(d.log.Name()); err == nil && t.Failed() {
			t.Logf("Debezium's log:\n%s", log)
		}
		_ = d.log.Close()
	})
	return d
}

func (d *debezium) kill() {
	if d.cmd != nil {
		_ = d.cmd.Process.Signal(syscall.SIGKILL)
		_ = d.cmd.Wait()
		d.cmd = nil
	}
}

func (d *debezium) start(t *testing.T) {
	t.Helper()
	d.cmd = exec.CommandContext(d.until, d.java[0], d.java[1:]...)
	d.cmd.Stderr = d.log
	out, err := d.cmd.StdoutPipe()
	if err == nil {
		d.in, err = d.cmd.StdinPipe()
	}
	if err = errors.Join(err, d.cmd.Start()); err != nil {
		d.cmd = nil
		t.Fatalf("Debezium has come to %v: %v", d.rows, err)
	}
	d.out, d.kept = bufio.NewScanner(out), false
	d.out.Buffer(nil, 1<<20)
}

// event is a Debezium change event, without the fields that all events share.
type event struct {
	Key   json.RawMessage
	Value *struct {
		Before, After map[string]json.RawMessage
		Op            string
		Source        struct{ Table string }
	}
}

// batch reads the next batch of acknowledged events. It restarts the engine if it has exited.
func (d *debezium) batch(t *testing.T) {
	t.Helper()
	if d.kept {
		_, _ = io.WriteString(d.in, "\n")
	}
	for ended := 0; ended < 5; ended++ {
		if d.cmd == nil {
			d.start(t)
		}
		var all []event
		for d.out.Scan() {
			if d.kept = d.out.Text() == "kept"; d.kept {
				for _, e := range all {
					d.apply(t, e)
				}
				return
			}
			var e event
			if err := json.Unmarshal(d.out.Bytes(), &e); err != nil {
				t.Fatalf("%s: %v", d.out.Text(), err)
			}
			all = append(all, e)
		}
		d.kill()
	}
	t.Fatalf("Debezium does not go on from %v", d.rows)
}

// apply applies an event to the rows. An event that is inconsistent with them indicates a lost or
// duplicate event.
func (d *debezium) apply(t *testing.T, e event) {
	t.Helper()
	if e.Value == nil { // the Kafka tombstone that follows a delete
		return
	}
	table, row := e.Value.Source.Table, e.Value.After
	if row == nil {
		row = e.Value.Before
	}
	var values []string
	for _, c := range d.columns[table] {
		values = append(values, strings.Trim(string(row[c]), `"`))
	}
	key, now := table+" "+values[0], strings.Join(values[1:], " ")
	old, there := d.rows[key]
	if want := fmt.Sprintf(`{%q:%q}`, d.columns[table][0], values[0]); string(e.Key) != want {
		t.Errorf("the key of %s is %s, want %s", key, e.Key, want)
	}
	if creates := e.Value.Op == "r" || e.Value.Op == "c"; creates == there || there && old == now {
		t.Errorf("%s of %s to %q, which is %q", e.Value.Op, key, now, old)
	}
	if d.rows[key] = now; e.Value.Op == "d" {
		delete(d.rows, key)
	}
}

// catchUp reads events until the accumulated rows equal those on the node.
func (d *debezium) catchUp(t *testing.T, c *pgx.Conn) {
	t.Helper()
	want := map[string]string{}
	rows, err := c.Query(t.Context(), `SELECT 'stock ' || item, pieces::text FROM stock
		UNION ALL SELECT 'total ' || letter, items || ' ' || pieces FROM total`)
	if err != nil {
		t.Fatal(err)
	}
	var key, row string
	_, err = pgx.ForEachRow(rows, []any{&key, &row}, func() error { want[key] = row; return nil })
	if err != nil {
		t.Fatal(err)
	}
	for !maps.Equal(d.rows, want) && !t.Failed() {
		d.batch(t)
	}
}

// TestDebeziumEngine follows a table and a view with Debezium's engine. It must receive the
// existing rows and then each change exactly once, even if the engine is killed in the middle of a
// block or the node is killed.
func TestDebeziumEngine(t *testing.T) {
	if *debeziumTime == 0 {
		t.Skip("runs Debezium for a minute: go test ./node -run TestDebeziumEngine -debezium 5m")
	}
	n := makeNetwork(t, func(*parameters) {})
	server := n.spawn(t)
	c := n.reach(t)
	address, record := n.pg, new(recorder)
	if *recording {
		address = record.listen(t, n.pg)
	}
	d := newDebezium(t, address, stocked(t, c))
	change := func(many int) {
		t.Helper()
		run(t, c, fmt.Sprint("INSERT 0 ", many), fmt.Sprintf(
			"INSERT INTO stock SELECT 'bolt' || n, n FROM generate_series(1, %d) AS s(n)", many))
		run(t, c, "UPDATE 1", "UPDATE stock SET pieces = pieces + 1 WHERE item = 'nail'")
		run(t, c, fmt.Sprint("DELETE ", many), "DELETE FROM stock WHERE item LIKE 'bolt%'")
		run(t, c, "UPDATE 1", "UPDATE stock SET pieces = pieces + 1 WHERE item = 'nail'")
	}
	d.catchUp(t, c)
	run(t, c, "DELETE 1", "DELETE FROM stock WHERE item = 'nut'")
	d.catchUp(t, c)
	if *recording {
		writeRecord(t, record.all)
	}
	change(1000)
	for range 3 {
		d.batch(t)
	}
	d.kill()
	change(10)
	d.catchUp(t, c)
	_ = server.Process.Signal(syscall.SIGKILL)
	_ = server.Wait()
	n.spawn(t)
	c = n.reach(t)
	change(20)
	d.catchUp(t, c)
}
