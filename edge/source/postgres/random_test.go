package postgres_test

import (
	"errors"
	"flag"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/internal/longtest"
)

var (
	seeds     = flag.Int("seeds", 1, "number of seeds for TestRandomChanges")
	firstSeed = flag.Int("first-seed", 1, "first seed for TestRandomChanges")
)

// randomTypes lists column types, each with an expression that makes a value from an integer #.
var randomTypes = []struct{ name, value string }{
	{"int", "#"},
	{"bigint", "# * 4294967297"},
	{"numeric(10,2)", "# / 7.0"},
	{"numeric(14,5)", "# / 7.0"},
	{"numeric", "CASE WHEN # % 41 = 0 THEN 'NaN' ELSE # / 3.0 END"},
	{"double precision", "# / 3.0"},
	{"text", "repeat(chr(200 + abs(#) % 50), CASE WHEN # % 3 = 0 THEN 3000 ELSE abs(#) % 5 END)"},
	{"varchar(12)", "# || ' '"},
	{"timestamptz", "CASE WHEN # % 9 = 0 THEN 'infinity' ELSE to_timestamp(# * 1000.001) END"},
	{"date", "date '2026-01-01' + #"},
	{"jsonb", "jsonb_build_object('a', # / 4.0)"},
	{"int[]", "ARRAY[#, NULL]"},
	{"bytea", "int4send(#)"},
}

// randomRun applies random statements to the tables of one schema.
type randomRun struct {
	*fixture
	random  *rand.Rand
	tables  []string
	history []string
	names   int // number of names given out
	stop    func()
}

func (r *randomRun) pick(options ...string) string { return options[r.random.IntN(len(options))] }

func (r *randomRun) name(prefix string) string {
	r.names++
	return fmt.Sprint(prefix, r.names)
}

// try runs statements that PostgreSQL may reject, though never because of the publication.
func (r *randomRun) try(sql string) {
	r.history = append(r.history, sql)
	_, err := r.db.Exec(r.Context(), sql).ReadAll()
	var e *pgconn.PgError
	if err != nil && (!errors.As(err, &e) ||
		e.Code == "42601" && !strings.Contains(e.Message, "generated") ||
		strings.HasPrefix(e.Message, "cannot update table") ||
		strings.HasPrefix(e.Message, "cannot delete from table")) {
		r.Fatalf("%s: %v", sql, err)
	}
}

// values returns the first column of a query in the database.
func (r *randomRun) values(sql string) []string {
	return strings.Fields(strings.ReplaceAll(r.database(sql), "|", ""))
}

func (r *randomRun) create(t string) {
	columns := "id int, u int NOT NULL"
	for range 1 + r.random.IntN(3) {
		columns += ", " + r.name("c") + " " + randomTypes[r.random.IntN(len(randomTypes))].name
	}
	columns += r.pick("", "", ", g int GENERATED ALWAYS AS (u * 2) STORED") + ", PRIMARY KEY " +
		r.pick("(id)", "(id)", "(u, id)", "(id) INCLUDE (u)", "(id) DEFERRABLE")
	if r.random.IntN(2) == 0 {
		r.try(fmt.Sprintf("CREATE TABLE %s (%s)", t, columns))
	} else {
		r.try(fmt.Sprintf(`CREATE TABLE %[1]s (%[2]s) PARTITION BY RANGE (id);
			CREATE TABLE %[1]s_0 PARTITION OF %[1]s FOR VALUES FROM (0) TO (20);
			CREATE TABLE %[1]s_20 PARTITION OF %[1]s FOR VALUES FROM (20) TO (40)`, t, columns))
	}
	r.repair(t)
	r.try(r.insert(t))
}

// assignments returns the ordinary columns of a table, and a random value for each.
func (r *randomRun) assignments(t string) (names, values []string) {
	for line := range strings.Lines(r.database("SELECT attname, format_type(atttypid, atttypmod) " +
		"FROM pg_attribute WHERE attname ~ '^c[0-9]' AND attrelid = '" + t + "'::regclass")) {
		name, typ, _ := strings.Cut(strings.TrimSpace(line)[1:], "|")
		value := "NULL"
		for _, known := range randomTypes {
			if strings.NewReplacer("integer", "int", "character varying", "varchar",
				"timestamp with time zone", "timestamptz").Replace(typ) == known.name && r.random.IntN(8) > 0 {
				value = strings.ReplaceAll(known.value, "#", fmt.Sprintf("(id + %d)", r.random.IntN(500)))
			}
		}
		names, values = append(names, name), append(values, "("+value+")::"+typ)
	}
	return names, values
}

