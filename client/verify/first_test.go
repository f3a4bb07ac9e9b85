package verify_test

import (
	"fmt"
	"testing"

	names "weir/app/units"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/ledger/tree"
	"weir/stream/access"
	"weir/stream/plan"
	"weir/stream/value"
)

// TestFirstRows proves the first rows of a relation in the order of its key or of an index, and
// tries every other place to end the range: only the whole range is as good.
func TestFirstRows(t *testing.T) {
	w := newIndexed(t, 40) // v0 to v6 in turn, every other row twice
	for _, c := range []struct {
		through uint32
		sort    plan.Sort
		rows    int    // in the file
		want    string // first and last column of the answer
	}{
		{0, plan.Sort{Keys: []plan.SortKey{{Col: 0}}, Limit: 5}, 4, "0v0 1v1 1v1 2v2 3v3"},
		{0, plan.Sort{Keys: []plan.SortKey{{Col: 0}}, Limit: 2, Offset: 7}, 6, "5v5 5v5"},
		{0, plan.Sort{Keys: []plan.SortKey{{Col: 0, Desc: true}}, Limit: 1}, 40, "39v4"},
		{0, plan.Sort{Keys: []plan.SortKey{{Col: 1}}, Limit: 1}, 40, "0v0"},
		{0, plan.Sort{Keys: []plan.SortKey{{Col: 0}}, Limit: 1000}, 40, ""},
		{byV, plan.Sort{Keys: []plan.SortKey{{Col: 1}}, Limit: 2}, 6, "0v0 7v0"},
		{byV, plan.Sort{Keys: []plan.SortKey{{Col: 1}}, Limit: 10}, 12, ""},
		{byVDown, plan.Sort{
			Keys: []plan.SortKey{{Col: 1, Desc: true, NullsFirst: true}}, Limit: 1,
		}, 5, "6v6"},
		{byVDown, plan.Sort{Keys: []plan.SortKey{{Col: 1, Desc: true}}, Limit: 1}, 40, "6v6"},
	} {
		name := fmt.Sprintf("by %d, %+v", c.through, c.sort)
		c.sort.Input, _ = plan.Decode(where("", ""))
		e := w.evidence(t, 1024, -1)
		if c.through > 0 {
			e = w.through(t, c.through, where("", ""))
		}
		e.Plan = plan.Encode(&c.sort)
		p, unit := access.Of(&c.sort)[0].By(nil), names.Rows(1024)
		if c.through > 0 {
			p = access.Of(&c.sort)[0].By(indexDefs()[c.through-byV])
			unit = verify.IndexUnit(c.through)
		}
		rows := w.units[unit]
		hi, err := verify.End(&p, relation(1024, "totals"), func(visit func(key, value []byte) bool) {
			rows.Scan(p.Lo, p.Hi, visit)
		})
		if err != nil {
			t.Fatal(err)
		}
		n, others := 0, [][]byte{p.Lo}
		rows.Scan(p.Lo, p.Hi, func(key, _ []byte) bool {
			if string(key) < string(hi) {
				n++
			}
			others = append(others, key, append(key[:len(key):len(key)], 0))
			return true
		})
		if n != c.rows {
			t.Errorf("%s: %d rows are needed, want %d", name, n, c.rows)
		}
		e.Ranges[0] = proveTo(t, rows, p.Lo, hi)
		rep, err := verify.Verify(build(t, e), w.root, opts)
		if got := pairs(rep); err != nil || c.want != "" && got != c.want {
			t.Errorf("%s: %s, %v, want %s", name, got, err, c.want)
			continue
		}
		for _, end := range others {
			e.Ranges[0] = proveTo(t, rows, p.Lo, end)
			got, err := verify.Verify(build(t, e), w.root, opts)
			if err == nil && pairs(got) != pairs(rep) || err != nil &&
				refusal.CodeOf(err) != refusal.Incomplete {
				t.Errorf("%s: up to %x: %s, %v", name, end, pairs(got), err)
			}
		}
	}
}

func proveTo(t *testing.T, rows *tree.Tree, lo, hi []byte) []byte {
	t.Helper()
	b, err := rows.ProveRange(lo, hi)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// pairs writes an answer of two columns.
func pairs(rep *verify.Report) (out string) {
	if rep == nil {
		return "nothing"
	}
	for i, r := range rep.Answer.Rows {
		if i > 0 {
			out += " "
		}
		out += value.Format(r[0]) + value.Format(r[1])
	}
	return out
}
