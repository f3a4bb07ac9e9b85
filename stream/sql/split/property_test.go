package split

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/oracle"
	"weir/stream/sql/parse"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

var seeds = flag.Int("seeds", 200, "number of random applications")

const schema = `
CREATE STREAM s (k int, g text, x int, y bigint, d numeric(10,2), u numeric, f float8, i interval,
  ts timestamptz, WATERMARK FOR ts AS ts);
CREATE TABLE t (k int, g text, x int, y bigint, d numeric(10,2), u numeric, f float8, i interval,
  ts timestamptz);
CREATE TABLE o (k int, z int);
CREATE TABLE r (network text, z int);
`

type random struct{ *rand.Rand }

// pick returns one of the alternatives that | separates.
func (r random) pick(list string) string {
	all := strings.Split(list, "|")
	return strings.TrimSpace(all[r.IntN(len(all))])
}

// grammar generates applications whose last view is v.
var grammar = map[string]string{
	"app": `@view v AS @query | @view v AS @query | @view v AS @total | @view v AS @closed |
		@view w AS @total; @view v AS @above | @view w AS @closed; @view v AS @above |
		@view v AS WITH w AS (@total) @above | @view v (parts, network) AS @total |
		@view v AS WITH t AS (SELECT * FROM s WHERE y > 0), w AS (@total) @above`,
	"view": `CREATE MATERIALIZED VIEW`,
	"base": `s a | t a`,
	"from": `@base | @base | @base | @base WHERE x > 0 | @base WHERE x > 9 AND g IS DISTINCT FROM 'a' |
		@base @join o ON a.k = o.k | @base @join r ON g = network | @base JOIN o ON @on |
		@base WHERE @not EXISTS (SELECT FROM o WHERE @on) | @base WHERE x @not IN (SELECT z FROM r) |
		(SELECT * FROM s UNION ALL SELECT * FROM t) a | @base @join o USING (k) |
		(SELECT *, rank() OVER (PARTITION BY @key ORDER BY x) n FROM @base) a WHERE n < 3`,
	"on":   `a.k = o.k | a.k = o.k AND x < z | x = z`,
	"not":  `| NOT`,
	"join": `JOIN | LEFT JOIN | LEFT JOIN | RIGHT JOIN | FULL JOIN`,
	"key":  `a.k | a.k | g | a.g | x % 2 | upper(g) | u | a.k + 1 | x > 0`,
	"num":  `x | y | d | u | d * x | a.k | d / 7`,
	"agg":  `@call | @call | @call FILTER (WHERE x > 1) | coalesce(sum(@num), 0) * 2 - count(*)`,
	"call": `count(*) | count(@num) | sum(@num) | avg(@num) | min(@num) | max(@num) | max(f) |
		count(DISTINCT @key) | sum(DISTINCT @num) | avg(DISTINCT x) | every(x > 0) | bit_xor(x) |
		var_pop(d) | variance(x) | stddev(d) | stddev_pop(x * 1013) | max_by(g, x) | min_by(x, d) |
		sum(i) | avg(i) | any_value(g) | @hard`,
	"hard": `sum(f) | string_agg(g, ',') | mode() WITHIN GROUP (ORDER BY x) | regr_count(x, x)`,
	"top": `ORDER BY 2 DESC, 1 LIMIT 3 | ORDER BY (b) NULLS FIRST, (1) LIMIT 2 OFFSET 1 |
		ORDER BY b FETCH FIRST 2 ROWS WITH TIES`,
	"tail": `| | HAVING count(*) > 2 | @top | ORDER BY count(*) LIMIT 2`,
	"total": `SELECT @key AS c, @agg AS b FROM @from GROUP BY 1 @tail |
		SELECT @key c, @agg b FROM @from GROUP BY c, @key @tail |
		SELECT @agg AS c, @agg AS b FROM @from |
		SELECT grouping(g, x) AS c, @agg AS b FROM @from GROUP BY ROLLUP (g, x) |
		SELECT x + y * 2 AS c, @agg AS b FROM @from GROUP BY x + y, x, y |
		SELECT a.g AS c, @over OVER (ORDER BY count(*)) AS b FROM @from GROUP BY g, x`,
	"over": `rank() | sum(sum(x)) | row_number() | lag(max(d))`,
	"query": `SELECT g, @agg b, @agg c, @agg e, count(DISTINCT @key) n FROM @from GROUP BY @sets |
		@total | SELECT @key AS c, @num AS b FROM @from @top | SELECT g, x FROM @from |
		SELECT g FROM @from ORDER BY x DESC, g LIMIT 4 | SELECT DISTINCT @key AS c, x AS b FROM @from |
		SELECT DISTINCT ON (g) g, d FROM @from ORDER BY g, x, d |
		SELECT DISTINCT g, x AS b FROM @from @top | SELECT DISTINCT count(*) FROM @from GROUP BY x |
		SELECT count(*) FROM @from UNION ALL SELECT sum(x) FROM @from |
		SELECT a.k, x FROM @from @setop SELECT k, z FROM o |
		SELECT g, count(*) FROM @from GROUP BY g HAVING max(x) > (SELECT avg(z) FROM o) |
		SELECT network, @agg FROM @base JOIN r ON x = z GROUP BY network |
		SELECT window_start, count(*) FROM SESSION(s, ts, INTERVAL '9 minutes', @part) GROUP BY 1`,
	"sets":  `g | g | g, a.k | CUBE (g, a.k) | GROUPING SETS ((g), (g, x), ())`,
	"part":  `k | k | g`,
	"setop": `UNION | UNION ALL | EXCEPT | INTERSECT ALL`,
	"closed": `SELECT @bound AS c, @agg AS b FROM @window a GROUP BY 1 @more EMIT ON WINDOW CLOSE |
		SELECT date_trunc('hour', ts) c, @agg b FROM s a GROUP BY 1 @more EMIT ON WINDOW CLOSE`,
	"bound":  `window_start | window_end`,
	"more":   `| , @key | HAVING count(*) > 3`,
	"window": `TUMBLE(s, ts, INTERVAL '30 min') | HOP(s, ts, INTERVAL '30 min', INTERVAL '1 hour')`,
	"above": `SELECT * FROM w | SELECT count(b), count(*) AS n FROM w | SELECT c, b FROM w @top |
		SELECT w::text AS whole FROM w | SELECT c, row_number() OVER (ORDER BY b) FROM w |
		SELECT array_agg(b) FROM w | SELECT array_agg(b ORDER BY c) FROM w`,
}

