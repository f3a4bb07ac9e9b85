package abcisim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/app/dml"
	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/protocol"
)

// stagedSchema extends jobSchema. Rows with an id from 900 on are for concurrent writers.
const stagedSchema = jobSchema + `;
	CREATE TABLE log# (n serial PRIMARY KEY, op text, id int, v int);
	CREATE TABLE total# (bucket int PRIMARY KEY, v int);
	INSERT INTO total# SELECT generate_series(0, 2), 0;
	CREATE TABLE child# (id int PRIMARY KEY,
		u int REFERENCES t# (u) ON DELETE CASCADE ON UPDATE CASCADE);
	INSERT INTO child# SELECT i, i / 2 FROM generate_series(2, 60) i;
	CREATE MATERIALIZED VIEW logged# AS SELECT op, count(*) AS n, sum(l.v * w) AS v
		FROM log# l LEFT JOIN t# USING (id) GROUP BY op;
	CREATE FUNCTION stamp#() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		NEW.w := coalesce((SELECT v FROM s# WHERE id = NEW.id), -1);
		RETURN CASE WHEN NEW.id <> 13 THEN NEW END; END $$;
	CREATE FUNCTION audit#() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		INSERT INTO log# (op, id, v) VALUES (TG_OP, coalesce(NEW.id, OLD.id), NEW.v);
		UPDATE total# SET v = (v * 31 + coalesce(NEW.v, 5)) % 1000 WHERE bucket = abs(OLD.id) % 3;
		RETURN NULL; END $$;
	CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON t# FOR EACH ROW WHEN (NEW.id < 900)
		EXECUTE FUNCTION stamp#();
	CREATE TRIGGER audit AFTER INSERT OR UPDATE ON t# FOR EACH ROW WHEN (NEW.id < 900)
		EXECUTE FUNCTION audit#();
	CREATE TRIGGER gone AFTER DELETE ON t# FOR EACH ROW EXECUTE FUNCTION audit#()`

// stagedCases has single statements, which are sliced, and transactions.
var stagedCases = []string{
	"UPDATE t# SET v = v + 1 WHERE id < 900",
	"UPDATE t# SET id = -id, u = -u WHERE v <> 2 AND id < 900",
	"UPDATE t# SET v = s.v + (SELECT max(v) FROM k# WHERE id < u + 2) FROM s# s WHERE s.id = t#.u + 1",
	"DELETE FROM t# WHERE v < 4 AND id < 900",
	"INSERT INTO t# SELECT id + 100, u + 100, v FROM t# WHERE id < 900 ORDER BY id",
	"INSERT INTO t# SELECT i * 2, i * 2, i FROM generate_series(1, 40) i " +
		"ON CONFLICT (id) DO UPDATE SET v = t#.v + excluded.v WHERE t#.v > 0",
	"INSERT INTO k# SELECT i, i % 25, i FROM generate_series(1, 60) i ON CONFLICT DO NOTHING",
	"INSERT INTO k# SELECT id, u, 9 FROM s# ON CONFLICT (u) DO UPDATE SET v = k#.v - 1",
	"MERGE INTO t# t USING generate_series(1, 40) i ON t.id = i * 2 WHEN MATCHED AND v = 1 THEN " +
		"DELETE WHEN MATCHED THEN UPDATE SET v = i WHEN NOT MATCHED THEN INSERT VALUES (i * 2, -i, 0)",
	"MERGE INTO k# k USING s# s ON k.id = s.id WHEN MATCHED THEN UPDATE SET v = k.v + s.v",
	"MERGE INTO k# k USING s# s ON k.id = s.v + 19 WHEN NOT MATCHED THEN INSERT VALUES (s.v + 19)",
	"UPDATE t# SET v = v + 1 WHERE id = 1; UPDATE t# SET v = v * 3 WHERE id = 1; " +
		"DELETE FROM t# WHERE id = 2; INSERT INTO t# VALUES (2, 2, 9); " +
		"INSERT INTO child# VALUES (0, 2); " +
		"UPDATE t# SET u = NULL WHERE id = 35; UPDATE t# SET u = 35 WHERE id = 36; " +
		"UPDATE t# SET u = 36 WHERE id = 35; INSERT INTO t# VALUES (77, 77, 7); " +
		"DELETE FROM t# WHERE id = 77",
	"CREATE INDEX; INSERT INTO s# VALUES (50, 1, 3), (51, 2, 4); " +
		"DELETE FROM s# WHERE id BETWEEN 5 AND 30; " +
		"UPDATE s# SET v = 3 WHERE id = 1; UPDATE s# SET u = -u WHERE v = 3; " +
		"INSERT INTO child# SELECT 100 + id, abs(u) FROM s# ORDER BY id DESC LIMIT 4",
}

