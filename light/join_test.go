package light

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/app/units"
	"weir/client/api"
)

// joined returns a random query with joins over the tables of testJoins.
func joined(r *rand.Rand) string {
	one := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	short := one("few", "few", "(SELECT * FROM few WHERE n > 3)",
		"(SELECT DISTINCT n AS id, at FROM few)")
	on := one("l.id = s.at", "l.id = s.at", "l.n = s.id", "l.n = s.at AND l.id > s.id", "l.m = s.id",
		"l.id = s.at AND l.m = 1", "l.n = s.id AND 100 / l.n > 1", "l.n = s.id AND l.id = s.at")
	long := one("lots", "lots", "(SELECT id, n, m FROM lots WHERE m < 3)",
		"(SELECT id, n + 1 AS n, m FROM lots)", "(SELECT id, n, 100 / n AS m FROM lots)")
	kind := one("JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN")
	from := fmt.Sprintf("%s s %s %s l ON %s", short, kind, long, on)
	if r.IntN(2) == 0 {
		from = fmt.Sprintf("%s l %s %s s ON %s", long, kind, short, on)
	}
	where := one("", "", " WHERE s.id < 20", " WHERE l.n < 30", " WHERE l.id IS NULL")
	switch r.IntN(6) {
	case 0:
		from += one(" JOIN", " LEFT JOIN") + " lots k ON k.id = " + one("l.n", "s.id")
	case 1:
		from += one(" JOIN", " LEFT JOIN") + " more k ON k.id = " + one("l.id", "l.n", "s.at")
	case 2:
		not := one("", "NOT ")
		return fmt.Sprintf("SELECT count(*), sum(id) FROM lots l WHERE %sEXISTS "+
			"(SELECT 1 FROM few s WHERE %s)", not, on)
	case 3:
		not := one("", "NOT ")
		return fmt.Sprintf("SELECT s.id, s.at FROM few s WHERE %sEXISTS "+
			"(SELECT 1 FROM lots l WHERE %s) ORDER BY 1, 2", not, on)
	}
	return "SELECT count(*), sum(l.id), sum(l.n), sum(s.id), sum(s.at), min(l.m) FROM " + from + where
}

// outcome formats a result or an error for comparison.
func outcome(rows string, err error) string {
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.SQLState + " " + e.Message
	}
	if err != nil {
		return err.Error()
	}
	return rows
}

// testJoins checks that joins that fetch one side by the other's keys return the same results as a
// full node.
func testJoins(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE lots (id int PRIMARY KEY, n int, m int)",
		"CREATE TABLE more (id int PRIMARY KEY, n int)",
		fmt.Sprintf("INSERT INTO lots SELECT g, g %% 97, g %% 5 FROM generate_series(1, %d) g",
			maxEagerJoinRows+500),
		fmt.Sprintf("INSERT INTO more SELECT g, g FROM generate_series(1, %d) g", maxEagerJoinRows+1),
		"CREATE INDEX lots_n ON lots (n DESC)",
		"CREATE TABLE few (k int PRIMARY KEY, id int, at int, n int)",
		"INSERT INTO few SELECT g, g % 40, CASE WHEN g % 9 > 0 THEN g * 61 END, g % 8 "+
			"FROM generate_series(1, 90) g")
	n := w.light(t, w.root, w.url)
	n.reach(t, w)
	now, err := n.Newest(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	lots := units.RowsOf(now.Catalog().Find("lots"))
	// ask runs a query with an empty cache, and counts the rows of "lots" fetched by primary key.
	ask := func(text string) (got string, rows int) {
		n.cache = newRangeCache(CopiesMax)
		got = outcome(n.ask(t, text))
		for id, e := range n.cache.entries {
			if id.unit == lots {
				rows += len(e.Value.(*cacheEntry).c.rows)
			}
		}
		return got, rows
	}
	r := rand.New(rand.NewPCG(7, 7))
	parts := 0
	for range 60 {
		text := joined(r)
		got, rows := ask(text)
		if rows <= maxEagerJoinRows {
			parts++
		}
		// A full node may skip rows that cannot reach the result before they fail.
		want := outcome(w.nodeResult(t, text))
		skipped := strings.HasPrefix(got, "22012") && strings.Contains(text, "100 /")
		if got != want && !skipped {
			t.Errorf("%s:\n%s\nwant\n%s", text, got, want)
		}
	}
	if parts < 15 {
		t.Errorf("only %d of 60 queries did without all rows", parts)
	}
	for keys, whole := range map[int]bool{JoinKeys: false, JoinKeys + 1: true} {
		text := fmt.Sprintf("SELECT count(l.n) FROM (SELECT id FROM more WHERE id <= %d) s "+
			"JOIN lots l ON l.id = s.id", keys)
		got, rows := ask(text)
		if !strings.HasPrefix(got, fmt.Sprint(keys)) || (rows > maxEagerJoinRows) != whole {
			t.Errorf("%d keys: %s with %d rows", keys, got, rows)
		}
	}
}
