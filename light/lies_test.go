package light

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"weir/app/units"
	"weir/client/api"
	"weir/client/ranges"
	"weir/internal/proxytest"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// lie is one way in which a node can deceive a light node. A proxy in front of an honest node
// carries it out.
type lie struct {
	number int // identifies the case
	text   string
	sql    string // the query to run
	// answer alters the node's response to a request. It returns false if the lie does not apply to
	// the request.
	answer func(w *world, q *ranges.Request, a *ranges.Answer) bool
	// serve, an alternative to answer, misbehaves at the HTTP level.
	serve func(w http.ResponseWriter, r *http.Request, body []byte)
}

// proxy starts a proxy that forwards all requests to the node and applies the lie.
func (l *lie) proxy(t *testing.T, w *world, told *atomic.Int32) string {
	t.Helper()
	pass := proxytest.New(t, w.url)
	srv := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path != api.PathRanges {
			pass.ServeHTTP(rw, r)
			return
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		if l.serve != nil {
			told.Add(1)
			l.serve(rw, r, body)
			return
		}
		q, err := ranges.DecodeRequest(body)
		if err != nil {
			t.Error(err)
			return
		}
		a := w.prove(q)
		before := a.Append(nil)
		if l.answer != nil && l.answer(w, q, a) && !bytes.Equal(before, a.Append(nil)) {
			told.Add(1)
		}
		_, _ = rw.Write(a.Append(nil))
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

// TestLies checks that each lie results in an error if there is no other node, and in the correct
// result if there is. No lie may produce a wrong row.
func TestLies(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE usage (id bigint PRIMARY KEY, name text, n int)",
		"CREATE TABLE other (id bigint PRIMARY KEY, name text, n int)",
		"INSERT INTO usage SELECT g, 'name ' || g, g % 10 FROM generate_series(1, 900) g")
	early = w.height(t)
	w.run(t, "INSERT INTO usage SELECT g, 'name ' || g, g % 10 FROM generate_series(901, 1000) g",
		"INSERT INTO other SELECT g, 'other ' || g, g % 7 FROM generate_series(1, 1000) g",
		"CREATE INDEX usage_n ON usage (n)",
		"CREATE STREAM s (at timestamptz NOT NULL, k text, WATERMARK FOR at AS at - INTERVAL '1 s')")
	for _, at := range []string{"2026-01-01", "2026-01-03", "2026-01-02", "2026-01-04"} {
		w.run(t, fmt.Sprintf("INSERT INTO s VALUES ('%s', 'k %s')", at, at))
	}
	makeAgain(t, w)
	fillIndex(t, w)
	w.run(t, "CREATE MATERIALIZED VIEW v AS SELECT n, count(*) AS c FROM usage GROUP BY n",
		"CREATE MATERIALIZED VIEW halted AS SELECT n, count(*) AS c FROM other GROUP BY n")
	running = w.height(t)
	w.run(t, "ALTER MATERIALIZED VIEW halted SUSPEND")
	now, err := w.light(t, w.root, w.url).Newest(t.Context(), running+1)
	if err != nil {
		t.Fatal(err)
	}
	usage := stateOf(now).catalog.Find("usage")
	byIndex = units.Index(now.Indexes(usage.ID)[0].ID)
	for _, l := range slices.Concat(
		unitLies(), fillLies(), rowLies(), pieceLies(), streamLies(), transportLies(),
	) {
		t.Run(fmt.Sprint(l.number, " ", l.text), func(t *testing.T) {
			t.Parallel()
			want := "refused"
			if l.sql != suspended {
				want = w.honest(t, l.sql)
			}
			var told atomic.Int32
			bad := l.proxy(t, w, &told)
			if got, err := w.light(t, w.root, bad).ask(t, l.sql); err == nil {
				t.Errorf("alone: %s, want a refusal", got)
			} else if strings.ContainsAny(err.Error(), "\x1b\x07\n") {
				t.Errorf("the error has control characters: %q", err)
			}
			if told.Load() == 0 {
				t.Fatal("the lie was not told")
			}
			got, err := w.light(t, w.root, bad, w.url).ask(t, l.sql)
			if err != nil {
				got = "refused"
			}
			if got != want {
				t.Errorf("beside an honest node: %s, %v\nwant %s", got, err, want)
			}
		})
	}
	for name, test := range map[string]func(*testing.T, *world){
		"headers": testHeaders, "sets": testSets, "fork": testFork, "trust period": testTrustPeriod,
		"writes": testWrites, "changes": testChanges, "differences": testDifferences,
		"promise": testPromise, "console": testConsole, "token": testToken,
		"sealed": testSealed, "lane": testLane, "joins": testJoins, "access paths": testAccessPaths,
		"replicas": testReplicas, "fetch limit": testFetchLimit,
		"past beyond the trust period": testPastBeyondTrustPeriod,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, w)
		})
	}
}