func (r *randomRun) insert(t string) string {
	names, values := r.assignments(t)
	from := r.random.IntN(35)
	return fmt.Sprintf("INSERT INTO %[1]s (%[2]s) SELECT %[3]s FROM generate_series(%[4]d, %[5]d) id "+
		"WHERE id NOT IN (SELECT id FROM %[1]s)", t, strings.Join(append(names, "id", "u"), ", "),
		strings.Join(append(values, "id", fmt.Sprint("id + ", 100*r.random.IntN(1000))), ", "),
		from, from+r.random.IntN(12))
}

func (r *randomRun) dml(t string) string {
	where := fmt.Sprintf(" WHERE id %% %d = %d", 1+r.random.IntN(4), r.random.IntN(2))
	switch names, values := r.assignments(t); r.random.IntN(7) {
	case 0:
		return "DELETE FROM " + t + where + " AND u % 3 = 0"
	case 1:
		return "UPDATE " + t + " SET id = " + r.pick("(id + 1) % 40", "39 - id", "(id + 20) % 40") + where
	case 2:
		return "UPDATE " + t + " SET u = u + 100000" + where
	case 3, 4:
		if len(names) > 0 {
			i := r.random.IntN(len(names))
			return "UPDATE " + t + " SET " + names[i] + " = " + values[i] + where
		}
	}
	return r.insert(t)
}

// leaves returns the relations that store the rows of a table.
func (r *randomRun) leaves(t string) []string {
	return r.values("SELECT oid::regclass FROM pg_class WHERE relkind = 'r' AND (oid = '" + t +
		"'::regclass OR oid IN (SELECT relid FROM pg_partition_tree('" + t + "'))) ORDER BY relname")
}

func (r *randomRun) ddl(t string) string {
	names, _ := r.assignments(t)
	column, leaf := r.pick(append(names, "u")...), r.pick(append(r.leaves(t), t)...)
	typ := randomTypes[r.random.IntN(len(randomTypes))]
	from := 20 * r.random.IntN(2)
	part := fmt.Sprint(t, "_", from)
	bounds := fmt.Sprintf(" FOR VALUES FROM (%d) TO (%d)", from, from+20)
	alter, index := "ALTER TABLE "+t, r.name("i")
	if column == "u" {
		return r.pick(alter+" ALTER u TYPE int USING u + 1", "TRUNCATE "+leaf, "VACUUM FULL "+t,
			alter+" ADD "+r.name("c")+" "+typ.name+" DEFAULT "+strings.ReplaceAll(typ.value, "#", "5"))
	}
	return r.pick(
		alter+" DROP "+column,
		alter+" RENAME "+column+" TO "+r.name("c"),
		alter+" ALTER "+column+" TYPE "+typ.name+" USING "+strings.ReplaceAll(typ.value, "#", "id"),
		alter+" ALTER "+column+" SET STORAGE EXTERNAL",
		"ALTER TABLE "+leaf+" REPLICA IDENTITY "+r.pick("FULL", "DEFAULT", "NOTHING"),
		fmt.Sprintf("CREATE UNIQUE INDEX %[1]s ON %[2]s (%[3]s); "+
			"ALTER TABLE %[2]s REPLICA IDENTITY USING INDEX %[1]s", index, leaf, r.pick("u", "u, id")),
		alter+" DETACH PARTITION "+part+"; UPDATE "+part+" SET u = u + 1"+
			r.pick("", "; "+alter+" ATTACH PARTITION "+part+bounds),
		alter+" ATTACH PARTITION "+part+bounds,
		"DROP TABLE IF EXISTS "+part+"; CREATE TABLE "+part+" PARTITION OF "+t+bounds,
	)
}

// repair gives a table an identity with which it can be replicated, as the messages advise.
func (r *randomRun) repair(t string) {
	identity := "DEFAULT"
	if r.database("SELECT condeferrable FROM pg_constraint WHERE contype = 'p' AND conrelid = '"+t+
		"'::regclass") == "|t" {
		identity = "FULL"
		r.try("ALTER TABLE " + t + " DROP IF EXISTS g") // PostgreSQL 18 cannot publish it
	}
	for _, leaf := range r.leaves(t) {
		r.try("ALTER TABLE " + leaf + " REPLICA IDENTITY " + identity)
	}
}