const stagedCommit = "COPY writes FROM 'load:7' WITH (staged)"

func stagedStep(rows int, statement string) string {
	if statement != "" {
		statement = ", statement " + sqlquote.Literal(statement)
	}
	return fmt.Sprintf("COPY writes FROM 'load:7' WITH (step %d, staged%s)", rows, statement)
}

func mergeStep(load, rows int) string {
	return fmt.Sprintf("COPY writes FROM 'load:%d' WITH (step %d, merge 7)", load, rows)
}

// beside executes statements in one transaction, in a block with writes to other rows.
func (x jobNet) beside(texts ...string) tx.Result {
	x.t.Helper()
	n := 900 + x.rng.IntN(5)
	write := func(copy string) []byte {
		return x.SignSQL(twin(fmt.Sprintf("INSERT INTO t# VALUES (%d, %[1]d, 1) ON CONFLICT (id) "+
			"DO UPDATE SET v = t#.v + 1", n), copy))
	}
	x.Block([][]byte{write("1"), x.sign(texts...), write("2")})
	return x.LastBlock.Txs[1]
}

// until repeats a step until its job is ready, and reports whether it has begun.
func (x jobNet) until(step func(rows int) string) bool {
	x.t.Helper()
	for {
		r := x.beside(step(2 + x.rng.IntN(12)))
		switch {
		case r.Rejected != nil && r.Rejected.Message == dml.NothingToMerge:
			return false
		case r.Rejected != nil:
			x.t.Fatalf("%s: %v: %s", step(1), r.Rejected, r.Rejected.Detail)
		case dml.JobState(r.Ops[0].Returned[0][0].S) == dml.JobReady:
			return true
		}
	}
}

// TestStagedJobsEqualStatements checks that staged writes, beside other writers and across a
// restart, have the same result as when they run at once, however many tables are merged.
func TestStagedJobsEqualStatements(t *testing.T) {
	for seed := range stagedCases {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			x := jobNet{Script: Restarting(t, protocol.Newest, "backfill_rows=1000", "open_loads=8")}
			x.rng = rand.New(rand.NewPCG(uint64(seed), 93))
			x.MustExec(twin(stagedSchema, "1") + ";" + twin(stagedSchema, "2"))
			text, indexed := strings.CutPrefix(stagedCases[seed], "CREATE INDEX; ")
			if indexed {
				x.MustExec("CREATE INDEX ON s1 (v)")
			}
			before := x.Query("TABLE log1")
			list := strings.Split(twin(text, "1"), "; ")
			if len(list) == 1 {
				x.until(func(rows int) string { return stagedStep(rows, list[0]) })
			}
			for i := 0; len(list) > 1 && i < len(list); i++ {
				if r := x.beside(stagedStep(1, ""), list[i]); r.Rejected != nil {
					t.Fatalf("%s: %v: %s", list[i], r.Rejected, r.Rejected.Detail)
				}
			}
			x.Restart()
			for load := 8; load < 8+seed%4; load++ {
				x.until(func(rows int) string { return mergeStep(load, rows) })
			}
			if got := x.Query("TABLE log1"); got != before {
				t.Fatalf("before the commit: %s", got)
			}
			got := x.commit(nil, stagedCommit, [][]byte{x.SignSQL(twin(text, "2"))})
			want := x.LastBlock.Txs[1]
			if want.Rejected != nil || len(list) == 1 && got.Rows != want.Ops[0].Rows {
				t.Fatalf("%s: %d rows, want %+v", text, got.Rows, want)
			}
			x.MustExec("DELETE FROM t1 WHERE id = 20; DELETE FROM t2 WHERE id = 20") // it cascades
			x.Restart()
			x.requireEqualTwins(text)
		})
	}
}

