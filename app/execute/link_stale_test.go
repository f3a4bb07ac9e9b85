package execute_test

import (
	"strings"
	"testing"
	"time"

	"weir/app/link"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/testnet/abcisim"
)

const (
	staleSources = `CREATE TABLE rates (id int PRIMARY KEY, eur int);
		INSERT INTO rates VALUES (1, 90), (2, 80);
		CREATE STREAM sales (at timestamptz, WATERMARK FOR at AS at)`
	linkedRates = `CREATE TABLE rates (network text, id int, eur int, PRIMARY KEY (network, id))
		FROM NETWORK north TABLE rates`
	linkedSales = ` (network text, at timestamptz, WATERMARK FOR at AS at)
		FROM NETWORK north STREAM sales`
)

// expectStale checks that a write can read exactly the relations that are not marked with a "!".
func (r *reader) expectStale(relations string) {
	r.T().Helper()
	for name := range strings.FieldsSeq(relations) {
		name, stale := strings.CutPrefix(name, "!")
		got := r.Exec("INSERT INTO copy SELECT count(*) FROM "+name, false)
		if strings.Contains(got, "57P03") != stale || strings.Contains(got, "ERROR") != stale {
			r.T().Errorf("%s: %s", name, got)
		}
	}
}

func TestStaleLinks(t *testing.T) {
	s := newSource(t, "north", staleSources)
	r := newReader(t, "CREATE TABLE copy (n bigint); "+linkedRates+"; CREATE STREAM sales"+linkedSales+
		"; CREATE STREAM lenient"+linkedSales+` WITH (wait = '1 hour');
		CREATE MATERIALIZED VIEW total AS SELECT sum(eur) FROM rates;
		CREATE MATERIALIZED VIEW hourly AS SELECT window_end, count(*)
		FROM TUMBLE(sales, at, INTERVAL '1 hour') GROUP BY window_end EMIT ON WINDOW CLOSE`, s)
	r.expectStale("!rates !total !sales lenient hourly")
	r.rows = 1
	s.Block(nil)
	r.step("rates", s)
	r.expectStale("!rates")
	r.sync("rates", s)
	r.sync("sales", s)
	r.expectStale("rates total sales")

	r.Advance(time.Minute)
	r.Block(nil)
	r.expectStale("!rates !total !sales lenient hourly total_errors")
	contains(t, r.Exec("INSERT INTO copy SELECT eur FROM rates WHERE network = 'north' AND id = 1",
		false), `"rates" is stale: the link of "rates" to north is behind since 2026-`)
	for _, c := range [][2]string{
		{"SET (max_lag = '1 hour')", "total"},
		{"SET (max_lag = '10 seconds')", "!total"},
		{"SET (max_lag = 0)", "total"},
		{"RESET (max_lag)", "!total"},
	} {
		r.MustExec("ALTER TABLE rates " + c[0])
		r.expectStale(c[1])
	}
	contains(t, r.Exec("ALTER STREAM sales SET (max_lag = '9.999999 seconds')", false), "22023")
	r.MustExec("ALTER STREAM sales DROP FROM NETWORK north")
	s.Advance(now(r.Script).Sub(now(s.Script)))
	r.sync("rates", s)
	r.expectStale("rates total sales")

	s.MustExec("DROP TABLE rates")
	r.sync("rates", s)
	r.expectStale("!rates !total")
}

// Statuses follow at the end of a block, but a scheduled script runs in the first after an outage.
func TestLinksAreStaleInTheBlockThatMakesThem(t *testing.T) {
	s := newSource(t, "north", staleSources)
	r := newReader(t, "CREATE TABLE copy (n bigint); "+linkedRates+
		"; CREATE MATERIALIZED VIEW total AS SELECT sum(eur) FROM rates", s)
	r.sync("rates", s)
	r.expectStale("total")
	r.Advance(time.Hour)
	r.expectStale("!total")
}

func TestStalenessPassesThroughLinks(t *testing.T) {
	north := newSource(t, "north", staleSources)
	r := newReader(t, "", north)
	middle := asSource(r.Script, "middle", linkedRates)
	r.sync("rates", north)
	top := newReader(t, `CREATE TABLE copy (n bigint);
		CREATE TABLE rates (network text, eur int) FROM NETWORK middle TABLE rates`, middle)
	top.sync("rates", middle)
	top.expectStale("rates")
	r.Advance(time.Minute)
	top.sync("rates", middle)
	top.expectStale("!rates")
}

// Validators of version 4 let writes read stale links, so nodes look for them by themselves.
func TestStaleLinksOfVersion4(t *testing.T) {
	s := newSource(t, "north", staleSources, "version=4")
	r := &reader{abcisim.SingleNode(t, "version=4"), link.MaxRows}
	r.MustExec(s.server() + "; CREATE TABLE copy (n bigint); " + linkedRates +
		"; CREATE MATERIALIZED VIEW total AS SELECT sum(eur) FROM rates")
	bound := r.sync("rates", s).Time + catalog.DefaultMaxLag
	snap := r.Snapshot()
	for at, want := range map[int64]bool{bound: false, bound + 1: true} {
		got := link.LegacyStale(snap.Reader(units.KindLinks), snap.Catalog, r.RelationID("total"), at,
			map[uint32]bool{})
		if (got != "") != want {
			t.Errorf("%d microseconds beyond the bound: %q", at-bound, got)
		}
	}
	r.Advance(time.Hour)
	r.Block(nil)
	r.expectStale("rates total")
}
