package chaos

import (
	"context"
	crand "crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	weir "weir/client"
	"weir/client/api"
)

const overloadSchema = `;
CREATE STREAM flood (request bigint, place int, filler bytea);
CREATE MATERIALIZED VIEW places AS SELECT place, count(*) AS n FROM flood GROUP BY place`

const (
	// A request has about 64 KiB that do not compress.
	requestRows, fillerBytes = 500, 128
	// maxProducers bounds the requests of each kind that are under way. It exceeds the sessions that
	// four nodes accept, and the batches that fit in a mempool.
	maxProducers = 1400
	// requestTimeout is how long a request may wait for its answer.
	requestTimeout = 5 * time.Minute
)

// notSent is the error of a request for which no producer was free.
const notSent = "not sent, because all producers were waiting"

// producer sends one request at a time, as an SQL insert or as a signed batch.
type producer struct {
	client
	name   string
	api    *weir.Client
	writer *weir.Writer
}

// flood is a pool of producers. It grows with the requests under way, so a slow answer does not
// delay the next request.
type flood struct {
	*run
	ctx      context.Context
	requests sync.WaitGroup

	pool    sync.Mutex
	idle    [2][]*producer // SQL, and signed
	created [2]int
}

// take returns an idle producer of a kind, or nil if maxProducers are busy.
func (f *flood) take(kind int) *producer {
	f.pool.Lock()
	defer f.pool.Unlock()
	if n := len(f.idle[kind]); n > 0 {
		p := f.idle[kind][n-1]
		f.idle[kind] = f.idle[kind][:n-1]
		return p
	}
	if f.created[kind] == maxProducers {
		return nil
	}
	f.created[kind]++
	return &producer{
		client: client{run: f.run, node: f.created[kind] % len(f.net.Nodes)},
		name:   fmt.Sprint("flood", f.created[kind]),
	}
}

// request sends the next request, and records its outcome.
func (f *flood) request() {
	op := Operation{Kind: Append, Value: f.next(Append), Start: f.now()}
	kind := int(op.Value % 2)
	p := f.take(kind)
	if p == nil {
		f.record(&op, &pgconn.PgError{Severity: "ERROR", Message: notSent})
		return
	}
	random := make([]byte, requestRows*fillerBytes)
	_, _ = crand.Read(random) // never fails
	ctx, cancel := context.WithTimeout(f.ctx, requestTimeout)
	defer cancel()
	op.Node = p.node
	if fillers := slices.Collect(slices.Chunk(random, fillerBytes)); kind == 0 {
		f.record(&op, p.insert(ctx, op.Value, fillers))
	} else {
		f.record(&op, p.submit(f.ctx, op.Value, fillers))
	}
	f.pool.Lock()
	defer f.pool.Unlock()
	f.idle[kind] = append(f.idle[kind], p)
}

func (p *producer) insert(ctx context.Context, request int64, fillers [][]byte) error {
	err := p.connect(ctx)
	if err == nil {
		_, err = p.conn.Exec(ctx, "INSERT INTO flood SELECT $1, get_byte(f, 0), f "+
			"FROM unnest($2::bytea[]) f", request, fillers)
	}
	return err
}

// submit uses the Go client, which waits and sends a batch again while the node has no room for it.
func (p *producer) submit(ctx context.Context, request int64, fillers [][]byte) (err error) {
	if p.writer == nil {
		p.disconnect()
		p.api, p.writer, err = p.newWriter(ctx, p.node,
			weir.WriterConfig{Writer: p.name, Relation: "flood", Patience: requestTimeout})
	}
	if err == nil {
		cols := p.writer.Schema().NewColumns(len(fillers))
		for _, filler := range fillers {
			cols[0].AppendInt(request)
			cols[1].AppendInt(int64(filler[0]))
			cols[2].AppendBytes(filler)
		}
		if err = errors.Join(p.writer.Write(cols), p.writer.Flush()); err != nil {
			p.writer = nil
		}
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		return &pgconn.PgError{Severity: "ERROR", Code: e.SQLState, Message: e.Message}
	}
	return err
}

func (p *producer) disconnect() {
	if p.client.disconnect(); p.api != nil {
		p.api.Close()
	}
}

// closedLoop keeps a number of requests under way for a while, and waits for their answers.
func (f *flood) closedLoop(producers int, d time.Duration) {
	end := f.now() + d
	for range producers {
		f.requests.Go(func() {
			for f.request(); f.now() < end && f.ctx.Err() == nil; {
				f.request()
			}
		})
	}
	f.requests.Wait()
}

// openLoop starts requests at a fixed rate per second, however many are under way.
func (f *flood) openLoop(rate float64, d time.Duration) {
	start := f.now()
	for i := 0.0; seconds(i/rate) < d && sleep(f.ctx, start+seconds(i/rate)-f.now()); i++ {
		f.requests.Go(f.request)
	}
}

// drain waits for all answers, and closes the connections.
func (f *flood) drain() {
	f.requests.Wait()
	for _, p := range slices.Concat(f.idle[:]...) {
		p.disconnect()
	}
}

// rates returns how many rows per second were offered and acknowledged in an interval.
func (r *run) rates(from, to time.Duration) (offered, acknowledged float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	each := requestRows / (to - from).Seconds()
	for _, op := range r.history {
		if op.Kind == Append && op.Start >= from && op.Start < to {
			offered += each
		}
		if op.Kind == Append && op.Outcome == OK && op.End >= from && op.End < to {
			acknowledged += each
		}
	}
	return offered, acknowledged
}

// storedRequests returns the requests that a node has. One with too few or too many rows appears
// twice, which checkOnce reports.
func (r *run) storedRequests(ctx context.Context, node int) ([]int64, error) {
	return r.newClient(node).readNumbers(ctx, fmt.Sprintf("%s UNION ALL %[1]s HAVING count(*) <> %d",
		"SELECT request FROM flood GROUP BY request", requestRows))
}
