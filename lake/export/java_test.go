package export

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"weir/internal/longtest"
	"weir/internal/objstore"
	"weir/lake/iceberg"
	"weir/protocol"
)

// java is testdata/java/Lake.java: Iceberg's Java library, on which Spark, Flink and Trino build,
// and its REST server.
type java struct {
	*network
	in      io.Writer
	out     *bufio.Reader
	address string
}

func TestJava(t *testing.T) {
	longtest.RequireAll(t, "it starts a JVM")
	t.Parallel()
	const jars = "/opt/weir-programs/iceberg"
	if _, err := os.Stat(jars); err != nil {
		t.Skip("Iceberg's Java library is missing: run scripts/peers")
	}
	warehouse := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
		"-cp", jars+"/*", "testdata/java/Lake.java", warehouse)
	j := java{in: must(cmd.StdinPipe()), out: bufio.NewReader(must(cmd.StdoutPipe()))}
	cmd.Stderr = t.Output()
	check(cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	j.address = strings.TrimSpace(must(j.out.ReadString('\n')))
	for name, test := range map[string]func(java){
		"merged files lose no rows":  java.testStream,
		"changes of tables":          java.testTable,
		"field IDs are never reused": java.testFieldIDs,
		"the catalog stays readable": java.testCatalog,
		"tables of others":           java.testForeignTables,
	} {
		t.Run(name, func(t *testing.T) {
			j.network = start(t, protocol.Newest)
			test(j)
		})
	}
}

func (j java) ask(words ...any) string {
	must(fmt.Fprintln(j.in, words...))
	return strings.TrimSpace(must(j.out.ReadString('\n')))
}

// want compares the answers for an export's location and for its name in the catalog with want.
// With net, rows whose deletions and insertions cancel out do not count.
func (j java) want(e *Exporter, command string, from int64, want []string, net bool) {
	j.Helper()
	for _, table := range []string{e.Store.URL(), "public." + e.Relation} {
		got := slices.DeleteFunc(strings.Fields(j.ask(command, table, from)),
			func(row string) bool { return net && strings.HasSuffix(row, "=0") })
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			j.Fatalf("%s %s %d:\n%.500s\nwant\n%.500s", command, table, from, fmt.Sprint(got),
				fmt.Sprint(want))
		}
	}
}

func (j java) catalog(address string) *iceberg.Catalog {
	env := map[string]string{"WEIR_CATALOG_CREDENTIAL": "weir:secret"}
	return must(iceberg.OpenCatalog(address, func(name string) string { return env[name] }))
}

func (j java) cataloged(relation string) *Exporter {
	e := j.exporter(relation)
	e.Catalog = j.catalog(j.address)
	return e
}

func (j java) testStream() {
	j.sql("CREATE STREAM s (n int)", "INSERT INTO s VALUES (0)")
	e := j.cataloged("s")
	e.FileBytes, e.Snapshots = DefaultFileBytes, 100
	first, added := j.sync(e).Height, []string{}
	insert := func(n int) int64 {
		j.sql(fmt.Sprintf("INSERT INTO s VALUES (%d)", n))
		added = append(added, fmt.Sprint(n, "=1"))
		return must(e.Sync(j.Context(), 0)).Height
	}
	var last int64
	for n := 1; n <= MaxSmallFiles+1; n++ {
		last = insert(n)
	}
	j.want(e, "snapshots", 0, []string{"append=34", "replace=1"}, false)
	j.want(e, "appends", first, added, false)
	j.want(e, "changelog", first, added, false)

	j.sql("ERASE FROM s WHERE weir_offset = 7")
	insert(99)
	j.want(e, "snapshots", 0, []string{"append=1"}, false)
	if got := j.ask("appends", e.Store.URL(), last); !strings.Contains(got, "not a parent ancestor") {
		j.Errorf("a scan across an erasure gives %s", got)
	}
	j.sync(e)
}

