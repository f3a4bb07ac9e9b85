package chaos

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jackc/pgx/v5"

	weir "weir/client"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/node/setup"
)

// The kinds of operations that only a soak run has.
const (
	Insert Kind = "insert" // adds readings to a stream with retention and windowed views
	Batch  Kind = "batch"  // adds them as a signed batch
	Expire Kind = "expire" // adds a row to a table, and deletes old ones
	Query  Kind = "query"  // runs a query with a new text
	Define Kind = "define" // replaces a view by one with a new name
	Follow Kind = "follow" // Saw is the sum of the accounts, according to a changefeed
	Listen Kind = "listen" // opens a changefeed over HTTP, and abandons it
	Prove  Kind = "prove"  // Saw is the sum of the accounts, according to a verified proof
)

// soakSchema has bounded state. Only the view closed grows, by one row a minute.
const soakSchema = `;
CREATE STREAM ballast (filler bytea) WITH (retention_bytes = '128 MB');
CREATE STREAM readings (meter bigint, ts timestamptz, WATERMARK FOR ts AS ts - INTERVAL '5 seconds')
  WITH (retention = '2 minutes');
CREATE TABLE jobs (id bigint PRIMARY KEY, meter bigint);
CREATE INDEX ON jobs (meter);
CREATE MATERIALIZED VIEW recent AS SELECT meter, count(*) AS n, max(ts) AS latest FROM readings
  WHERE ts > now() - INTERVAL '1 minute' GROUP BY meter;
CREATE MATERIALIZED VIEW closed AS SELECT window_end, count(DISTINCT meter) AS n
  FROM TUMBLE(readings, ts, INTERVAL '1 minute') GROUP BY window_end EMIT ON WINDOW CLOSE;
CREATE MATERIALIZED VIEW due AS SELECT id, n FROM jobs JOIN recent USING (meter)`

// soakClients lists the workload of each client. A visitor changes its node now and then, and the
// others keep one session, since a leak can belong to either.
var soakClients = []struct {
	workload
	visitor bool
}{
	{bank, false},
	{bank, true},
	{doctors, true},
	{insertReadings, false},
	{sendBatch, true},
	{expireJobs, true},
	{adHocQuery, false},
	{defineView, true},
	{followAccounts, false},
	{followAccounts, true},
	{listen, true},
	{proveTotal, true},
}

// tick performs an operation in every period. All clients start at the same moment, so that their
// writes share blocks and the load stays light.
func (c *client) tick(until context.Context, period time.Duration, w workload, visitor bool) {
	defer c.disconnect()
	for sleep(until, period-c.now()%period) {
		ctx, cancel := context.WithTimeout(context.Background(), operationTimeout)
		op := Operation{Node: c.node, Start: c.now()}
		err := c.connect(ctx)
		if op.Session = c.session; err == nil {
			err = w(ctx, c, &op)
		}
		if op.Kind != "" || err != nil {
			c.record(&op, err)
		}
		cancel()
		if err != nil || visitor && c.rng.IntN(5) == 0 {
			if c.conn != nil && c.rng.IntN(2) == 0 {
				_ = c.conn.PgConn().Conn().Close() // without a goodbye
			}
			c.disconnect()
			c.node = c.rng.IntN(len(c.net.Nodes))
		}
	}
}

func insertReadings(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Insert
	_, err := c.conn.Exec(ctx, "INSERT INTO readings SELECT $1::bigint + g, now() "+
		"FROM generate_series(1, 10) g", int64(c.now().Seconds()))
	return err
}

func sendBatch(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Batch
	return c.produce(ctx, c.node, weir.WriterConfig{Writer: "meters", Relation: "readings"},
		func(w *weir.Writer) error {
			cols := w.Schema().NewColumns(10)
			for range 10 {
				cols[0].AppendInt(int64(c.now().Seconds()) + c.rng.Int64N(50))
				cols[1].AppendInt(time.Now().UnixMicro())
			}
			return w.Write(cols)
		})
}

// newWriter connects a writer of signed batches to a node.
func (r *run) newWriter(ctx context.Context, node int, cfg weir.WriterConfig) (
	api *weir.Client, w *weir.Writer, err error,
) {
	cfg.Role = setup.OwnerRole
	if cfg.Key, err = weir.HomeKeys(r.net.Dir).Load(setup.OwnerKey); err != nil {
		return nil, nil, err
	}
	if api, err = weir.New(r.net.Nodes[node].HTTP()); err != nil {
		return nil, nil, err
	}
	if w, err = api.NewWriter(ctx, cfg); err != nil {
		api.Close()
	}
	return api, w, err
}

// produce gives a new writer to send, and waits until its batches are committed.
func (r *run) produce(
	ctx context.Context, node int, cfg weir.WriterConfig, send func(*weir.Writer) error,
) error {
	api, w, err := r.newWriter(ctx, node, cfg)
	if err != nil {
		return err
	}
	defer api.Close()
	return cmp.Or(send(w), w.Close())
}

func expireJobs(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Expire
	_, err := c.conn.Exec(ctx, fmt.Sprintf("INSERT INTO jobs VALUES (%d, %d); "+
		"DELETE FROM jobs WHERE meter < %[2]d - 30", time.Now().UnixMicro(), int64(c.now().Seconds())))
	return err
}

