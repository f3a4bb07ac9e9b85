package abcisim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

// jobSchema is created twice, with 1 and with 2 in place of #.
const jobSchema = `
	CREATE TABLE t# (id int PRIMARY KEY, u int UNIQUE, v int NOT NULL CHECK (v >= 0), w int,
		g int GENERATED ALWAYS AS (v * 2) STORED);
	CREATE INDEX ON t# (v);
	CREATE TABLE k# (id int, u int UNIQUE, v int);
	CREATE TABLE s# (id int PRIMARY KEY, u int, v int);
	INSERT INTO t# SELECT i, i, i % 7, i FROM generate_series(1, 40) i;
	INSERT INTO k# SELECT i, i, i % 7 FROM generate_series(1, 20) i;
	INSERT INTO s# SELECT i, i, i % 5 FROM generate_series(1, 40) i;
	CREATE MATERIALIZED VIEW sums# AS SELECT v, count(*) AS n, sum(u) AS us FROM t# GROUP BY v`

// jobCase is a statement that a job executes on the first copy of jobSchema.
type jobCase struct {
	table, text  string
	patch, merge bool
	idle         []string // tables that are not written meanwhile
}

var jobCases = []jobCase{
	{table: "t", text: "UPDATE t# SET v = v + 1 WHERE v > 1"},
	{table: "t", text: "UPDATE t# SET v = v + 1 WHERE v > 1", patch: true},
	{table: "t", text: "UPDATE t# SET id = 1000 - id, u = -u"},
	{table: "t", text: "UPDATE t# SET id = -id WHERE v = 3", patch: true},
	{table: "t", text: "DELETE FROM t# WHERE v < 3"},
	{table: "t", text: "DELETE FROM t# WHERE v < 3", patch: true},
	{table: "k", text: "UPDATE k# SET v = id WHERE v <> 2"},
	{table: "t", text: "ALTER TABLE t# ALTER id TYPE text, ALTER w TYPE numeric USING w / 2.0"},
	{table: "k", text: "ALTER TABLE k# ALTER u TYPE bigint"},
	{table: "t", text: "INSERT INTO t# SELECT -id, -u, v FROM s# WHERE v > 0", merge: true},
	{table: "t", text: "INSERT INTO t# SELECT -a.id, NULL, b.v " +
		"FROM s# a LEFT JOIN s# b ON b.id = a.v + 1"},
	{table: "t", text: "INSERT INTO t# SELECT a * 100 + b, NULL, b " +
		"FROM generate_series(1, 9) a, generate_series(30, 2, -7) b", merge: true},
	{table: "k", text: "INSERT INTO k# SELECT id, -u, v FROM s#", merge: true},
	{table: "k", text: "INSERT INTO k# SELECT i, NULL, 0 " +
		"FROM generate_series(50, 10, -3) i", merge: true},
	{table: "n", text: "CREATE TABLE n# AS SELECT id, v::text, generate_series(1, v) FROM s#"},
}

// joinCases returns changes that read a second table, beside writers of either table. Writes to
// both can conflict: see TestLargeDeleteKeepsRowsInsertedWithTheirPartners.
func joinCases() (cases []jobCase) {
	for i, text := range []string{
		"UPDATE t# SET w = s.u FROM s# s WHERE s.v = t#.v",
		"UPDATE t# SET w = (SELECT max(u) FROM s# s WHERE s.v < t#.v)",
		"DELETE FROM t# WHERE v NOT IN (SELECT v FROM s#)",
	} {
		for _, idle := range [][]string{{"s1"}, {"t1", "t2"}} {
			cases = append(cases, jobCase{table: "t", text: text, patch: i == 1, idle: idle})
		}
	}
	return cases
}

// jobNet runs jobs on the first copy of jobSchema, and the same statements directly on the second.
type jobNet struct {
	*Script
	rng  *rand.Rand
	idle []string
}

func twin(text, n string) string { return strings.ReplaceAll(text, "#", n) }

func (x jobNet) sign(texts ...string) []byte {
	var ops []*weirv1.Operation
	for _, text := range texts {
		ops = append(ops, tx.StatementOp(text))
	}
	return x.Sign(ops, nil)
}

