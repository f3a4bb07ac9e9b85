package java

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"weir/client"
	"weir/stream/value"
)

const speedRows = 6_000_000

// BenchmarkBesideGo writes the same signed rows to four validators with the Go and the Java client,
// in turns, and reads verified rows in Java.
func BenchmarkBesideGo(b *testing.B) {
	jar := built(b)
	n := startNetwork(b, b.TempDir(), 4)
	run(b, command("", filepath.Join(workDir, "weir"), "sql", "--home", n.dir, "--node", n.url,
		"--key", "weir",
		"-c", "CREATE STREAM readings (meter bigint, at timestamptz, kwh numeric(10,3), site text)",
		"-c", "CREATE TABLE tariffs (id int PRIMARY KEY, price numeric)",
		"-c", "INSERT INTO tariffs SELECT g, g / 7.0 FROM generate_series(1, 100000) g"))
	var goRates, javaRates, micros float64
	for b.Loop() {
		writeInGo(b, n, speedRows/2)
		start := time.Now()
		writeInGo(b, n, speedRows)
		goRates += speedRows / time.Since(start).Seconds()
		var rate, read float64
		_, err := fmt.Sscan(run(b, command("", "java", "-cp", jar, "testdata/Speed.java", n.url,
			n.genesis, n.key, fmt.Sprint(speedRows))), &rate, &read)
		must(b, err)
		javaRates, micros = javaRates+rate, micros+read
	}
	b.ReportMetric(goRates/float64(b.N), "go-rows/s")
	b.ReportMetric(javaRates/float64(b.N), "java-rows/s")
	b.ReportMetric(javaRates/goRates, "java/go")
	b.ReportMetric(micros/float64(b.N), "µs/verified-row")
}

// writeInGo writes the rows of testdata/Speed.java.
func writeInGo(b *testing.B, n testNetwork, rows int64) {
	c, err := client.New(n.url)
	must(b, err)
	defer c.Close()
	key, err := client.KeysIn(filepath.Dir(n.key)).Load("weir")
	must(b, err)
	w, err := c.NewWriter(b.Context(),
		client.WriterConfig{Key: key, Role: "weir", Writer: "go", Relation: "readings"})
	must(b, err)
	sites := [][]byte{[]byte("north"), []byte("south"), []byte("east")}
	const batch = 8192
	for i := int64(0); i < rows; {
		cols := []*value.Vec{
			value.NewVec(value.Of(value.Int8), batch), value.NewVec(value.Of(value.TimestampTZ), batch),
			value.NewVec(value.NumericType(10, 3), batch), value.NewVec(value.Of(value.Text), batch),
		}
		for end := min(i+batch, rows); i < end; i++ {
			kwh := value.DecimalFromInt64(i * i % 99_991)
			kwh.Scale = 3
			cols[0].AppendInt(i * 7919 % 100_003)
			cols[1].AppendInt(i * 1000)
			cols[2].AppendDecimal(kwh)
			cols[3].AppendBytes(sites[i%3])
		}
		must(b, w.Write(cols))
	}
	must(b, w.Close())
}
