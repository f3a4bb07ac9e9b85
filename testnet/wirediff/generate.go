package wirediff

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// In these statements, # stands for a key: a literal, or a parameter. No result depends on the
// physical order of rows. No error follows a row or arises from constants, because PostgreSQL
// reports such an error later or earlier than Weir.
var (
	reads = []string{
		"SELECT id, n FROM t ORDER BY id",
		"SELECT id FROM t WHERE id >= # ORDER BY id DESC",
		"SELECT n FROM t WHERE id = #",
		"SELECT 12 / count(*) AS q FROM t WHERE id <= #",
		"SELECT g FROM generate_series(1, 3) g WHERE random() < 2",
		"SHOW application_name",
		"COPY (SELECT id, n FROM t ORDER BY id) TO STDOUT",
	}
	// PostgreSQL performs the effects of these as their rows are fetched, and Weir all at once. They
	// are executed right after their Bind, and never resumed.
	readsWithEffects = []string{
		"SELECT id, n FROM t ORDER BY id FOR UPDATE",
		"SELECT set_config('application_name', 'c', false), n FROM t WHERE id = 1",
	}
	writes = []string{
		"INSERT INTO t VALUES (#, 0)",
		"INSERT INTO t VALUES (#, 1) RETURNING id",
		"INSERT INTO t VALUES (#, 2), (# + 20, 2), (# + 40, 2) RETURNING id, n",
		"INSERT INTO t VALUES (#, 3) ON CONFLICT (id) DO UPDATE SET n = t.n + 1 RETURNING n",
		"UPDATE t SET n = n + 1 RETURNING 1 AS one",
		"UPDATE t SET n = n - 1 WHERE id = #",
		"DELETE FROM t WHERE id = # RETURNING id",
		"DELETE FROM t WHERE id > #",
		"WITH d AS (DELETE FROM t WHERE id >= # RETURNING id) SELECT id FROM d ORDER BY id",
	}
	utilities = []string{
		"", "SET application_name = 'a'", "SET application_name = 'b'",
		"CREATE TABLE IF NOT EXISTS d (id int)", "DROP TABLE IF EXISTS d",
	}
	controls = []string{
		"BEGIN", "COMMIT", "ROLLBACK", "COMMIT AND CHAIN", "SAVEPOINT s", "SAVEPOINT s",
		"ROLLBACK TO s", "ROLLBACK TO s", "RELEASE s",
	}
	invalid = []string{"SELEC 1", "SELECT nothing FROM t", "INSERT INTO missing VALUES (1)"}
)

// generator tracks the names that probably exist, so that most steps are valid.
type generator struct {
	*rand.Rand
	program    Program
	parameters map[string]int // by statement
	portals    []string
}

// Generate returns the program for a seed.
func Generate(seed uint64) Program {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), parameters: map[string]int{}}
	for range 6 {
		g.episode()
	}
	return g.program
}

func (g *generator) add(format string, args ...any) {
	g.program = append(g.program, fmt.Sprintf(format, args...))
}

func (g *generator) oneIn(n int) bool          { return g.IntN(n) == 0 }
func (g *generator) pick(all ...string) string { return all[g.IntN(len(all))] }
func (g *generator) key() string               { return strconv.Itoa(g.IntN(16)) }
func (g *generator) limit() string             { return g.pick("0", "0", "1", "1", "2", "3") }

// episode adds an explicit transaction, or a series of implicit ones.
func (g *generator) episode() {
	explicit := g.oneIn(2)
	if explicit {
		g.send(g.pick("BEGIN", "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ",
			"BEGIN ISOLATION LEVEL SERIALIZABLE"))
	}
	for range 1 + g.IntN(8) {
		g.action(explicit)
		switch g.IntN(6) {
		case 0:
			g.add("flush")
		case 1, 2:
			if g.add("sync"); !explicit {
				g.portals = nil
			}
		}
	}
	if explicit {
		if !g.oneIn(4) {
			g.add("sync")
		}
		g.send(g.pick("COMMIT", "COMMIT", "COMMIT", "ROLLBACK"))
	}
	g.add("sync")
	g.portals = nil
}