var symbol = regexp.MustCompile(`@\w+`)

func (r random) expand(text string) string {
	return symbol.ReplaceAllStringFunc(text, func(s string) string {
		return r.expand(r.pick(grammar[s[1:]]))
	})
}

// engineNetwork runs a script on the engine, with ordinary relations in the place of links.
type engineNetwork struct {
	*machine.Machine
	t      *testing.T
	name   string
	links  [][]string // matches of linkSyntax
	sent   map[string]multiset
	offset int64 // the last offset or row number
}

var linkSyntax = regexp.MustCompile(`(?s)^(CREATE (\w+) (\w+) .*) FROM NETWORK .* VIEW (\w+)`)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T, name string, script ...string) *engineNetwork {
	n := &engineNetwork{
		Machine: machine.New(engine.Limits{}), t: t, name: name, sent: map[string]multiset{},
	}
	n.KeepHistory = true
	for _, text := range script {
		if m := linkSyntax.FindStringSubmatch(text); m != nil {
			text, n.links = m[1], append(n.links, m)
		}
		if strings.HasPrefix(text, "CREATE FUNCTION") || strings.HasPrefix(text, "CREATE TABLE") {
			r, err := (&network{cat: n.Cat}).add(text) // Exec has no tables without a key
			if must(t, err); r != nil {
				must(t, n.Eng.Define(r, nil))
			}
		} else {
			must(t, n.Exec(text))
		}
	}
	return n
}

