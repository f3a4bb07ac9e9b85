package load_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/load"
	"weir/node/nodetest"
)

// fixture is a validator and a directory of files to load into it.
type fixture struct {
	testing.TB
	conn *pgx.Conn
	job  load.Job
	out  bytes.Buffer
}

func newFixture(t testing.TB) *fixture {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a validator")
	}
	key, err := client.GenerateKey("plant")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Signs(key.Private))
	p := &fixture{TB: t}
	if p.conn, err = pgx.Connect(t.Context(), n.DSN("weir")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.conn.Close(context.Background()) })
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	p.job = load.Job{
		Client: c, Out: &p.out, File: load.FileConfig{SkipLast: -1},
		Writer: client.WriterConfig{Key: key, Role: "weir", Writer: "p"},
	}
	t.Chdir(t.TempDir())
	return p
}

func (p *fixture) write(name, text string) {
	p.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		p.Fatal(err)
	}
}

func (p *fixture) add(name, text string) {
	p.Helper()
	f, err := os.OpenFile(name, os.O_APPEND|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = f.WriteString(text)
	}
	if err != nil || f.Close() != nil {
		p.Fatal(err)
	}
}

// exec runs a statement.
func (p *fixture) exec(sql string) {
	p.Helper()
	if _, err := p.conn.Exec(context.Background(), sql); err != nil {
		p.Fatal(err)
	}
}

// rows waits until a query returns want, and fails the test otherwise.
func (p *fixture) rows(sql, want string) {
	p.Helper()
	got := ""
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
		if err := p.conn.QueryRow(context.Background(), sql).Scan(&got); err != nil {
			p.Fatal(err)
		}
		if got == want {
			return
		}
	}
	p.Errorf("%s gives %s, not %s", sql, got, want)
}

// TestLoadKindsOfFiles creates streams for files and loads them. A second load adds nothing, and
// loading a file that was saved again with more rows adds only those.
func TestLoadKindsOfFiles(t *testing.T) {
	p := newFixture(t)
	samples := os.DirFS(filepath.Join(sourceFolder, "testdata"))
	if err := os.CopyFS("samples", samples); err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	fmt.Fprint(z, "Meter;At;kWh\nm1;31.01.2026 08:00;0,25\n")
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	p.write("a.csv.gz", packed.String())
	p.write("b.ndjson", `{"meter":"m1","at":"2026-01-31T08:00:00","kwh":0.25}`+"\n")
	for i, c := range []struct {
		name, statement string
		rows            uint64
	}{
		{"samples/plain.xlsx", "at timestamp, meter text, kwh numeric", 2},
		{"samples/plain.parquet", "at timestamp, meter text, kwh numeric(10,3)", 2},
		{"a.csv.gz", "meter text, at timestamp, kwh numeric", 1},
		{"b.ndjson", "meter text, at timestamp, kwh numeric", 1},
	} {
		job := p.job
		job.Writer.Relation, job.Watermark = fmt.Sprint("s", i), "at=5 minutes"
		sql, _, err := job.Statement(t.Context(), c.name)
		want := fmt.Sprintf("CREATE STREAM s%d (%s, WATERMARK FOR at AS at - INTERVAL '5 minutes')", i,
			c.statement)
		if got := strings.Join(strings.Fields(sql), " "); err != nil ||
			strings.NewReplacer("( ", "(", " )", ")").Replace(got) != want {
			t.Errorf("%s: %v\n%s\nnot %s", c.name, err, got, want)
			continue
		}
		p.exec(sql)
		for _, again := range []bool{false, true} {
			res, err := job.Run(t.Context(), c.name)
			if err != nil || again && res.Skipped != c.rows || !again && res.Rows != c.rows {
				t.Errorf("%s: %+v, %v", c.name, res, err)
			}
		}
	}
	p.saveWithRow("samples/plain.xlsx", "saved.xlsx")
	p.job.Writer.Relation = "s0"
	res, err := p.job.Run(t.Context(), "saved.xlsx")
	if err != nil || res.Rows != 1 || res.Skipped != 2 {
		t.Errorf("a workbook with another row: %+v, %v", res, err)
	}
}