func adHocQuery(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Query
	from := []string{"readings", "recent", "jobs JOIN recent USING (meter)"}[c.rng.IntN(3)]
	return c.conn.QueryRow(ctx, fmt.Sprintf("SELECT count(*) AS n%d FROM %s WHERE meter > 0",
		c.next(Query), from), pgx.QueryExecModeExec).Scan(&op.Saw)
}

func defineView(ctx context.Context, c *client, op *Operation) error {
	if c.next(Define)%10 != 1 {
		return nil
	}
	op.Kind = Define
	name := fmt.Sprint("passing", time.Now().UnixMicro())
	_, err := c.conn.Exec(ctx, "CREATE MATERIALIZED VIEW "+name+
		" AS SELECT meter, count(*) AS n FROM jobs GROUP BY meter")
	if err == nil {
		_, err = c.conn.Exec(ctx, "DROP MATERIALIZED VIEW "+name)
	}
	return err
}

// followAccounts keeps a changefeed open for as long as the session lasts.
func followAccounts(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Follow
	fetch := "FETCH ALL feed WITH (timeout = '0s')"
	if c.following != c.session {
		c.following, c.followed, fetch = c.session, 0, "FETCH ALL feed" // waits for the snapshot
		if _, err := c.conn.Exec(ctx, "DECLARE feed CURSOR FOR SUBSCRIBE accounts"); err != nil {
			return err
		}
	}
	var height, diff, id, balance int64
	rows, _ := c.conn.Query(ctx, fetch, pgx.QueryExecModeSimpleProtocol) // ForEachRow has the error
	_, err := pgx.ForEachRow(rows, []any{&height, &diff, &id, &balance}, func() error {
		c.followed += diff * balance
		return nil
	})
	op.Saw = c.followed
	return err
}

func listen(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Listen
	api, err := weir.New(c.net.Nodes[c.node].HTTP())
	if err != nil {
		return err
	}
	defer api.Close()
	res, _, err := api.Stream(ctx, "/v1/changes?relation=accounts&snapshot=1", nil)
	if err != nil {
		return err
	}
	defer res.Close()
	_, err = io.ReadFull(res, make([]byte, 1))
	return err
}

func proveTotal(ctx context.Context, c *client, op *Operation) error {
	op.Kind = Prove
	api, err := weir.New(c.net.Nodes[c.node].HTTP())
	if err != nil {
		return err
	}
	defer api.Close()
	op.Saw, err = c.proveNumber(ctx, api, "SELECT sum(balance) FROM accounts")
	return err
}

// proveNumber returns the number that a proof from a node proves, or -1 if the proof is invalid.
func (r *run) proveNumber(ctx context.Context, api *weir.Client, sql string) (int64, error) {
	text, err := os.ReadFile(r.net.Genesis())
	if err != nil {
		return 0, err
	}
	genesis, err := comet.ParseGenesis(text)
	if err != nil {
		return 0, err
	}
	proof, err := api.ProveRanges(ctx, sql)
	if err != nil {
		return 0, err
	}
	report, err := verify.Verify(proof, comet.Root{Genesis: genesis}, verify.Options{})
	if err != nil || len(report.Answer.Rows) != 1 {
		return -1, nil
	}
	return report.Answer.Rows[0][0].I, nil
}

// fillCaches writes and reads large rows. The light load alone would take hours to fill the block
// caches and memtables of the storage engine, and their growth would look like a leak.
func (r *run) fillCaches(ctx context.Context, bytes int) error {
	const rowBytes, batchRows = 4096, 64
	err := r.produce(ctx, 0, weir.WriterConfig{Writer: "ballast", Relation: "ballast"},
		func(w *weir.Writer) (err error) {
			filler := make([]byte, rowBytes)
			for sent := 0; sent < bytes && err == nil; sent += rowBytes * batchRows {
				cols := w.Schema().NewColumns(batchRows)
				for range batchRows {
					_, _ = crand.Read(filler) // never fails
					cols[0].AppendBytes(filler)
				}
				err = w.Write(cols)
			}
			return err
		})
	for i := 0; i < len(r.net.Nodes) && err == nil; i++ {
		err = r.exec(ctx, i, "SELECT sum(length(filler)) FROM ballast")
	}
	return err
}

const steadyLoad = "most operations of each kind succeed"

// checkSoak verifies the answers in the history of a soak run, and that all its clients had work.
func checkSoak(history []Operation) []Check {
	sums := Check{Name: "changefeeds and verified proofs have the right sum"}
	tried, succeeded, failure := map[Kind]int{}, map[Kind]int{}, map[Kind]string{}
	for _, op := range history {
		if tried[op.Kind]++; op.Outcome != OK {
			failure[op.Kind] = op.Error
			continue
		}
		if succeeded[op.Kind]++; op.Kind == Follow || op.Kind == Prove {
			sums.expect(op.Saw == money, "the sum is not %d: %+v", money, op)
		}
	}
	load := Check{Name: steadyLoad}
	for _, kind := range []Kind{
		Transfer, Audit, Shift, Insert, Batch, Expire, Query, Define, Follow, Listen, Prove,
	} {
		load.expect(2*succeeded[kind] > tried[kind], "%d of %d of the kind %s did: %s",
			succeeded[kind], tried[kind], kind, failure[kind])
	}
	return append(checkIsolation(history), sums, load)
}