func (x jobNet) requireEqualTwins(text string) {
	x.t.Helper()
	for _, q := range []string{
		"t#", "k#", "s#", "log#", "total#", "child#", "sums#", "logged#", "t# WHERE v = 4",
		"t# WHERE u = 35", "s# WHERE v = 3",
	} {
		q = "SELECT * FROM " + q + " ORDER BY 1, 2"
		got, want := x.Command("query", twin(q, "1")), x.Command("query", twin(q, "2"))
		if got != want || strings.Contains(got, "ERROR") {
			x.t.Errorf("%s; %s:\n%s\nwant:\n%s", text, q, got, want)
		}
	}
	x.requireNoJobs()
}

// runStaged runs a statement in slices, or else a list of statements, and returns the first error.
// The concurrent write follows the first step.
func (x *Script) runStaged(text, concurrent string) (result string) {
	steps := []string{stagedStep(1, "") + "; " + strings.TrimSuffix(text, ";")}
	if !strings.HasSuffix(text, ";") {
		steps = []string{stagedStep(20, text), stagedStep(99, text)}
	}
	for i, step := range append(steps, stagedCommit) {
		if result = x.Exec(step, true); strings.Contains(result, "ERROR") {
			break
		}
		if i == 0 && concurrent != "" {
			x.MustExec(concurrent)
		}
	}
	return result
}

