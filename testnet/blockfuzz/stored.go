package blockfuzz

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/ledger/store"
	"weir/stream/catalog"
)

// storedViews keep large operator states. Most have few rows, so that the price of writing those
// cannot hide what their states cost. A row of k only looks up state.
var storedViews = []string{
	"SELECT id, a FROM t",
	"SELECT count(*) AS n FROM t JOIN k ON k.a = t.id AND k.x < t.x",
	"SELECT count(*) AS n FROM t JOIN k ON int4range(t.id, t.id + 2) @> k.b",
	"SELECT count(*) AS n FROM s JOIN u ON u.id = s.b AND u.x < s.x",
	"SELECT count(u.a) AS n FROM k ASOF JOIN u ON u.id = k.a AND k.ts >= u.ts",
	"SELECT count(m) AS n FROM (SELECT max(x) AS m FROM t GROUP BY a) q",
	"SELECT count(*) AS n FROM (SELECT b FROM u EXCEPT SELECT a FROM k) q",
	"SELECT sum(b) AS n FROM (SELECT b, row_number() OVER (PARTITION BY a ORDER BY b) AS r " +
		"FROM u) q WHERE r <= 2",
	"SELECT sum(l) AS n FROM (SELECT lag(b) OVER (PARTITION BY a ORDER BY id) AS l FROM t) q",
}

// storedRowsOf selects the rows with the ids from $1 to $2.
const storedRowsOf = " SELECT g, g / 4, g, " +
	"md5('a' || g) || md5('b' || g) || md5('c' || g) || md5('d' || g), now() " +
	"FROM generate_series($1, $2) g"

// Stored is a network on disk, whose relations t, u and s have many rows. Each program runs on a
// copy of it, with caches that hold only a small part.
type Stored struct {
	origin string // its directory
	rows   int
	// Resident makes Run use a node's default caches, and evict no operator state.
	Resident bool
}

// NewStored builds a network in dir, with the default budgets divided by scale, unless an earlier
// call has left it there.
func NewStored(dir string, rows, scale int) (*Stored, error) {
	s := &Stored{origin: filepath.Join(dir, fmt.Sprintf("%d-%d", rows, scale)), rows: rows}
	if _, err := os.Stat(s.origin); err == nil {
		return s, nil
	}
	partial, err := os.MkdirTemp(dir, "partial")
	if err != nil {
		return nil, err
	}
	disk, err := store.OpenPebble("ledger", partial)
	if err != nil {
		return nil, err
	}
	n, err := newNetwork(uint64(scale), func(cfg *app.Config, p *auth.Parameters) {
		cfg.Store, cfg.CacheBytes, cfg.StateBytes = disk, 256<<20, 256<<20
		p.IdleBlocks = p.CheckpointBlocks // fill waits for so many
	})
	if err != nil {
		return nil, errors.Join(err, disk.Close())
	}
	r := &run{network: n, Generator: NewGenerator()}
	if err := errors.Join(r.fill(rows, 4000/scale), n.app.Close()); err != nil {
		return nil, err
	}
	return s, os.Rename(partial, s.origin)
}

// fill creates the relations, loads them in blocks of the given size, and awaits a checkpoint.
func (r *run) fill(rows, block int) error {
	r.add(append(Schema(), "CREATE INDEX ON t (a)"), false)
	for i, query := range storedViews {
		r.add([]string{fmt.Sprintf("CREATE MATERIALIZED VIEW z%d AS %s", i, query)}, true)
	}
	for first := 1; len(r.pending) > 0; first += block {
		if err := r.flush(); err != nil {
			return err
		}
		if rej := r.last.Txs[0].Rejected; rej != nil {
			return fmt.Errorf("block %d: %w", r.height, rej)
		}
		if r.blocks = nil; first <= rows {
			query := strings.NewReplacer("$1", strconv.Itoa(first),
				"$2", strconv.Itoa(min(rows, first+block-1))).Replace(storedRowsOf)
			r.add([]string{
				"INSERT INTO t" + query, "INSERT INTO u" + query,
				do("BEGIN INSERT INTO s" + query + "; END"),
			}, false)
		}
	}
	state := r.app.Snapshot().State()
	for _, def := range state.Catalog.All() {
		if st := state.Status[def.ID]; st != nil && st.State != catalog.Live {
			return fmt.Errorf("loading has stopped the view %s: %+v", def.Name, *st)
		}
	}
	for int64(r.app.Durable()) < r.height {
		if err := errors.Join(r.finalize(nil), r.commit()); err != nil {
			return err
		}
	}
	return r.app.Ledger().Pack() // or each copy would
}