func (j java) testTable() {
	j.sql("CREATE TABLE t (id int PRIMARY KEY, v int)",
		"CREATE MATERIALIZED VIEW bag AS SELECT v FROM t",
		"INSERT INTO t SELECT 10 * i, i % 2 FROM generate_series(1, 400) i")
	table, bag := j.cataloged("t"), j.cataloged("bag")
	var many []string
	for id := 5001; id <= 5400; id++ {
		many = append(many, fmt.Sprint(id, ",1=1"))
	}
	from := map[*Exporter]int64{table: j.sync(table).Height, bag: j.sync(bag).Height}
	for _, step := range [][3]string{
		{"INSERT INTO t VALUES (1, 0), (2005, 0), (2006, 7)", "1,0=1 2005,0=1 2006,7=1", "0=2 7=1"},
		{"INSERT INTO t SELECT generate_series(5001, 5400), 1", strings.Join(many, " "), "1=400"},
		{"DELETE FROM t WHERE id = 20", "20,0=-1", "0=-1"},
		{"UPDATE t SET v = 8 WHERE id = 2006", "2006,7=-1 2006,8=1", "7=-1 8=1"},
		{
			"DELETE FROM t WHERE id = 30; INSERT INTO t VALUES (31, 9), (32, 9)",
			"30,1=-1 31,9=1 32,9=1", "1=-1 9=2",
		},
	} {
		j.sql(step[0])
		for i, e := range []*Exporter{table, bag} {
			height, want := j.sync(e).Height, strings.Fields(step[1+i])
			j.want(e, "changelog", from[e], want, !strings.HasPrefix(step[0], "INSERT"))
			deleted := func(row string) bool { return strings.Contains(row, "=-") }
			j.want(e, "appends", from[e], slices.DeleteFunc(want, deleted), false)
			from[e] = height
		}
	}
	j.sql("DELETE FROM t")
	j.sync(bag)
	j.want(bag, "changelog", from[bag], []string{"0=-201", "1=-599", "8=-1", "9=-2"}, false)
	j.want(bag, "rows", 0, nil, false)
}

func (j java) testFieldIDs() {
	j.sql("CREATE TABLE f (id int PRIMARY KEY, a text, b varchar(5))",
		"INSERT INTO f VALUES (1, 'x', 'y')")
	e := j.cataloged("f")
	first := j.sync(e).Height
	for _, step := range [][3]string{
		{"ALTER TABLE f DROP a", "id=1 b=3", "1,y=1"},
		{"ALTER TABLE f ADD a int[] DEFAULT '{4}'", "id=1 b=3 a=1025", "1,y,[4]=1"},
		{"ALTER TABLE f DROP a; ALTER TABLE f ADD a int[]", "id=1 b=3 a=1027", "1,y,null=1"},
		{"ALTER TABLE f DROP a", "id=1 b=3", "1,y=1"},
		{"ALTER TABLE f ADD c int DEFAULT 5", "id=1 b=3 c=1029", "1,y,5=1"},
	} {
		j.sql(step[0])
		j.sync(e)
		j.want(e, "fields", 0, strings.Fields(step[1]), false)
		j.want(e, "rows", 0, strings.Fields(step[2]), false)
	}
	for _, table := range []string{e.Store.URL(), "public.f"} {
		if got := j.ask("appends", table, first); !strings.Contains(got, "not a parent ancestor") {
			j.Errorf("a scan across a change of columns gives %s", got)
		}
	}
	// A column that comes and goes between two exports rewrites the files under the same schema.
	from := j.sync(e).Height
	j.sql("ALTER TABLE f ADD gone int", "ALTER TABLE f DROP gone", "INSERT INTO f VALUES (2)")
	j.sync(e)
	j.want(e, "changelog", from, []string{"2,null,5=1"}, true)
	j.want(e, "appends", from, []string{"2,null,5=1"}, false)
}

func (j java) testCatalog() {
	var down atomic.Bool
	proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(j.address)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else {
			proxy.ServeHTTP(w, r)
		}
	}))
	defer server.Close()
	j.sql("CREATE TABLE c (n int PRIMARY KEY)", "INSERT INTO c VALUES (0)")
	e := j.exporter("c")
	e.Snapshots = 2
	j.sync(e) // the catalog is added to an export that exists
	e.Catalog = j.catalog(server.URL)
	for n := range 8 {
		seen := n
		if down.Store(3 < n && n < 7); down.Load() {
			_, err := e.Sync(j.Context(), 0)
			if seen = 3; !errors.Is(err, objstore.ErrUnavailable) {
				j.Errorf("during an outage: %v", err)
			}
		} else {
			j.sync(e)
		}
		if got := j.ask("rows", "public.c"); got != fmt.Sprint(seen, "=1") {
			j.Fatalf("after %d updates: %s", n, got)
		}
		j.sql("UPDATE c SET n = n + 1")
	}
	j.want(e, "snapshots", 0, []string{"append=2", "overwrite=1"}, false)
	if files := must(e.Store.List(j.Context(), "data")); len(files) != 2 {
		j.Errorf("files: %q", files)
	}
}

func (j java) testForeignTables() {
	j.sql("CREATE TABLE o (n int)", "INSERT INTO o VALUES (1)")
	e, second := j.exporter("o"), j.exporter("o")
	e.Catalog = j.catalog(j.address + "?table=lake.mine")
	j.sync(e)
	second.Catalog = e.Catalog
	j.refuses(second, "not created by this export")
	if got := j.ask("write", "lake.mine"); got != "" {
		j.Fatal(got)
	}
	j.refuses(e, "another program has written")
	e.Catalog = must(iceberg.OpenCatalog(j.address, func(string) string { return "" }))
	j.refuses(e, "check WEIR_CATALOG_TOKEN")
}