// send adds a statement without parameters, in either protocol.
func (g *generator) send(sql string) {
	if g.oneIn(2) {
		g.add("query: %s", sql)
	} else {
		g.add("run %s: %s", g.limit(), sql)
	}
}

func (g *generator) statement() string {
	switch n := g.IntN(40); {
	case n == 0:
		return g.pick(invalid...)
	case n < 5:
		return g.pick(utilities...)
	case n < 18:
		return g.pick(reads...)
	}
	return g.pick(writes...)
}

func (g *generator) literal() string { return strings.ReplaceAll(g.statement(), "#", g.key()) }

func (g *generator) action(explicit bool) {
	switch n := g.IntN(40); {
	case n < 12:
		g.portal()
	case n < 20 && len(g.portals) > 0:
		g.add("execute %s %s", g.pick(g.portals...), g.limit())
	case n < 22:
		g.send(g.pick(readsWithEffects...))
		g.portals = slices.DeleteFunc(g.portals, func(p string) bool { return p == "_" })
	case n < 26:
		g.send(g.literal())
	case n < 28:
		g.add("query: %s; %s; %s", g.literal(), g.pick(g.literal(), g.pick(controls...)), g.literal())
	case n < 31 && (explicit || g.oneIn(3)):
		g.send(g.pick(controls...))
	case n < 33:
		g.add("describe %s", g.object())
	case n < 36:
		object := g.object()
		g.add("close %s", object)
		if name, ok := strings.CutPrefix(object, "S "); ok {
			delete(g.parameters, name)
		} else {
			g.portals = slices.DeleteFunc(g.portals, func(p string) bool { return p == object[2:] })
		}
	case n < 38:
		g.add("copy %s %s %s,0", g.pick("query", "run"),
			g.pick("done:", "done: 31,1", "done: 32,2 33,3", "done: 34,x", "fail: 35,5"), g.key())
	case n < 39: // fails at the commit, which the Flush separates from the statement
		g.add("run 0: INSERT INTO u VALUES (1), (1)")
		g.add("flush")
	case g.oneIn(2):
		g.add("cancel %s", g.pick("query", "run"))
	}
}

// object returns the type and name of a statement or portal, which may not exist.
func (g *generator) object() string {
	if len(g.portals) > 0 && g.oneIn(2) {
		return "P " + g.pick(g.portals...)
	}
	return g.pick("S _", "S _", "S _", "S s1", "S s2", "P p1")
}

// portal binds a new or existing statement, and usually executes it.
func (g *generator) portal() {
	name := g.pick("_", "_", "s1", "s2")
	if _, exists := g.parameters[name]; !exists || name == "_" || g.oneIn(3) {
		if exists && name != "_" && !g.oneIn(10) {
			g.add("close S %s", name)
		}
		sql := g.statement()
		g.parameters[name] = min(1, strings.Count(sql, "#"))
		g.add("parse %s: %s", name, strings.ReplaceAll(sql, "#", "$1"))
	}
	for range 1 + g.IntN(2)*g.IntN(3) {
		portal := g.pick("_", "_", "p1", "p2")
		if slices.Contains(g.portals, portal) && portal != "_" && !g.oneIn(10) {
			g.add("close P %s", portal)
		}
		parameter := strings.Repeat(g.key(), g.parameters[name])
		if portal == "_" && g.oneIn(20) {
			parameter = g.pick("x", "1 2")
		}
		g.add("bind %s %s %s: %s", portal, name, g.pick("text", "text", "binary"), parameter)
		g.portals = append(g.portals, portal)
		if !g.oneIn(5) {
			g.add("execute %s %s", portal, g.limit())
		}
	}
}
