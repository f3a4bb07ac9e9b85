package abcisim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
)

// null represents NULL among the integers of the model.
const null = -1 << 40

// serial models the tables of TestSerial under serial execution.
type serial struct {
	parents  map[int64][2]int64 // table a: id -> n, u
	children map[int64][2]int64 // table b: id -> a, v
	log      [][2]int64         // table l: n, s
	action   string             // referential action of b's foreign key
	deferred bool               // the foreign key is checked at COMMIT
}

// serialTables returns the DDL of the model's tables.
func serialTables(action string, deferred bool) string {
	if deferred {
		action += " DEFERRABLE INITIALLY DEFERRED"
	}
	return `CREATE TABLE a (id int PRIMARY KEY, n int NOT NULL CHECK (n < 40), u int UNIQUE);
CREATE TABLE b (id int PRIMARY KEY, a int REFERENCES a ` + action + `, v int);
CREATE SEQUENCE s;
CREATE TABLE l (n int, s int NOT NULL DEFAULT nextval('s'));
CREATE INDEX a_n ON a (n);
CREATE MATERIALIZED VIEW totals AS SELECT a, count(*) AS n, sum(v) AS v FROM b GROUP BY a;
INSERT INTO a VALUES (0, 0, 0), (1, 1, 1), (2, 2, NULL);
INSERT INTO b VALUES (0, 0, 0), (1, 0, 1), (2, 1, 2), (3, NULL, 3)`
}

func newSerial(action string, deferred bool) *serial {
	return &serial{
		parents:  map[int64][2]int64{0: {0, 0}, 1: {1, 1}, 2: {2, null}},
		children: map[int64][2]int64{0: {0, 0}, 1: {0, 1}, 2: {1, 2}, 3: {null, 3}},
		action:   action, deferred: deferred,
	}
}

func (m *serial) clone() *serial {
	out := *m
	out.parents, out.children = maps.Clone(m.parents), maps.Clone(m.children)
	out.log = slices.Clone(m.log)
	return &out
}

// answer is the result of a statement.
type answer struct {
	failed string // SQLSTATE
	count  int64
	rows   [][]int64 // unordered
}

func (a answer) String() string { return fmt.Sprintf("%s %d %v", a.failed, a.count, a.rows) }

func (a answer) equal(b answer) bool {
	if a.failed != b.failed || a.count != b.count || len(a.rows) != len(b.rows) {
		return false
	}
	x, y := slices.Clone(a.rows), slices.Clone(b.rows)
	slices.SortFunc(x, slices.Compare)
	slices.SortFunc(y, slices.Compare)
	return slices.EqualFunc(x, y, slices.Equal)
}

// step is a statement and its effect on the model. The model receives Weir's result, from which it
// takes sequence values.
type step struct {
	text  string
	reads bool // the statement is read-only
	holds bool // the result is validated at every isolation level, as with FOR UPDATE
	// found is the value that the client read from the row of a that it now overwrites, and id
	// identifies that row.
	found *int64
	id    int64
	run   func(m *serial, given answer) answer
}

// on applies the step to the model. A failed step changes nothing.
func (s *step) on(m *serial, given answer) answer {
	before := *m.clone()
	out := s.run(m, given)
	if out.failed == "" {
		out.failed = m.checkConstraints()
	}
	if out.failed != "" {
		*m = before
		return answer{failed: out.failed}
	}
	return out
}

// checkConstraints returns the error of a violated constraint, or "".
func (m *serial) checkConstraints() string {
	seen := map[int64]bool{}
	for _, r := range m.parents {
		if r[0] >= 40 {
			return "23514"
		}
		if seen[r[1]] && r[1] != null {
			return "23505"
		}
		seen[r[1]] = true
	}
	if m.deferred {
		return ""
	}
	return m.checkForeignKey()
}

// checkForeignKey returns an error if a child row has no parent, or "".
func (m *serial) checkForeignKey() string {
	for _, r := range m.children {
		if _, ok := m.parents[r[0]]; !ok && r[0] != null {
			return "23503"
		}
	}
	return ""
}

// removed applies the foreign key's action for a deleted parent.
func (m *serial) removed(id int64) {
	for k, r := range m.children {
		switch {
		case r[0] != id:
		case m.action == "ON DELETE CASCADE":
			delete(m.children, k)
		case m.action == "ON DELETE SET NULL":
			m.children[k] = [2]int64{null, r[1]}
		}
	}
}

func sqlInt(n int64) string {
	if n == null {
		return "NULL"
	}
	return fmt.Sprint(n)
}

// count returns the result of a write without RETURNING.
func count(n int) answer { return answer{count: int64(n)} }

func rowsAnswer(rows [][]int64) answer { return answer{count: int64(len(rows)), rows: rows} }

// below returns a uniformly distributed number below n. The generators of rapid favour small
// numbers.
func below(t *rapid.T, n int) int {
	out := 0
	for bit := 1; bit < 8*n; bit *= 2 {
		if rapid.Bool().Draw(t, "bit") {
			out += bit
		}
	}
	return out % n
}