// writes returns transactions that change the tables of both copies alike, and s1 alone, since a
// job reads that as of its first step.
func (x jobNet) writes(table string) (txs [][]byte) {
	if table == "n" {
		table = "k"
	}
	for range x.rng.IntN(3) {
		a, b := x.rng.IntN(50), x.rng.IntN(50)
		text := []string{
			fmt.Sprintf("INSERT INTO @ (id, u, v) VALUES (%d, %d, %d)", a, 100+b, b%7),
			fmt.Sprintf("DELETE FROM @ WHERE id = %d", a),
			fmt.Sprintf("UPDATE @ SET v = %d WHERE id BETWEEN %d AND %[2]d + 3", b%7, a),
			fmt.Sprintf("UPDATE @ SET id = %d WHERE id = %d", a, b),
			// A unique value moves to another row.
			fmt.Sprintf("UPDATE @ SET u = NULL WHERE u = %d; UPDATE @ SET u = %[1]d WHERE id = %d "+
				"AND id IN (SELECT id FROM @ GROUP BY id HAVING count(*) = 1)", a, b),
		}[x.rng.IntN(5)]
		for _, into := range []string{table + "1", table + "2", "s1"} {
			if !slices.Contains(x.idle, into) {
				txs = append(txs, x.SignSQL(strings.ReplaceAll(text, "@", into)))
			}
		}
	}
	return txs
}

// commit executes a statement in a block with concurrent writes before and after it.
func (x jobNet) commit(before [][]byte, text string, after [][]byte) tx.OpResult {
	x.t.Helper()
	x.Block(append(append(before, x.sign(text)), after...))
	r := x.LastBlock.Txs[len(before)]
	if r.Rejected != nil {
		x.t.Fatalf("%s: %v: %s", text, r.Rejected, r.Rejected.Detail)
	}
	return r.Ops[0]
}

// steps runs a job until it is ready.
func (x jobNet) steps(table, options string, first bool) {
	x.t.Helper()
	for n := 0; ; n++ {
		var before [][]byte
		if n > 0 || !first {
			before = x.writes(table)
		}
		r := x.commit(before, fmt.Sprintf("COPY %s1 FROM 'load:7' WITH (step %d%s)",
			table, 2+x.rng.IntN(12), options), x.writes(table))
		if n == 1 {
			x.Restart()
		}
		if dml.JobState(r.Returned[0][0].S) == dml.JobReady {
			return
		}
	}
}

// TestJobsEqualStatements checks that a statement which runs in steps, beside other writers and
// across a restart, has the same result as when it runs at once.
func TestJobsEqualStatements(t *testing.T) {
	for seed, c := range slices.Concat(jobCases, joinCases()) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(uint64(seed), 36))
			x := jobNet{Restarting(t, protocol.Newest, "backfill_rows=1000"), rng, c.idle}
			x.ExpectResults("ok ok", x.SignSQL(twin(jobSchema, "1")), x.SignSQL(twin(jobSchema, "2")))
			origins := func() [2]uint64 {
				cat := x.Snapshot().Catalog
				return [2]uint64{cat.Lookup("t1").Origin(), cat.Lookup("t2").Origin()}
			}
			before := origins()
			options := ", statement '" + twin(c.text, "1") + "'"
			if c.patch {
				options += ", patch"
			}
			x.steps(c.table, options, true)
			attach := "COPY " + c.table + "1 FROM 'load:7'"
			if c.merge {
				x.steps(c.table, "", false)
			} else {
				attach += " WITH (" + options[2:] + ")"
			}
			got := x.commit(x.writes(c.table), attach, [][]byte{x.sign(twin(c.text, "2"))})
			want := x.LastBlock.Txs[len(x.LastBlock.Txs)-1]
			if want.Rejected != nil || got.Rows != want.Ops[0].Rows {
				t.Fatalf("%s: %d rows, want %+v", c.text, got.Rows, want)
			}
			x.Block(x.writes(c.table)) // the constraints must still cover all rows
			x.Restart()
			for _, q := range []string{
				"SELECT * FROM " + c.table + "# ORDER BY 1, 2, 3", "SELECT * FROM sums# ORDER BY 1",
				"SELECT id FROM t# WHERE v = 4 ORDER BY 1",
			} {
				got, want := x.Command("query", twin(q, "1")), x.Command("query", twin(q, "2"))
				if got != want || strings.Contains(got, "ERROR") {
					t.Errorf("%s; %s:\n%s\nwant:\n%s", c.text, q, got, want)
				}
			}
			x.requireNoJobs()
			if origins() != before {
				t.Errorf("%s: the positions of producers are lost", c.text)
			}
		})
	}
}

