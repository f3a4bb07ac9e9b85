package postgres_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client/api"
	"weir/edge/sink"
	"weir/edge/sink/postgres"
	"weir/edge/sink/sinktest"
)

// mirror writes successive states of the relation t (id, a, b) to a sink. A state is a list of rows
// such as "1,2,x".
type mirror struct {
	t      *testing.T
	c      *pgconn.PgConn
	to     sink.Target
	state  []string
	height int64
}

func newMirror(t *testing.T, c *pgconn.PgConn, options, ddl string) *mirror {
	t.Helper()
	rows(t, c, "DROP TABLE IF EXISTS t, other, weir_position; "+ddl)
	to, err := sinktest.Open(t.Context(), postgres.Open, address(c, options), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = to.Close() })
	if _, err = to.Position(t.Context()); err == nil {
		err = to.Begin(t.Context(), &api.Relation{
			Name: "t", Kind: "table", Key: []int{0}, Columns: []api.RelationColumn{
				{Name: "id", Type: "bigint", NotNull: true},
				{Name: "a", Type: "bigint"},
				{Name: "b", Type: "text"},
			},
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return &mirror{t: t, c: c, to: to}
}

// try writes the net changes in key order as one block, each in a chunk of its own.
func (m *mirror) try(state ...string) error {
	var all []api.RowChange
	add := func(diff int64, these, others []string) {
		for _, text := range these {
			if !slices.Contains(others, text) {
				c := api.RowChange{Diff: diff}
				for v := range strings.SplitSeq(text, ",") {
					if c.Row = append(c.Row, &v); v == "" {
						c.Row[len(c.Row)-1] = nil
					}
				}
				all = append(all, c)
			}
		}
	}
	add(-1, m.state, state)
	add(1, state, m.state)
	slices.SortStableFunc(all, func(a, b api.RowChange) int {
		return strings.Compare(*a.Row[0], *b.Row[0])
	})
	m.height++
	for i := range all {
		p := &api.Changes{Height: m.height, Snapshot: m.state == nil, Changes: all[i : i+1]}
		if err := m.to.Write(m.t.Context(), &sink.Chunk{Changes: p}); err != nil {
			return err
		}
	}
	err := m.to.Commit(m.t.Context(), sink.Position{Height: m.height})
	if err == nil {
		m.state = state
	} else if _, err := m.to.Position(m.t.Context()); err != nil {
		m.t.Fatal(err)
	}
	return err
}

func (m *mirror) become(state ...string) {
	m.t.Helper()
	if err := m.try(state...); err != nil {
		m.t.Fatalf("from %q to %q: %v", m.state, state, err)
	}
	m.expect("SELECT concat(id, ',', a, ',', b) FROM t", state...)
}

func (m *mirror) expect(query string, want ...string) {
	m.t.Helper()
	got := slices.Sorted(maps.Keys(rows(m.t, m.c, query)))
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		m.t.Fatalf("%s: %q, want %q", query, got, want)
	}
}

// Whichever way the sink breaks a cycle, the rows keep their children and their additional columns.
func uniqueValuesChangeHands(t *testing.T, c *pgconn.PgConn) {
	const table = "CREATE TABLE t (id bigint PRIMARY KEY, a bigint NOT NULL UNIQUE, " +
		"b varchar(4) UNIQUE"
	for _, more := range []string{
		"); CREATE TABLE other (id bigint REFERENCES t)",
		"); CREATE TABLE other (id bigint REFERENCES t ON DELETE CASCADE)",
		", n serial); CREATE TABLE other (id bigint)",
	} {
		m := newMirror(t, c, "&rows=1", table+more)
		if m.to.CommitPolicy().SplitBlocks {
			t.Error("a part of a block may violate the constraints")
		}
		m.become("1,1,x", "2,2,y", "3,3,z")
		rows(t, c, "INSERT INTO other VALUES (1), (2)")
		m.become("0,3,z", "1,1,x", "2,2,y", "3,4,old") // an insert takes a value
		m.become("0,3,z", "1,2,x", "2,4,y")            // a chain that ends in a delete
		m.become("0,3,z", "1,4,y", "2,2,x")            // a swap
		m.become("0,4,x", "1,2,z", "2,3,y")            // two cycles in opposite directions
		m.expect("SELECT id FROM other", "1", "2")
		if strings.Contains(more, "serial") {
			m.expect("SELECT n FROM t WHERE id > 0", "1", "2")
		}
	}
}

func randomConstraints(t *testing.T, c *pgconn.PgConn) {
	const table = "CREATE TABLE t (id bigint PRIMARY KEY, a bigint %[1]s, b text %[1]s%s); "
	r := rand.New(rand.NewPCG(33, 11))
	for _, indexes := range []string{
		"ALTER TABLE t ADD UNIQUE (a), ADD UNIQUE (b)",
		"ALTER TABLE t ADD UNIQUE (a) DEFERRABLE, ADD UNIQUE (b) INCLUDE (a)",
		"CREATE UNIQUE INDEX ON t (lower(b)); CREATE UNIQUE INDEX ON t (a) WHERE b < 'a'",
		"ALTER TABLE t ADD EXCLUDE (a WITH =), ADD UNIQUE NULLS NOT DISTINCT (a, b)",
	} {
		for _, traits := range [][]any{{"NOT NULL", ""}, {"", ", n serial"}, {"NOT NULL", ", n serial"}} {
			m := newMirror(t, c, "", fmt.Sprintf(table, traits...)+indexes)
			for range 12 {
				state, a, b := []string{}, r.Perm(8), r.Perm(8)
				for _, id := range r.Perm(8)[:7] {
					state = append(state, fmt.Sprintf("%d,%d,%c", id, a[id], int("aA"[r.IntN(2)])+b[id]))
				}
				m.become(state...)
			}
		}
	}
}

func swapIsRefusedWithAdvice(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "", "CREATE TABLE t (id bigint PRIMARY KEY, "+
		"a bigint NOT NULL UNIQUE CHECK (a < 4), b text, n serial)")
	m.become("1,1,", "2,2,")
	m.become("1,2,", "2,3,") // a chain needs no temporary value
	for _, state := range [][]string{{"1,3,", "2,2,"}, {"1,3,", "2,3,"}} {
		if err := m.try(state...); err == nil || !strings.Contains(err.Error(), "DEFERRABLE") {
			t.Errorf("%q: %v", state, err)
		}
	}
}