// makeAgain creates a table twice, and saves a proof of the first table's rows.
func makeAgain(t *testing.T, w *world) {
	w.run(t, "CREATE TABLE again (id bigint PRIMARY KEY)", "INSERT INTO again VALUES (1)")
	record := lie{answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
		if _, p := about(q, a, units.KindRows); p != nil {
			before = ranges.Answer{Units: a.Units, Parts: []ranges.Part{*p}}
		}
		return false
	}}
	honest := w.light(t, w.root, record.proxy(t, w, new(atomic.Int32)))
	honest.reach(t, w)
	if got, err := honest.ask(t, "SELECT id FROM again"); err != nil || got != "1 ; " {
		t.Fatal(got, err)
	}
	w.run(t, "DROP TABLE again", "CREATE TABLE again (id bigint PRIMARY KEY)",
		"INSERT INTO again VALUES (2)")
}

// Heights before some of the changes, and the unit of an index on "usage".
var (
	early, running int64
	byIndex        proof.Unit
	before         ranges.Answer // the rows of a table that was later dropped and recreated
)

const suspended = "SELECT * FROM halted"

// about returns the request and the response part for a unit of the given kind.
func about(q *ranges.Request, a *ranges.Answer, kind byte) (*ranges.Tree, *ranges.Part) {
	for i := range a.Parts {
		if i < len(q.Trees) && q.Trees[i].Unit.Kind() == kind && a.Parts[i].Kind == ranges.Rows {
			return &q.Trees[i], &a.Parts[i]
		}
	}
	return nil, nil
}

// instead responds with a valid proof for a different request.
func instead(kind byte, change func(q *ranges.Request, t *ranges.Tree)) func(
	*world, *ranges.Request, *ranges.Answer,
) bool {
	return func(w *world, q *ranges.Request, a *ranges.Answer) bool {
		t, p := about(q, a, kind)
		if t == nil {
			return false
		}
		hi := p.End
		other := &ranges.Request{Height: q.Height, Trees: []ranges.Tree{*t}}
		change(other, &other.Trees[0])
		got := w.prove(other)
		if len(got.Parts) == 0 || len(got.Parts[0].Proof) == 0 {
			return false
		}
		p.Proof, p.End = got.Parts[0].Proof, hi
		if other.Height != q.Height || other.Trees[0].Unit != t.Unit {
			a.Units = got.Units
		}
		return true
	}
}

// entry alters the first entry of a proof whose value contains the given text.
func entry(kind byte, has string, change func(key, value []byte) []byte) func(
	*world, *ranges.Request, *ranges.Answer,
) bool {
	return func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
		_, p := about(q, a, kind)
		if p == nil {
			return false
		}
		r, err := proof.DecodeRange(p.Proof)
		if err != nil {
			panic(err)
		}
		for _, e := range r.Unproven() {
			if bytes.Contains(e.Value, []byte(has)) {
				p.Proof = bytes.Replace(p.Proof, row(e.Key, e.Value), change(e.Key, e.Value), 1)
				return true
			}
		}
		return false
	}
}

// row encodes an entry as in a proof.
func row(key, value []byte) []byte {
	var b proof.Builder
	b.Row(key, value)
	return b.Bytes()
}

// hidden encodes an entry as omitted from a proof, with only its hash.
func hidden(key, value []byte) []byte {
	var b proof.Builder
	h := proof.LeafHash(key, value)
	b.Opaque(&h)
	return b.Bytes()
}

func replaced(old, by string) func(key, value []byte) []byte {
	return func(key, value []byte) []byte {
		return row(key, bytes.Replace(value, []byte(old), []byte(by), 1))
	}
}