type weighted struct {
	row    []value.Datum
	weight int64
}

type multiset map[string]weighted

func (m multiset) add(row []value.Datum, weight int64) {
	key := ""
	for _, d := range row {
		if key += "|" + d.Kind.String(); d.Kind != value.Null {
			key += " " + value.Format(d)
		}
	}
	if m[key] = (weighted{row, m[key].weight + weight}); m[key].weight == 0 {
		delete(m, key)
	}
}

func (m multiset) String() (text string) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		text += fmt.Sprintln(m[key].weight, key)
	}
	return text
}

func (n *engineNetwork) width(name string) int { return len(visible(n.Cat.Lookup(name))) }

// write applies changes to a relation. A positive mark advances its watermark.
func (n *engineNetwork) write(name string, changes multiset, mark int64) {
	types := n.Types(name)
	var rows [][]value.Datum
	var weights []int64
	var stored []oracle.Row
	if n.Cat.Lookup(name).Stored() {
		stored = n.View(name)
	}
	for _, key := range slices.Sorted(maps.Keys(changes)) {
		c := changes[key]
		for range max(c.weight, -c.weight) {
			row := append(slices.Clone(c.row), make([]value.Datum, len(types)-len(c.row))...)
			n.offset++
			if row[len(c.row)] = value.NewInt8(n.offset); c.weight < 0 {
				i := slices.IndexFunc(stored, func(r oracle.Row) bool {
					return slices.Equal(r.Vals[:len(c.row)], c.row)
				})
				row = stored[i].Vals
				stored = slices.Delete(stored, i, i+1)
			}
			rows, weights = append(rows, row), append(weights, max(-1, min(1, c.weight)))
		}
	}
	_, err := n.Step(map[string]machine.Input{
		name: {Rows: batch.FromRows(types, rows, weights), Mark: mark, HasMark: mark > 0},
	})
	must(n.t, err)
}

// pull brings the links up to date.
func (n *engineNetwork) pull(sources ...*engineNetwork) {
	for _, link := range n.links {
		now, changes, mark := multiset{}, multiset{}, int64(0)
		for _, from := range sources {
			for _, r := range from.View(link[4]) {
				row := append([]value.Datum{value.NewText(from.name)}, r.Vals[:from.width(link[4])]...)
				now.add(row, r.Weight)
				changes.add(row, r.Weight)
				if link[2] == "STREAM" {
					mark = max(mark, r.Vals[from.Cat.Lookup(link[4]).Key[0]].I+1)
				}
			}
		}
		for _, old := range n.sent[link[3]] {
			changes.add(old.row, -old.weight)
		}
		n.sent[link[3]] = now
		n.write(link[3], changes, mark)
	}
}

func (n *engineNetwork) rows(name string, width int) string {
	out := multiset{}
	for _, r := range n.View(name) {
		out.add(r.Vals[:width], r.Weight)
	}
	return fmt.Sprintln(n.Types(name)[:width]) + out.String()
}

func (r random) row(n *engineNetwork, name string, hour int) (row []value.Datum) {
	for _, c := range visible(n.Cat.Lookup(name)) {
		text := fmt.Sprint(r.IntN(6) - 1)
		switch c.Name {
		case "g", "network":
			text = r.pick("a|b|A|c")
		case "d", "f":
			text = fmt.Sprintf("%.2f", r.NormFloat64()*float64(int(1)<<r.IntN(20)))
		case "u":
			text = r.pick("1|1.0|1.00|-2.5|0.00001|123456789.123")
		case "i":
			text = r.pick("1 day|24 hours|1 month|7 seconds")
		case "ts":
			text = fmt.Sprintf("1970-01-01 %02d:%02d:00Z", hour, r.IntN(60))
		}
		d, err := value.ParseExact(text, c.Type)
		if err != nil {
			n.t.Fatal(err)
		}
		if c.Name != "ts" && r.IntN(7) == 0 {
			d = value.Datum{}
		}
		row = append(row, d)
	}
	return row
}