// saveWithRow copies a workbook and appends a row to it.
func (p *fixture) saveWithRow(from, to string) {
	r, err := zip.OpenReader(from)
	if err != nil {
		p.Fatal(err)
	}
	defer r.Close()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, f := range r.File {
		text, err := fs.ReadFile(r, f.Name)
		if err != nil {
			p.Fatal(err)
		}
		part, err := w.Create(f.Name)
		if err == nil {
			const end = "</sheetData>"
			_, err = part.Write(bytes.Replace(text, []byte(end), []byte("<row><c><v></v></c></row><row><c/>"+
				`<c t="str"><v>m3</v></c></row>`+end), 1))
		}
		if err != nil {
			p.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		p.Fatal(err)
	}
	p.write(to, b.String())
}

// TestFollow checks that each row of a log is loaded exactly once across rotations, including rows
// written while no load was running.
func TestFollow(t *testing.T) {
	p := newFixture(t)
	p.exec("CREATE STREAM log (n bigint, t text)")
	p.job.Writer.Relation = "log"
	const sums = "SELECT count(*) || ' ' || coalesce(sum(n), 0) FROM log"
	follow := func(pattern string) (stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() {
			_, err := p.job.Follow(ctx, []string{pattern})
			done <- err
		}()
		return func() {
			t.Helper()
			cancel()
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	}
	p.write("log.csv", "n,t\n1,a\n2,\"b\n")
	stop := follow("log.csv")
	p.rows(sums, "1 1")
	p.add("log.csv", "c\"\n3,c\n4,ha")
	p.rows(sums, "3 6")
	p.add("log.csv", "lf\n")
	if err := os.Rename("log.csv", "log.csv.1"); err != nil {
		t.Fatal(err)
	}
	p.write("log.csv", "n,t\n5,e\n")
	p.rows(sums, "5 15")
	stop()
	p.add("log.csv", "6,f\n")
	for _, names := range [][2]string{{"log.csv.1", "log.csv.2"}, {"log.csv", "log.csv.1"}} {
		if err := os.Rename(names[0], names[1]); err != nil {
			t.Fatal(err)
		}
	}
	p.write("log.csv", "n,t\n7,g\n")
	stop = follow("log.csv")
	p.rows(sums, "7 28")
	text, err := os.ReadFile("log.csv")
	if err != nil {
		t.Fatal(err)
	}
	p.write("log.csv.0", string(text)) // copytruncate; the log soon exceeds its old size
	p.write("log.csv", "n,t\n8,h\n9,i\n")
	p.rows(sums, "9 45")
	stop()
	p.write("day-1.csv", "n,t\n10,j\n")
	stop = follow("day-*.csv")
	defer stop()
	p.rows(sums, "10 55")
	p.write("day-2.csv", "n,t\n11,k\n")
	p.rows(sums, "11 66")
	p.add("day-1.csv", "12,l\n")
	p.rows(sums, "12 78")
}

func TestExpand(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"b.csv", "a.csv", "a.bad.csv", "a.bad2.csv", "[x].csv"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for pattern, want := range map[string]string{
		"*.csv": "[[x].csv a.csv b.csv]", "a.bad.csv": "[a.bad.csv]", "[x].csv": "[[x].csv]",
		"none.csv": "[none.csv]", "-": "[-]",
	} {
		if got, err := load.Expand([]string{pattern}); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: %v, %v", pattern, got, err)
		}
	}
	if _, err := load.Expand([]string{"*.ndjson"}); err == nil {
		t.Error("a pattern without a file passes")
	}
}

// sourceFolder is the directory of this package.
var sourceFolder = func() string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	return dir
}()

// TestLoadTable checks that rows are loaded into a table exactly once, and that a duplicate key is
// either a bad row or replaces the existing row.
func TestLoadTable(t *testing.T) {
	p := newFixture(t)
	p.write("c.csv", "id,name,city\n1,Ada,Bonn\n2,Bo,Rom\n3,Cy,Ulm\n")
	p.job.Writer.Relation, p.job.Key = "customers", []string{"ID"}
	sql, notes, err := p.job.Statement(t.Context(), "c.csv")
	want := "CREATE TABLE customers (\n  id bigint,\n  name text,\n  city text,\n  PRIMARY KEY (id)\n)"
	if sql != want || notes != nil || err != nil {
		t.Fatalf("%s %v %v", sql, notes, err)
	}
	p.exec(sql)
	load := func(file string) (*load.Result, error) { return p.job.Run(t.Context(), file) }
	for _, rows := range []uint64{3, 0} { // the second load has nothing to do
		if res, err := load("c.csv"); err != nil || res.Rows != rows {
			t.Fatalf("%+v %v", res, err)
		}
	}
	all := "SELECT string_agg(id || name || coalesce(city, '-'), ' ' ORDER BY id) FROM customers"
	p.rows(all, "1AdaBonn 2BoRom 3CyUlm")

	p.write("d.csv", "id,name,city\n4,Di,Ulm\n5,Ed,Ulm\n2,Bob,\n6,Flo,Ulm\n")
	_, err = load("d.csv")
	if err == nil || !strings.Contains(err.Error(), "line 4: duplicate key value violates unique "+
		"constraint \"customers_pkey\", in the row with (id)=(2); the rows before it are loaded") {
		t.Error(err)
	}
	p.rows(all, "1AdaBonn 2BoRom 3CyUlm 4DiUlm 5EdUlm")
	p.job.SkipBad = true
	if res, err := load("d.csv"); err != nil || res.Rows != 1 || res.Aside != 1 || res.Skipped != 2 {
		t.Errorf("%+v %v", res, err)
	}
	if bad, err := os.ReadFile("d.bad.csv"); !strings.Contains(string(bad), "\n2,Bob,,\"line 4: dup") {
		t.Errorf("%s %v", bad, err)
	}
	p.write("e.csv", "name,id,city\nBob,2,\nGil,7,Ulm\n")
	p.job.Writer.Replace = true
	if res, err := load("e.csv"); err != nil || res.Rows != 2 {
		t.Errorf("%+v %v", res, err)
	}
	p.rows(all, "1AdaBonn 2Bob- 3CyUlm 4DiUlm 5EdUlm 6FloUlm 7GilUlm")
}