// anyStep generates a statement. seen holds the values of a.n that the transaction has read and not
// changed since.
func anyStep(t *rapid.T, seen map[int64]int64) *step {
	i, k := int64(below(t, 5)), int64(below(t, 5))
	all := []func(i, k int64) *step{
		readParents, readParents, readSum, readJoin, holdParent, addTo, addTo, addReturning,
		setUnique, upsert, upsert, insertParent, insertParent, deleteParent, insertChild, moveChild,
		deleteChildren, addLog, addLog, changeLog, deleteLog, readLog, addAll, setCount, copyParents,
	}
	at := below(t, len(all)+4)
	if at < len(all) {
		return all[at](i, k)
	}
	if len(seen) == 0 {
		return readParents(i, 0)
	}
	ids := slices.Sorted(maps.Keys(seen))
	id := ids[int(i)%len(ids)]
	return replace(id, seen[id])
}

// replace writes a value that the client computed from an earlier read.
func replace(id, was int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE a SET n = %d WHERE id = %d", was+1, id), found: &was, id: id,
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[id]
			if !ok {
				return count(0)
			}
			m.parents[id] = [2]int64{was + 1, r[1]}
			return count(1)
		},
	}
}

func readParents(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("SELECT id, n, u FROM a WHERE n >= %d", k), reads: true,
		run: func(m *serial, _ answer) answer {
			var out [][]int64
			for id, r := range m.parents {
				if r[0] >= k {
					out = append(out, []int64{id, r[0], r[1]})
				}
			}
			return rowsAnswer(out)
		},
	}
}

func readSum(int64, int64) *step {
	return &step{
		text: "SELECT count(*), coalesce(sum(n), 0)::int FROM a", reads: true,
		run: func(m *serial, _ answer) answer {
			sum := int64(0)
			for _, r := range m.parents {
				sum += r[0]
			}
			return rowsAnswer([][]int64{{int64(len(m.parents)), sum}})
		},
	}
}

func readJoin(i, _ int64) *step {
	return &step{
		text:  fmt.Sprintf("SELECT a.n, b.id FROM a JOIN b ON b.a = a.id WHERE a.id = %d", i),
		reads: true,
		run: func(m *serial, _ answer) answer {
			var out [][]int64
			for id, r := range m.children {
				if p, ok := m.parents[r[0]]; ok && r[0] == i {
					out = append(out, []int64{p[0], id})
				}
			}
			return rowsAnswer(out)
		},
	}
}

func holdParent(i, _ int64) *step {
	return &step{
		text: fmt.Sprintf("SELECT * FROM a WHERE (id) IN ((%d))", i), reads: true, holds: true,
		run: func(m *serial, _ answer) answer {
			if r, ok := m.parents[i]; ok {
				return rowsAnswer([][]int64{{i, r[0], r[1]}})
			}
			return answer{}
		},
	}
}

func addTo(i, k int64) *step {
	s := addReturning(i, k)
	run := s.run
	s.text = fmt.Sprintf("UPDATE a SET n = n + %d WHERE id = %d", k, i)
	s.run = func(m *serial, given answer) answer { return count(len(run(m, given).rows)) }
	return s
}

func addReturning(i, k int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE a SET n = n + %d WHERE id = %d RETURNING n", k, i),
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[i]
			if !ok {
				return answer{}
			}
			m.parents[i] = [2]int64{r[0] + k, r[1]}
			return rowsAnswer([][]int64{{r[0] + k}})
		},
	}
}

// addAll updates all rows that match a condition.
func addAll(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE a SET n = n + 1 WHERE n >= %d RETURNING id, n", k),
		run: func(m *serial, _ answer) answer {
			var out [][]int64
			for id, r := range m.parents {
				if r[0] >= k {
					m.parents[id] = [2]int64{r[0] + 1, r[1]}
					out = append(out, []int64{id, r[0] + 1})
				}
			}
			return rowsAnswer(out)
		},
	}
}

// setCount writes a value computed from another table.
func setCount(i, _ int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE a SET n = (SELECT count(*) FROM b) WHERE id = %d", i),
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[i]
			if !ok {
				return answer{}
			}
			m.parents[i] = [2]int64{int64(len(m.children)), r[1]}
			return count(1)
		},
	}
}

func setUnique(i, k int64) *step {
	if k == 4 {
		k = null
	}
	return &step{
		text: fmt.Sprintf("UPDATE a SET u = %s WHERE id = %d", sqlInt(k), i),
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[i]
			if !ok {
				return answer{}
			}
			m.parents[i] = [2]int64{r[0], k}
			return count(1)
		},
	}
}

func insertParent(i, k int64) *step {
	return &step{
		text: fmt.Sprintf("INSERT INTO a VALUES (%d, %d, %d)", i, k, k),
		run: func(m *serial, _ answer) answer {
			if _, ok := m.parents[i]; ok {
				return answer{failed: "23505"}
			}
			m.parents[i] = [2]int64{k, k}
			return count(1)
		},
	}
}

