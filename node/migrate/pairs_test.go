package migrate_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client/api"
	"weir/node/migrate"
)

var (
	pairs     = flag.Int("pairs", 12, "number of pairs of applications to draw")
	firstPair = flag.Int("first-pair", 0, "seed of the first pair")
	rewrite   = flag.Bool("rewrite", false, "rewrite the golden files")
)

// draw returns a billing application. Each choice has its own seed, so that two applications can
// share most of them. price is its name for a column that the other one may have to rename.
func draw(seed func(choice int) uint64) (a api.Application, price string) {
	n := 0
	pick := func(options ...string) string {
		n++
		return options[rand.New(rand.NewPCG(seed(n), uint64(n))).IntN(len(options))]
	}
	price = pick("eur", "price")
	usage, kwh := pick("usage", "consumption"), pick("kwh", "energy")
	day := pick("", ", at::date AS day")
	bills, level := pick("VIEW", "MATERIALIZED VIEW", "MATERIALIZED VIEW"), pick("", ", level")
	count := pick("", ", count(*) AS n", ", count(*)::numeric AS n")
	texts := []string{
		"CREATE TYPE level AS ENUM (" + pick("'low', 'high'", "'low', 'mid', 'high'",
			"'none', 'low', 'high'") + ")",
		"CREATE STREAM readings (meter int NOT NULL, wh bigint, at timestamptz" +
			pick("", ", site text DEFAULT 'x'") + ", WATERMARK FOR at AS at - INTERVAL " +
			pick("'30 days'", "'40 days'") + ")" + pick("", " WITH (retention = '90 days')"),
		"CREATE TABLE tariff (meter int PRIMARY KEY, level level NOT NULL, " + price + " " +
			pick("numeric(8,2)", "numeric(10,4)") + pick("", " NOT NULL", " CHECK ("+price+" > 0)") +
			pick("", ", note text", ", note varchar(9) DEFAULT 'none'", ", id serial") + ")" +
			pick("", "; CREATE INDEX ON tariff (level)",
				"; CREATE UNIQUE INDEX by_level ON tariff (level, meter)"),
		"CREATE FUNCTION gross(x numeric) RETURNS numeric RETURN round(x * " +
			pick("1.19", "1.07") + ", 2)",
		"CREATE MATERIALIZED VIEW " + usage + " AS SELECT meter" + day + ", sum(wh) / 1000 AS " + kwh +
			count + " FROM readings " + pick("", "WHERE wh > 200 ") + "GROUP BY meter" +
			strings.TrimSuffix(day, " AS day") +
			pick("", "; COMMENT ON MATERIALIZED VIEW "+usage+" IS 'it''s'"),
		"CREATE " + bills + " bills AS SELECT meter" + level + ", " + pick("gross", "abs") +
			"(sum(" + kwh + " * " + price + ")) AS amount FROM " + usage +
			" JOIN tariff USING (meter) GROUP BY meter" + level +
			pick("", "; GRANT SELECT ON bills TO alice", "; GRANT SELECT (amount) ON bills TO alice"),
		pick("", "CREATE MATERIALIZED VIEW total AS SELECT sum(amount) AS amount FROM bills",
			"CREATE VIEW total AS SELECT max(amount) AS amount, count(*) AS n FROM bills"),
		pick("", "CREATE MATERIALIZED VIEW hourly AS SELECT window_end, sum(wh) AS wh FROM TUMBLE("+
			"readings, at, INTERVAL "+pick("'1 day'", "'2 days'")+") GROUP BY 1"),
		pick("", "GRANT INSERT ON readings TO alice", "GRANT UPDATE (level), DELETE ON tariff TO alice",
			"ALTER TABLE tariff ENABLE ROW LEVEL SECURITY;"+
				"CREATE POLICY low ON tariff USING (level = 'low')"),
	}
	rand.New(rand.NewPCG(seed(0), 0)).Shuffle(len(texts), func(i, j int) {
		texts[i], texts[j] = texts[j], texts[i]
	})
	return application(texts...), price
}

func (n *network) load(price string) {
	n.exec("INSERT INTO tariff (meter, level, " + price + ") SELECT g, " +
		"(ARRAY['low', 'high'])[1 + g % 2]::level, 0.25 + g / 100.0 FROM generate_series(1, 9) g")
	n.exec("INSERT INTO readings (meter, wh, at) SELECT g % 11, g * 37 % 1000, " +
		"timestamptz '2026-01-01Z' + g * interval '1 hour' FROM generate_series(1, 120) g")
}

// views returns the results of all views by their names.
func (n *network) views() map[string]*api.Result {
	all := map[string]*api.Result{}
	for _, o := range must(n.client.Definitions(n.Context()))(n.T).Objects {
		if strings.HasSuffix(o.Kind, "view") {
			all["public."+o.Name] = n.query("TABLE " + o.Name)
		}
	}
	return all
}

// empty drops everything, by way of an application that has nothing.
func (n *network) empty() { n.apply(application("CREATE SCHEMA IF NOT EXISTS public")) }