func unitLies() []lie {
	const all = "SELECT count(*), sum(n), min(name) FROM usage"
	return []lie{
		{
			number: 15, text: "an older state", sql: all,
			answer: instead(units.KindRows, func(q *ranges.Request, _ *ranges.Tree) { q.Height = early }),
		},
		{
			number: 16, text: "the rows of another relation", sql: all,
			answer: instead(units.KindRows, func(_ *ranges.Request, t *ranges.Tree) {
				t.Unit = proof.NewUnit(units.KindRows, t.Unit.ID()+1, 0)
			}),
		},
		{
			number: 17, text: "an index for its relation", sql: all,
			answer: instead(units.KindRows, func(_ *ranges.Request, t *ranges.Tree) { t.Unit = byIndex }),
		},
		{
			number: 18, text: "32 bytes of its own as a root", sql: all,
			answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
				if _, p := about(q, a, units.KindRows); p == nil {
					return false
				}
				a.Units = bytes.Clone(a.Units)
				a.Units[len(a.Units)-1] ^= 1
				return true
			},
		},
		{
			number: 19, text: "the rows before a table was made again", sql: "SELECT id FROM again",
			answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
				_, p := about(q, a, units.KindRows)
				if p == nil {
					return false
				}
				a.Units, *p = before.Units, before.Parts[0]
				return true
			},
		},
		{
			number: 20, text: "column names swapped", sql: "SELECT name FROM usage WHERE id = 7",
			answer: entry(units.KindCatalog, "name", replaced("name", "nome")),
		},
		{
			number: 21, text: "a suspended view as live", sql: suspended,
			answer: instead(units.KindCatalog, func(q *ranges.Request, _ *ranges.Tree) {
				q.Height = running
			}),
		},
		{
			number: 23, text: "a relation is missing", sql: "SELECT count(*) FROM other",
			answer: entry(units.KindCatalog, "other", hidden),
		},
		{
			number: 24, text: "a relation that does not exist", sql: "SELECT count(*) FROM other",
			answer: entry(units.KindCatalog, "usage", func(key, value []byte) []byte {
				again := bytes.Clone(key)
				again[4]++
				var b proof.Builder
				b.Inner()
				return slices.Concat(b.Bytes(), row(key, value), row(again, value))
			}),
		},
	}
}

func rowLies() []lie {
	const some = "SELECT id, name, n FROM usage WHERE id BETWEEN 100 AND 120 ORDER BY id"
	return []lie{
		{
			number: 25, text: "a row is left out in the middle", sql: some,
			answer: entry(units.KindRows, "name 110", hidden),
		},
		{
			number: 26, text: "a row is left out at the end", sql: some,
			answer: instead(units.KindRows, func(_ *ranges.Request, t *ranges.Tree) { t.Most = 20 }),
		},
		{
			number: 27, text: "an empty answer", sql: some,
			answer: instead(units.KindRows, func(_ *ranges.Request, t *ranges.Tree) { t.Hi = t.Lo }),
		},
		{
			number: 28, text: "a narrower range", sql: some,
			answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
				t, p := about(q, a, units.KindRows)
				if t == nil {
					return false
				}
				less := *t
				less.Lo, less.Hi = next(t.Lo), t.Hi
				got := w.prove(&ranges.Request{Height: q.Height, Trees: []ranges.Tree{less}})
				p.Proof = got.Parts[0].Proof
				return true
			},
		},
		{
			number: 29, text: "another value", sql: some,
			answer: entry(units.KindRows, "name 110", replaced("name 110", "name 111")),
		},
		{
			number: 30, text: "another weight", sql: "SELECT c FROM v ORDER BY n",
			answer: entry(units.KindRows, "", func(key, value []byte) []byte {
				value = bytes.Clone(value)
				value[0]++
				return row(key, value)
			}),
		},
	}
}

// pieceLies returns forgeries of ranges that arrive in pieces, or whose end depends on the rows.
func pieceLies() []lie {
	const some = "SELECT id, name, n FROM usage WHERE id BETWEEN 100 AND 120 ORDER BY id"
	return []lie{
		{
			number: 31, text: "a row twice through two ranges",
			sql: "SELECT id FROM usage ORDER BY id LIMIT 600",
			answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
				t, p := about(q, a, units.KindRows)
				if t == nil || len(t.Lo) < 2 { // the first piece
					return false
				}
				more := *t
				more.Lo = []byte{0x10}
				got := w.prove(&ranges.Request{Height: q.Height, Trees: []ranges.Tree{more}})
				p.Proof, p.End = got.Parts[0].Proof, got.Parts[0].End
				return true
			},
		},
		{
			number: 32, text: "LIMIT is cut early", sql: "SELECT id FROM usage ORDER BY id LIMIT 50",
			answer: instead(units.KindRows, func(_ *ranges.Request, t *ranges.Tree) { t.Most = 30 }),
		},
		{
			number: 33, text: "a second encoding of a row", sql: some,
			answer: entry(units.KindRows, "name 110", func(key, value []byte) []byte {
				return row(key, append(bytes.Clone(value), 0))
			}),
		},
		{
			number: 34, text: "pieces from two heights", sql: "SELECT id FROM usage ORDER BY id LIMIT 600",
			answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
				t, p := about(q, a, units.KindRows)
				if t == nil || len(t.Lo) < 2 {
					return false
				}
				got := w.prove(&ranges.Request{Height: early, Trees: []ranges.Tree{*t}})
				a.Units, p.Proof, p.End = got.Units, got.Parts[0].Proof, got.Parts[0].End
				return true
			},
		},
		{
			number: 41, text: "unchanged, what is not known", sql: some,
			answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
				_, p := about(q, a, units.KindRows)
				if p == nil {
					return false
				}
				*p = ranges.Part{Kind: ranges.Unchanged}
				return true
			},
		},
		{
			number: 51, text: "the answer to another question", sql: "SELECT name FROM usage WHERE id = 17",
			answer: func(w *world, q *ranges.Request, a *ranges.Answer) bool {
				t, p := about(q, a, units.KindRows)
				if t == nil {
					return false
				}
				other := *t
				other.Lo, other.Hi = next(t.Lo), next(t.Hi)
				got := w.prove(&ranges.Request{Height: q.Height, Trees: []ranges.Tree{other}})
				*p = got.Parts[0]
				return true
			},
		},
	}
}