// A job must not combine a new row of its table with an old state of the table that it joins.
func TestLargeDeleteKeepsRowsInsertedWithTheirPartners(t *testing.T) {
	const (
		orphans = "DELETE FROM t1 WHERE NOT EXISTS (SELECT FROM s1 WHERE s1.id = t1.id)"
		copies  = "UPDATE t1 SET w = s1.v FROM s1 WHERE s1.id = t1.id"
	)
	for _, c := range []struct {
		text, write string
		conflicts   bool
	}{
		{orphans, "INSERT INTO t1 VALUES (0, 0, 0); INSERT INTO s1 VALUES (0)", true},
		{orphans, "INSERT INTO t1 VALUES (99, 0, 0); INSERT INTO s1 VALUES (99)", true},
		{orphans, "INSERT INTO t1 VALUES (99, 0, 0); INSERT INTO s1 VALUES (98)", false},
		{copies, "UPDATE t1 SET w = 9 WHERE id = 2; UPDATE s1 SET v = 9 WHERE id = 2", true},
		{copies, "UPDATE t1 SET w = 9 WHERE id = 2; UPDATE s1 SET v = 9 WHERE id = 3", false},
	} {
		for _, kind := range []string{"", ", patch"} {
			x := SingleNode(t)
			x.MustExec(twin(jobSchema, "1"))
			step := "COPY t1 FROM 'load:7' WITH (step 9, statement '" + c.text + "'" + kind + ")"
			x.MustExec(step)
			x.MustExec(c.write)
			if !c.conflicts {
				x.MustExec(step)
			} else if got := x.Exec(step, true); !strings.Contains(got, "40001") {
				t.Errorf("%s beside %s: %s", step, c.write, got)
			}
		}
	}
}

// After a function is replaced, a job computes only the generated columns that UPDATE would.
func TestJobRecomputesOnlyAffectedGeneratedColumns(t *testing.T) {
	for set, want := range map[string]string{"b = 1": "1", "a = a": "101"} {
		for _, kind := range []string{"", ", patch"} {
			x := Restarting(t, protocol.Newest)
			x.MustExec(`CREATE FUNCTION f(p int) RETURNS int LANGUAGE sql IMMUTABLE RETURN p;
				CREATE TABLE t (id int PRIMARY KEY, a int, b int, g int GENERATED ALWAYS AS (f(a)) STORED);
				INSERT INTO t VALUES (1, 1, 0);
				CREATE OR REPLACE FUNCTION f(p int) RETURNS int LANGUAGE sql IMMUTABLE RETURN p + 100`)
			options := "statement 'UPDATE t SET " + set + "'" + kind + ")"
			x.MustExec("COPY t FROM 'load:7' WITH (step 9, " + options)
			x.MustExec("COPY t FROM 'load:7' WITH (" + options)
			if got := strings.TrimSpace(x.Command("query", "SELECT g FROM t")); got != want {
				t.Errorf("SET %s%s: g is %s, want %s", set, kind, got, want)
			}
		}
	}
}

// A new serial column numbers the existing rows alike in a job and in a statement, also as their
// key.
func TestAddedSerialColumn(t *testing.T) {
	for _, column := range []string{
		"serial PRIMARY KEY", "bigserial UNIQUE", "int GENERATED ALWAYS AS IDENTITY (START 1)",
	} {
		for _, inSteps := range []bool{false, true} {
			x := Restarting(t, protocol.Newest)
			x.MustExec("CREATE TABLE t AS SELECT generate_series(1, 5) AS v")
			text := "ALTER TABLE t ADD id " + column
			if inSteps {
				step := "COPY t FROM 'load:7' WITH (step 3, statement '" + text + "')"
				x.MustExec(step)
				x.MustExec(step)
				text = strings.Replace(step, "step 3, ", "", 1)
			}
			x.MustExec(text)
			x.MustExec("INSERT INTO t (v) VALUES (6)")
			if got := x.Query("SELECT count(*) FROM t WHERE id = v"); got != "  6\n" {
				t.Errorf("%s: %s", text, got)
			}
		}
	}
}