// compare feeds the same changes to the whole application and to its split form.
func compare(t *testing.T, r random, app string, res *Result, names []string) {
	statements, _, _ := parse.Split(app + ";")
	whole, parent := start(t, "", statements...), start(t, "parent", res.Parent...)
	var parts []*engineNetwork
	for _, name := range names {
		parts = append(parts, start(t, name, res.Part...))
	}
	owner := map[value.Datum]*engineNetwork{}
	for hour := 1; hour <= 4; hour++ {
		for _, name := range []string{"r", "o", "t", "s"} {
			changes, mark := multiset{}, int64(0)
			for range r.IntN(3 * whole.width(name)) {
				changes.add(r.row(whole, name, hour), 1+r.Int64N(5)/4)
			}
			if name == "s" {
				mark = int64(hour+1) * 3600e6
			} else {
				for _, old := range whole.View(name) {
					if r.IntN(3) == 0 { // a delete, or an update of the second column
						old.Vals = old.Vals[:whole.width(name)]
						changes.add(old.Vals, -1)
						updated := slices.Clone(old.Vals)
						updated[1] = r.row(whole, name, hour)[1]
						changes.add(updated, r.Int64N(2))
					}
				}
			}
			if whole.write(name, changes, mark); name == "r" {
				parent.write(name, changes, 0)
				continue
			}
			for _, key := range slices.Sorted(maps.Keys(changes)) {
				if k := changes[key].row[0]; owner[k] == nil {
					owner[k] = parts[r.IntN(len(parts))]
				}
			}
			for _, p := range parts {
				own := maps.Clone(changes)
				maps.DeleteFunc(own, func(_ string, c weighted) bool { return owner[c.row[0]] != p })
				p.pull(parent)
				p.write(name, own, mark)
			}
		}
		parent.pull(parts...)
		width := whole.width("v")
		if got, want := parent.rows("v", width), whole.rows("v", width); got != want {
			t.Fatalf("after hour %d:\n%swant:\n%s\n%s", hour, got, want, Script(res.Parent))
		}
	}
}

func TestDistinctKeysAreCountedOnce(t *testing.T) {
	for _, query := range []string{
		"SELECT count(DISTINCT k) FROM t GROUP BY g",
		"SELECT count(DISTINCT k) FROM t GROUP BY ROLLUP (g)",
		"SELECT count(DISTINCT k) FROM t HAVING count(DISTINCT x) > 0",
	} {
		app, names := schema+"CREATE MATERIALIZED VIEW v AS "+query, []string{"a", "b"}
		res, err := Split(app, Options{By: "k", Parts: names})
		must(t, err)
		compare(t, random{rand.New(rand.NewPCG(1, 0))}, app, res, names)
	}
}

func TestRandomApplicationsEqualTheUnsplitAnswer(t *testing.T) {
	count := map[Placement]int{}
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := random{rand.New(rand.NewPCG(uint64(seed), 0))}
			views := r.expand("@app")
			t.Log(views)
			names := strings.Fields("a b c d e f")[:1+r.IntN(6)]
			res, err := Split(schema+views, Options{By: "k", Parts: names, Collect: []string{"v"}})
			if errors.Is(err, ErrRefused) {
				t.Log(err)
				count[Refused]++
				return
			}
			must(t, err)
			count[res.Objects[len(res.Objects)-1].Placement]++
			compare(t, r, schema+views, res, names)
		})
	}
	if t.Log(count); count[Refused] > *seeds/3 || count[Merged] < *seeds/3 {
		t.Errorf("too few applications were split: %v", count)
	}
}