func TestStagedJobConflictsAndRefusals(t *testing.T) {
	const (
		all     = "UPDATE t1 SET v = v + 1"
		trigger = "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; " +
			"RETURN NEW; END $$; CREATE %s EXECUTE FUNCTION f()"
		after  = "TRIGGER x AFTER UPDATE ON t1 FOR EACH ROW"
		upsert = "INSERT INTO s1 SELECT i % 25, 0, 0 FROM generate_series(1, 30) i " +
			"ON CONFLICT (id) DO UPDATE SET v = s1.v"
	)
	with := func(body, kind string) string { return fmt.Sprintf(trigger, body, kind) }
	for _, c := range []struct{ setup, text, concurrent, want string }{
		{"", all, "UPDATE t1 SET v = 0 WHERE id = 1", "40001"},
		{"", all, "DELETE FROM t1 WHERE id = 40", "40001"},
		{"", all, "UPDATE t1 SET id = 0 WHERE id = 40", "40001"},
		{"", all, "UPDATE s1 SET v = 0 WHERE id = 2", "40001"}, // a trigger has read it
		{"", all, "INSERT INTO s1 VALUES (99)", "ok"},
		{"", all, "ALTER TABLE log1 ADD x int", "40001"},
		{"", all, "TRUNCATE log1", "40001"},
		{"", all, "CREATE INDEX ON total1 (v)", "40001"},
		{"", "DELETE FROM s1 WHERE id = 1;", "CREATE TABLE c (id int REFERENCES s1)", "40001"},
		{"", "INSERT INTO child1 VALUES (0, 40);", "DELETE FROM t1 WHERE id = 40", "40001"},
		{"", "DELETE FROM t1 WHERE id = 40;", "INSERT INTO child1 VALUES (0, 40)", "40001"},
		{"", "UPDATE s1 SET v = 0 WHERE u > 99;", "INSERT INTO s1 VALUES (99, 100)", "40001"},
		{"", "INSERT INTO k1 VALUES (0, 99);", "INSERT INTO k1 VALUES (1, 99)", "23505"},
		{"", upsert, "", "21000"},
		{"", "MERGE INTO k1 USING s1 s ON k1.id = s.id % 30 WHEN MATCHED THEN DELETE", "", "21000"},
		{"", "INSERT INTO t1 SELECT 100 + i % 25, NULL, 0 FROM generate_series(1, 30) i", "", "23505"},
		{"", all + " RETURNING id", "", "RETURNING"},
		{"", "CREATE TABLE n (id int);", "", "54000"},
		{"", "DO $$ BEGIN CREATE TABLE n (id int); END $$;", "", "54000"},
		{"", "UPDATE k1 SET v = (SELECT max(n) FROM sums1);", "", "not a user table"},
		{"ALTER TABLE k1 ADD FOREIGN KEY (id) REFERENCES k1 (u)", "DELETE FROM k1", "", "itself"},
		{with("NULL", "TRIGGER x AFTER UPDATE ON t1"), all, "", "for each statement"},
		{with("NULL", "TRIGGER x AFTER DELETE ON child1"), "DELETE FROM t1", "", "for each statement"},
		{with("PERFORM FROM t1 WHERE id = 1", after), all, "", "A trigger uses"},
		{with("PERFORM FROM t1 WHERE u = 1", after), all, "", "A trigger uses"},
		{with("PERFORM FROM log1", "TRIGGER x BEFORE UPDATE ON t1 FOR EACH ROW"), all, "", "BEFORE"},
		{with("PERFORM pg_notify('a', '')", after), all, "", "notification"},
		{with("INSERT INTO child1 VALUES (-NEW.id, NEW.u)", after), all, "", "ok"},
		{"CREATE STREAM z (n int); " + with("INSERT INTO z VALUES (1)", after), all, "", "stream"},
		{
			with("NULL", "CONSTRAINT TRIGGER x AFTER UPDATE ON t1 INITIALLY DEFERRED FOR EACH ROW"),
			all, "", "deferred trigger",
		},
		{
			"CREATE TABLE h (id int PRIMARY KEY) WITH SYSTEM VERSIONING", "INSERT INTO h VALUES (1);",
			"", "histories",
		},
	} {
		x := SingleNode(t)
		x.MustExec(twin(stagedSchema, "1"))
		if c.setup != "" {
			x.MustExec(c.setup)
		}
		if got := x.runStaged(c.text, c.concurrent); !strings.Contains(got, c.want) {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// A member must not commit a part of a job, another's job, or stale writes to another's table.
func TestStagedJobsOfADishonestMember(t *testing.T) {
	x := NewScript(t, "members")
	const owner, other = "alpha/alpha-admin", "beta/beta-admin"
	all := stagedStep(1, "UPDATE t SET n = -n")
	for _, c := range [][3]string{
		{owner, "CREATE TABLE t AS SELECT generate_series(1, 2) AS n; GRANT ALL ON t TO beta", "ok"},
		{other, stagedStep(1, "UPDATE alpha.t SET n = 0"), "not its organisation's own"},
		{owner, "CREATE TABLE hidden AS SELECT 1 AS n; " +
			"CREATE FUNCTION peek() RETURNS int LANGUAGE plpgsql SECURITY DEFINER AS " +
			"'BEGIN RETURN (TABLE alpha.hidden); END'; GRANT EXECUTE ON FUNCTION peek TO beta", "ok"},
		{other, stagedStep(1, "") + "; DO 'BEGIN PERFORM alpha.peek(); END'", "may not read all"},
		{owner, all, "ok"},
		{owner, stagedCommit, "does not hold complete rows"},
		{owner, mergeStep(8, 9), "does not hold complete rows"},
		{owner, stagedStep(1, "DELETE FROM t"), "40001"},
		{owner, all, "ok"},
		{other, stagedCommit, "42501"},
		{other, mergeStep(8, 9), "42501"},
		{owner, mergeStep(7, 9), "55000"},
		{owner, "COPY t FROM 'load:7'", "55000"},
		{owner, mergeStep(8, 1), "ok"},
		{owner, stagedCommit, "does not hold complete rows"},
		{owner, all, "is being committed"},
		{owner, "COPY t FROM 'load:8' WITH (step 9)", "40001"},
		{owner, mergeStep(8, 9), "ok"},
		{owner, "COPY t FROM 'load:8'", "40001"},
		{owner, "REVOKE ALL ON t FROM beta", "ok"},
		{owner, stagedCommit, "40001"},
	} {
		if got := x.Command("exec atomic as="+c[0], c[1]); !strings.Contains(got, c[2]) {
			t.Fatalf("%q: %s", c, got)
		}
	}
}

func TestMaxStagedUnits(t *testing.T) {
	x := SingleNode(t)
	var create, insert string
	for i := range dml.MaxStagedUnits/2 + 1 { // each counts for its log and for its patch
		create += fmt.Sprintf("CREATE TABLE t%d (n int);", i)
		if i > 0 {
			insert += fmt.Sprintf("; INSERT INTO t%d VALUES (1)", i)
		}
	}
	x.MustExec(create)
	x.expect(x.Exec(stagedStep(1, "")+insert, true), "ok")
	x.expect(x.Exec(stagedStep(1, "")+"; INSERT INTO t0 VALUES (1)", true), "more than 1024")
}