// TestApplyPreviewAndRollBack draws applications A and B, and applies A, B and A again.
func TestApplyPreviewAndRollBack(t *testing.T) {
	// Backfills take several blocks, as those of real applications do.
	live := start(t, func(g *auth.Genesis) { g.Parameters.BackfillRows = 100 })
	fresh := start(t)
	for seed := *firstPair; seed < *firstPair+*pairs; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { tryPair(live.in(t), fresh.in(t), uint64(seed)) })
	}
}

func tryPair(live, fresh *network, seed uint64) {
	a, before := draw(func(int) uint64 { return 2 * seed })
	b, after := draw(func(choice int) uint64 {
		return 2*seed + min(1, rand.New(rand.NewPCG(seed, uint64(choice))).Uint64N(2+seed%7))
	})
	if before != after { // A does not know of it, so the rollback must find it in the history
		b.Renames = &api.SourceFile{Text: "ALTER TABLE tariff RENAME " + before + " TO " + after}
	}
	live.empty()
	live.apply(a)
	live.load(before)
	// In some pairs the views have the only copy of their totals, until a plan names their loss.
	expired, lost := seed%4 == 3, false
	if expired {
		live.expire("readings")
	}
	for _, step := range []struct {
		api.Application
		price string
	}{{b, after}, {a, before}} {
		was := live.views()
		preview := must(live.client.Preview(live.Context(),
			api.PreviewRequest{Application: step.Application, Limit: migrate.MaxPreviewRows}))(live.T)
		sameViews(live.T, "after the preview", live.views(), was)
		for _, s := range live.apply(step.Application) {
			live.Log(s.SQL)
			lost = lost || expired && strings.Contains(s.Loses, "would compute from")
		}
		now := live.views()
		checkPreview(live, preview, was, now)
		if lost {
			continue
		}
		fresh.empty()
		fresh.apply(step.Application)
		fresh.load(step.price)
		sameViews(live.T, "on a fresh network", fresh.views(), now)
	}
}

func sameViews(t *testing.T, where string, got, want map[string]*api.Result) {
	t.Helper()
	if !maps.EqualFunc(got, want, func(a, b *api.Result) bool {
		return slices.Equal(a.Columns, b.Columns) && slices.Equal(lines(a.Rows), lines(b.Rows))
	}) {
		for name, r := range want {
			t.Errorf("%s: %v %v", name, r.Columns, lines(r.Rows))
		}
		for name, r := range got {
			t.Errorf("%s %s: %v %v", name, where, r.Columns, lines(r.Rows))
		}
	}
}

// project returns the sorted rows in the columns that another version has too.
func project(rows [][]*string, columns, other []api.Column) (out []string) {
	for _, row := range rows {
		var cells []string
		for i, c := range columns {
			if slices.ContainsFunc(other, func(o api.Column) bool { return o.Name == c.Name }) {
				cells = append(cells, c.Name+"="+line(row[i:i+1]))
			}
		}
		slices.Sort(cells)
		out = append(out, strings.Join(cells, " "))
	}
	slices.Sort(out)
	return out
}

// checkPreview checks that the rows of a preview turn the old views into the new ones.
func checkPreview(n *network, p *api.Preview, was, now map[string]*api.Result) {
	n.Helper()
	was, now = maps.Clone(was), maps.Clone(now)
	for _, d := range p.Relations {
		if d.Kind == "table" {
			continue
		}
		rest := func(all map[string]*api.Result, count int64, side func(api.RowDifference) []*string) (
			rows [][]*string,
		) {
			if all[d.Name] != nil {
				rows = slices.Clone(all[d.Name].Rows)
			}
			if delete(all, d.Name); int64(len(rows)) != count {
				n.Fatalf("%s has %d rows, but the preview says %+v", d.Name, len(rows), d)
			}
			for _, r := range d.Rows {
				i := slices.IndexFunc(rows, func(row []*string) bool { return line(row) == line(side(r)) })
				if side(r) != nil && i < 0 {
					n.Fatalf("%s has no row %s", d.Name, line(side(r)))
				} else if side(r) != nil {
					rows = slices.Delete(rows, i, i+1)
				}
			}
			return rows
		}
		old := rest(was, d.RowsBefore, func(r api.RowDifference) []*string { return r.Before })
		kept := rest(now, d.RowsAfter, func(r api.RowDifference) []*string { return r.After })
		if !slices.Equal(project(old, d.ColumnsBefore, d.ColumnsAfter),
			project(kept, d.ColumnsAfter, d.ColumnsBefore)) ||
			int64(len(d.Rows)) != d.Inserted+d.Deleted+d.Updated {
			n.Errorf("the preview of %s misses changes: %+v", d.Name, d)
		}
		for _, total := range d.Totals {
			if total.After != nil {
				n.gives(fmt.Sprintf("SELECT coalesce(sum(%s), 0) = %s FROM %s", total.Column, *total.After,
					d.Name), "t")
			}
		}
	}
	sameViews(n.T, "outside the preview", now, was)
}