// requireNoJobs checks that no load is left, and that no writer maintains a change log.
func (x *Script) requireNoJobs() {
	x.t.Helper()
	meta := x.Snapshot().Reader(units.KindMeta)
	if logs := meta.Keys(units.ChangeLogsKey(0)[:2]); len(logs) > 0 || x.loads() != "" {
		x.t.Errorf("change logs %x, loads %q", logs, x.loads())
	}
}

// TestAbandonedJobExpires checks that a job without steps is dropped with its change logs.
func TestAbandonedJobExpires(t *testing.T) {
	x := SingleNode(t)
	x.MustExec(twin(jobSchema, "1"))
	x.MustExec("COPY t1 FROM 'load:7' WITH (step 9, statement 'DELETE FROM t1 USING s1')")
	x.MustExec("UPDATE t1 SET v = 0; DELETE FROM s1")
	load := dml.Loads(x.Snapshot().Reader(units.KindMeta))[0]
	for range 1000 {
		x.Block(nil)
	}
	x.MustExec("UPDATE t1 SET v = 1")
	x.requireNoJobs()
	for _, u := range append(load.ChangeLogs(), units.RowsOf(load.Def)) {
		x.Snapshot().Version.Reader(u).Scan(nil, nil, func(key, _ []byte) bool {
			t.Errorf("unit %x still has key %x", u, key)
			return false
		})
	}
}

// A node that joins by snapshot during a job gets the job's cursor, rows and change logs.
func TestJoinDuringAJob(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.nodes[0].snapshots = 1
	if err := x.crash(x.nodes[0]); err != nil {
		t.Fatal(err)
	}
	x.Block(nil) // a script declares no work in the first block
	const job = "COPY t1 FROM 'load:7' WITH (%sstatement 'UPDATE t1 SET w = 2 * w')"
	x.MustExec(twin(jobSchema, "1"))
	x.MustExec(fmt.Sprintf(job, "step 9, "))
	for range 20 { // until a checkpoint has the change log
		x.MustExec("UPDATE t1 SET w = w + 1 WHERE id = 1")
	}
	if err := x.join(newNode(), false, &joins{}); err != nil || len(x.nodes) != 3 {
		t.Fatal(err, len(x.nodes))
	}
	x.MustExec(fmt.Sprintf(job, "step 99, "))
	x.MustExec(fmt.Sprintf(job, ""))
	if got := x.Query("SELECT sum(w) FROM t1"); got != "  1680\n" {
		t.Error(got)
	}
}

// A job took <stream>_rejected as its driver and panicked, because those rows have no offsets.
func TestJobOverRejectedRows(t *testing.T) {
	x := SingleNode(t)
	x.MustExec("CREATE STREAM s (n int CHECK (n > 0)); CREATE TABLE t (n int PRIMARY KEY)")
	x.Exec("INSERT INTO s VALUES (0)", false)
	x.expect(x.Exec("COPY t FROM 'load:1' WITH (step 9, statement 'INSERT INTO t SELECT n FROM "+
		"s_rejected')", false), "cannot be spread over several")
}

// Roles that could only read a table took all its change logs, and so locked out its owner.
func TestReadersCannotUseUpChangeLogs(t *testing.T) {
	x := NewScript(t, "members", "open_loads=16")
	as := func(who, text, want string) {
		t.Helper()
		if got := x.Command("exec as="+who, text); !strings.Contains(got, want) {
			t.Fatalf("%s: %s: %s", who, text, got)
		}
	}
	const owner, other = "alpha/alpha-admin", "beta/beta-admin"
	as(owner, "CREATE TABLE t AS SELECT generate_series(1, 9) AS n", "ok")
	as(owner, "GRANT SELECT, UPDATE ON t TO beta", "ok")
	as(other, "CREATE TABLE mine (n int)", "ok")
	const update = "COPY alpha.t FROM 'load:%d' WITH (step 1, statement 'UPDATE alpha.t SET n = 0')"
	const read = "COPY mine FROM 'load:%d' WITH (step 1, statement 'INSERT INTO mine TABLE alpha.t')"
	active := 0
	for _, c := range []struct {
		who, job string
		limit    int
	}{
		{other, read, dml.MaxReaderChangeLogs},
		{other, update, dml.MaxWriterChangeLogs},
		{owner, update, dml.MaxChangeLogs},
	} {
		for ; active < c.limit; active++ {
			as(c.who, fmt.Sprintf(c.job, active+1), "ok")
		}
		as(c.who, fmt.Sprintf(c.job, 99), "ERROR 53400")
	}
}