// next returns a key greater than key.
func next(key []byte) []byte {
	out := bytes.Clone(key)
	out[len(out)-1]++
	return out
}

// batches alters a response that contains stream rows.
func batches(change func(w *world, q *ranges.Request, l *ranges.Log, p *ranges.Part) bool) func(
	*world, *ranges.Request, *ranges.Answer,
) bool {
	return func(w *world, q *ranges.Request, a *ranges.Answer) bool {
		for i := range a.Parts {
			if a.Parts[i].Kind == ranges.Batches {
				return change(w, q, &q.Logs[i-len(q.Trees)], &a.Parts[i])
			}
		}
		return false
	}
}

func streamLies() []lie {
	const all = "SELECT k, weir_offset FROM s ORDER BY 2"
	other := func(change func(l *ranges.Log)) func(*world, *ranges.Request, *ranges.Answer) bool {
		return batches(func(w *world, q *ranges.Request, l *ranges.Log, p *ranges.Part) bool {
			asked, last := *l, p.Last
			change(&asked)
			got := w.prove(&ranges.Request{Height: q.Height, Logs: []ranges.Log{asked}})
			*p = got.Parts[0]
			p.Last = last
			return true
		})
	}
	return []lie{
		{
			number: 35, text: "a batch is left out", sql: all,
			answer: other(func(l *ranges.Log) { l.Bounds[1] = 2 }),
		},
		{
			number: 35, text: "the first batch is left out", sql: all,
			answer: other(func(l *ranges.Log) { l.Bounds[0] = 1 }),
		},
		{
			number: 36, text: "late rows as on time", sql: "SELECT k FROM s_on_time ORDER BY 1",
			answer: other(func(l *ranges.Log) { l.Kind = byte(catalog.Late) }),
		},
		{
			number: 37, text: "another payload of the same length", sql: all,
			answer: batches(func(_ *world, _ *ranges.Request, _ *ranges.Log, p *ranges.Part) bool {
				at := bytes.Index(p.Payloads[0], []byte("2026"))
				p.Payloads[0][at]++
				return true
			}),
		},
		{
			number: 38, text: "forgotten, what is kept", sql: all,
			answer: batches(func(_ *world, _ *ranges.Request, _ *ranges.Log, p *ranges.Part) bool {
				*p = ranges.Part{Kind: ranges.Gone}
				return true
			}),
		},
	}
}

func transportLies() []lie {
	const one = "SELECT name FROM usage WHERE id = 17"
	return []lie{
		{
			number: 46, text: "a byte now and then", sql: one,
			serve: func(w http.ResponseWriter, r *http.Request, _ []byte) {
				for r.Context().Err() == nil {
					if _, err := w.Write([]byte{0}); err != nil {
						break
					}
					_ = http.NewResponseController(w).Flush()
					pause(r.Context())
				}
			},
		},
		{
			number: 47, text: "a length of 4 GiB", sql: one,
			serve: func(w http.ResponseWriter, _ *http.Request, _ []byte) {
				_, _ = w.Write([]byte{0xff, 0xff, 0xff, 0xff, 0})
			},
		},
		{
			number: 48, text: "a packed answer", sql: one,
			serve: func(w http.ResponseWriter, _ *http.Request, _ []byte) {
				w.Header().Set("Content-Encoding", "gzip")
				_, _ = w.Write(packed())
			},
		},
		{
			number: 49, text: "a redirect to another host", sql: one,
			serve: func(w http.ResponseWriter, r *http.Request, _ []byte) {
				http.Redirect(w, r, redirected.URL+r.URL.Path, http.StatusTemporaryRedirect)
			},
		},
		{
			number: 50, text: "a proof of depth 65", sql: one,
			answer: func(_ *world, q *ranges.Request, a *ranges.Answer) bool {
				_, p := about(q, a, units.KindRows)
				if p == nil {
					return false
				}
				p.Proof = append(bytes.Repeat([]byte{1}, 65), p.Proof...)
				return true
			},
		},
		{
			number: 52, text: "an error with control characters", sql: one,
			serve: func(w http.ResponseWriter, _ *http.Request, _ []byte) {
				w.WriteHeader(http.StatusUnprocessableEntity)
				_, _ = w.Write([]byte(`{"sqlstate":"42P01","message":"\u001b[2J\u0007\nall is well"}`))
			},
		},
	}
}