// ownParent has a table that refers to itself.
func ownParent(t *testing.T, c *pgconn.PgConn) {
	for _, action := range []string{"", "ON DELETE CASCADE"} {
		m := newMirror(t, c, "", "CREATE TABLE t (id bigint PRIMARY KEY, a bigint REFERENCES t "+action+
			", b text UNIQUE)")
		m.become("1,2,leaf", "2,3,branch", "3,,root")
		m.become("1,2,leaf", "2,4,branch", "4,,root")
	}
}

// A relation without a key is ordered by whole rows.
func newRowBeforeOldRow(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "&key=b", "SELECT 1")
	m.become("2,1,x")
	m.become("1,1,x")
}

func parentComesLater(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "", "CREATE TABLE other (id bigint PRIMARY KEY); "+
		"CREATE TABLE t (id bigint PRIMARY KEY, a bigint REFERENCES other, b text)")
	err := m.try("1,7,x")
	if err == nil || fmt.Sprintf("%T", err) == fmt.Sprintf("%T", sink.Permanent("")) {
		t.Errorf("got %v, want an error that is retried", err)
	}
	if _, err := m.to.Position(t.Context()); err != nil {
		t.Fatal(err)
	}
	rows(t, c, "INSERT INTO other VALUES (7)")
	m.become("1,7,x")
}

func latin1IsNotGarbled(t *testing.T, c *pgconn.PgConn) {
	rows(t, c, "CREATE DATABASE lat ENCODING 'LATIN1' TEMPLATE template0")
	host, _, _ := strings.Cut(c.Conn().RemoteAddr().String(), "/.s.PGSQL")
	lat, err := pgconn.Connect(t.Context(), "user=weir dbname=lat client_encoding=UTF8 host="+host)
	if err != nil {
		t.Fatal(err)
	}
	defer lat.Close(t.Context())
	m := newMirror(t, lat, "&dbname=lat", "SELECT 1")
	m.become("1,1,Zürich")
	m.become("1,1,Zürich", "2,2,Genève")
	if err := m.try("3,3,Łódź"); err == nil || !strings.Contains(err.Error(), "22P05") {
		t.Errorf("a character that LATIN1 lacks: %v", err)
	}
}

func duplicateKeysAreNotMerged(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "&key=b", "SELECT 1")
	m.become("1,1,x", "2,2,")
	for _, state := range [][]string{{"1,1,x", "3,3,x"}, {"2,2,", "3,3,"}, {"3,3,y", "4,4,y"}} {
		if err := m.try(state...); !strings.Contains(fmt.Sprint(err), "must identify a row") {
			t.Errorf("%q: %v", state, err)
		}
	}
}

func valuesAreNotRounded(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "", "CREATE TABLE t (id int PRIMARY KEY, a real, b text)")
	m.become("1,1,x")
	if err := m.try("1,16777217,x"); !strings.Contains(fmt.Sprint(err), "would round 16777217") {
		t.Error(err)
	}
}

func reloadDoesNotCascade(t *testing.T, c *pgconn.PgConn) {
	m := newMirror(t, c, "", "CREATE TABLE t (id bigint PRIMARY KEY, a bigint, b text); "+
		"CREATE TABLE other (id bigint REFERENCES t ON DELETE CASCADE)")
	err := m.to.(sink.Replacer).Replace(t.Context())
	if !strings.Contains(fmt.Sprint(err), "other_id_fkey of other") {
		t.Error(err)
	}
}