// Run is a Runner.
func (s *Stored) Run(p Program) (blocks []Block, err error) {
	dir := s.origin + "-copy"
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := cloneStore(s.origin, dir); err != nil {
		return nil, err
	}
	cache := 16 * s.rows // about 1% of the state
	disk, err := store.OpenPebbleWith("ledger", dir, store.Options{CacheSize: int64(cache)})
	if err != nil {
		return nil, err
	}
	n := unstarted()
	cfg := n.config(disk)
	if !s.Resident {
		cfg.CacheBytes, cfg.StateBytes = cache, -1
	}
	if n.app, err = app.New(cfg); err != nil {
		return nil, errors.Join(err, disk.Close())
	}
	last := n.app.Snapshot()
	n.height, n.now = int64(last.Version.Height()), time.UnixMicro(last.TimeMicros).UTC()
	n.nonce = uint64(n.height) // fill has signed at most one transaction for each block
	r := &run{network: n, Generator: NewGenerator()}
	r.nextID, r.ids = s.rows+1, s.rows
	blocks, err = r.steps(p)
	return blocks, errors.Join(err, n.app.Close())
}

// cloneStore copies a closed store. Its tables never change, so they are linked.
func cloneStore(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, d fs.DirEntry, err error) error {
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return os.Mkdir(target, 0o700)
		case filepath.Ext(name) == ".sst":
			return os.Link(source, target)
		}
		content, err := os.ReadFile(source)
		if err != nil {
			return err
		}
		return os.WriteFile(target, content, 0o600)
	})
}

// scatteredID is a stored id, far from that for the previous g.
const scatteredID = "(1 + (g::bigint + $I * 7919) * 48271 % $T)::int"

// eachScattered runs a statement for $N scattered ids i.
func eachScattered(statement string) string {
	return do("DECLARE i int; BEGIN FOR g IN 1 .. $N LOOP i := " + scatteredID + "; " + statement +
		"; END LOOP; END")
}

const (
	numbers       = " FROM generate_series(1, $N) g"
	scatteredRows = "SELECT i, i / 4, i, 'y', now() FROM (SELECT DISTINCT " + scatteredID + " AS i" +
		numbers + ") q"
)

// scattered touch as many pages and chunks of a large state as they have rows.
var scattered = []kind{
	{"scattered join", sink + "(SELECT " + scatteredID + " AS i" + numbers + ") q JOIN $R ON id = i"},
	{"scattered index join", sink + "(SELECT " + scatteredID + " / 4 AS i" + numbers +
		") q JOIN t ON a = i WHERE x <> ''"},
	{"scattered lookups", eachScattered("PERFORM x FROM $R WHERE id = i")},
	{"scattered ranges", eachScattered("PERFORM x FROM $R WHERE id >= i ORDER BY id LIMIT 1")},
	{"scattered backward ranges", eachScattered("PERFORM max(id) FROM $R WHERE id < i")},
	{"scattered view reads", eachScattered("PERFORM a FROM $V WHERE id = i")},
	{"scattered offsets", eachScattered("PERFORM x FROM s WHERE weir_offset = i")},
	{"scattered conflicts", "INSERT INTO $R (id) SELECT " + scatteredID + numbers +
		" ON CONFLICT DO NOTHING"},
	{"scattered references", "CREATE TABLE c$I (r int REFERENCES $R); INSERT INTO c$I SELECT id " +
		"FROM (SELECT " + scatteredID + " AS id" + numbers + ") q WHERE id <= (SELECT max(id) FROM $R)"},
	{"scattered upserts", into + scatteredRows + " ON CONFLICT (id) DO UPDATE SET x = 'z$I'"},
	{"scattered deletes", eachScattered("DELETE FROM $R WHERE id = i")},
	{"scattered appends", do("BEGIN INSERT INTO s " + scatteredRows + "; END")},
	{"scattered state reads", "INSERT INTO k (a, ts) SELECT " + scatteredID + ", now()" + numbers},
	{"scattered overlaps", "INSERT INTO k (b) SELECT " + scatteredID + numbers},
}