// equal reports whether both sides have the same rows. The network may have further columns, and
// wider or narrower types that hold the same values.
func (r *randomRun) equal(t string) bool {
	names, _ := r.assignments(t)
	names = append(names, r.values("SELECT attname FROM pg_attribute "+
		"WHERE attname IN ('id', 'u', 'g') AND attrelid = '"+t+"'::regclass")...)
	sql := "SELECT " + strings.Join(names, ", ") + " FROM " + t + " ORDER BY id, u"
	split := func(c rune) bool { return c == '|' || c == '\n' }
	return slices.EqualFunc(strings.FieldsFunc(r.database(sql), split),
		strings.FieldsFunc(r.network(sql), split), sameValue)
}

// sameValue compares two texts, as numbers or times if they are.
func sameValue(a, b string) bool {
	x, okA := new(big.Rat).SetString(a)
	y, okB := new(big.Rat).SetString(b)
	return a == strings.TrimSuffix(b, " 00:00:00+00") || a == b || okA && okB && x.Cmp(y) == 0
}

// settle waits until the rows are equal. Whenever the source stops, it does what the message says.
func (r *randomRun) settle() {
	read := 0
	r.await("equality", func() bool {
		r.mu.Lock()
		news := slices.Clone(r.log[read:])
		read = len(r.log)
		r.mu.Unlock()
		if n := len(news); n > 0 && !strings.Contains(news[n-1], "is not replicated, and") {
			if m := advice.FindStringSubmatch(news[n-1]); m != nil {
				r.history = append(r.history, "-- in the network: "+m[1]+": "+r.tryInNetwork(m[1]))
			} else if strings.Contains(news[n-1], "Run ALTER TABLE") ||
				strings.Contains(news[n-1], "run ALTER TABLE") {
				for _, t := range r.tables {
					r.repair(t)
				}
			}
		}
		return !slices.ContainsFunc(r.tables, func(t string) bool { return !r.equal(t) })
	})
}

// tryInNetwork runs a statement that outdated advice may make fail, and returns the result.
func (r *randomRun) tryInNetwork(sql string) string {
	_, err := r.weir.PgConn().Exec(r.Context(), sql).ReadAll()
	return fmt.Sprint(err)
}

func (r *randomRun) step() {
	t := r.pick(r.tables...)
	switch n := r.random.IntN(100); {
	case n < 50:
		r.try(r.dml(t))
	case n < 65:
		r.try(r.dml(t) + "; " + r.dml(r.pick(r.tables...)) + "; " + r.dml(t))
	case n < 88:
		r.try(r.ddl(t))
	case n < 93:
		r.history = append(r.history, "-- restart")
		r.stop()
		r.try(r.ddl(t))
		r.try(r.dml(t))
		r.stop = r.start("")
	default:
		r.settle()
	}
}

// TestRandomChanges applies random changes of rows, columns, partitions and replica identities, and
// restarts the source. The application's writes must never fail, and the rows must become equal,
// if necessary after following the source's advice. Use -seeds to run more seeds.
func TestRandomChanges(t *testing.T) {
	longtest.Require(t, "makes and awaits dozens of changes")
	eachVersion(t, func(w *fixture, _ int) {
		for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
			runSeed(w, seed)
		}
	})
}

func runSeed(w *fixture, seed int) {
	r := &randomRun{fixture: w, random: rand.New(rand.NewPCG(uint64(seed), 0))}
	defer func() {
		if w.Failed() {
			for _, t := range r.tables {
				w.Logf("%s is equal: %v", t, r.equal(t))
			}
			w.Logf("seed %d:\n%s", seed, strings.Join(slices.Compact(r.history), ";\n"))
		}
	}()
	w.exec(fmt.Sprintf("CREATE SCHEMA s%d", seed))
	for i := range 3 {
		r.tables = append(r.tables, fmt.Sprintf("s%d.t%d", seed, i))
		r.create(r.tables[i])
	}
	w.into.Relations, w.log = r.tables, nil
	r.stop = w.start("")
	defer func() { r.stop() }()
	r.settle()
	for range 60 {
		r.step()
	}
	r.settle()
}
