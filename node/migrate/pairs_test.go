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

// billing returns the smallest application of the generator, with its statements in any order.
// price is its name for a column that another one may have to rename.
func billing(seed choices) (a api.Application, price string) {
	d := drawing{seed: seed, schema: "public"}
	texts := d.draw("billing")
	rand.New(rand.NewPCG(seed(0), 0)).Shuffle(len(texts), func(i, j int) {
		texts[i], texts[j] = texts[j], texts[i]
	})
	return application(texts...), d.price()
}

func (n *network) load(price string) {
	d := drawing{schema: "public", aliases: map[string]string{"price": price}}
	for _, text := range d.draw("billing rows") {
		n.exec(text)
	}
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
	first, second := related(seed)
	a, before := billing(first)
	b, after := billing(second)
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