func upsert(i, k int64) *step {
	return &step{
		text: fmt.Sprintf("INSERT INTO a VALUES (%d, %d) ON CONFLICT (id) "+
			"DO UPDATE SET n = a.n + excluded.n RETURNING n, u", i, k),
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[i]
			if !ok {
				r[1] = null
			}
			r[0] += k
			m.parents[i] = r
			return rowsAnswer([][]int64{{r[0], r[1]}})
		},
	}
}

func deleteParent(i, _ int64) *step {
	return &step{
		text: fmt.Sprintf("DELETE FROM a WHERE id = %d RETURNING n", i),
		run: func(m *serial, _ answer) answer {
			r, ok := m.parents[i]
			if !ok {
				return answer{}
			}
			delete(m.parents, i)
			m.removed(i)
			return rowsAnswer([][]int64{{r[0]}})
		},
	}
}

func insertChild(i, k int64) *step {
	return &step{
		text: fmt.Sprintf("INSERT INTO b VALUES (%d, %d, %d) ON CONFLICT DO NOTHING", i, k, i),
		run: func(m *serial, _ answer) answer {
			if _, ok := m.children[i]; ok {
				return answer{}
			}
			m.children[i] = [2]int64{k, i}
			return count(1)
		},
	}
}

func moveChild(i, k int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE b SET a = %d WHERE id = %d", k, i),
		run: func(m *serial, _ answer) answer {
			r, ok := m.children[i]
			if !ok {
				return answer{}
			}
			m.children[i] = [2]int64{k, r[1]}
			return count(1)
		},
	}
}

func deleteChildren(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("DELETE FROM b WHERE a = %d", k),
		run: func(m *serial, _ answer) answer {
			n := len(m.children)
			maps.DeleteFunc(m.children, func(_ int64, r [2]int64) bool { return r[0] == k })
			return count(n - len(m.children))
		},
	}
}

// copyParents inserts the result of a query.
func copyParents(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("INSERT INTO b SELECT id, id, n FROM a WHERE n >= %d "+
			"ON CONFLICT (id) DO UPDATE SET v = excluded.v RETURNING id, a", k),
		run: func(m *serial, _ answer) answer {
			var out [][]int64
			for id, p := range m.parents {
				if p[0] < k {
					continue
				}
				r, ok := m.children[id]
				if !ok {
					r[0] = id
				}
				r[1] = p[0]
				m.children[id] = r
				out = append(out, []int64{id, r[0]})
			}
			return rowsAnswer(out)
		},
	}
}

// addLog takes two values from the sequence. Weir chooses them, but they must be unique.
func addLog(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("INSERT INTO l (n) VALUES (%d), (%d) RETURNING n, s", k, k+1),
		run: func(m *serial, given answer) answer {
			out := [][]int64{{k, 0}, {k + 1, 0}}
			for i := range min(len(given.rows), 2) {
				s := given.rows[i][1]
				if !slices.ContainsFunc(m.log, func(r [2]int64) bool { return r[1] == s }) {
					out[i][1] = s
				}
				m.log = append(m.log, [2]int64{k + int64(i), s})
			}
			return rowsAnswer(out)
		},
	}
}

func readLog(int64, int64) *step {
	return &step{
		text: "SELECT n, s FROM l", reads: true,
		run: func(m *serial, _ answer) answer {
			out := make([][]int64, len(m.log))
			for i := range m.log {
				out[i] = m.log[i][:]
			}
			return rowsAnswer(slices.Clone(out))
		},
	}
}

func changeLog(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("UPDATE l SET n = n + 1 WHERE n = %d RETURNING s", k),
		run: func(m *serial, _ answer) answer {
			var out [][]int64
			for i := range m.log {
				if m.log[i][0] == k {
					m.log[i][0]++
					out = append(out, []int64{m.log[i][1]})
				}
			}
			return rowsAnswer(out)
		},
	}
}

func deleteLog(_, k int64) *step {
	return &step{
		text: fmt.Sprintf("DELETE FROM l WHERE n = %d", k),
		run: func(m *serial, _ answer) answer {
			n := len(m.log)
			m.log = slices.DeleteFunc(m.log, func(r [2]int64) bool { return r[0] == k })
			return count(n - len(m.log))
		},
	}
}

// tables returns the model's rows in the order in which the comparison queries return them.
func (m *serial) tables() map[string][][]int64 {
	out := map[string][][]int64{}
	for id, r := range m.parents {
		out["a"] = append(out["a"], []int64{id, r[0], r[1]})
	}
	for id, r := range m.children {
		out["b"] = append(out["b"], []int64{id, r[0], r[1]})
	}
	for _, r := range m.log { // in insertion order
		out["l"] = append(out["l"], []int64{r[0], r[1]})
	}
	for _, t := range []string{"a", "b"} {
		slices.SortFunc(out[t], func(x, y []int64) int { return cmp.Compare(x[0], y[0]) })
	}
	return out
}
