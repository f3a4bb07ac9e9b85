package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	weir "weir/client"
	"weir/client/api"
	"weir/internal/backoff"
)

const overloadSchema = `;
CREATE STREAM flood (request bigint, place int, filler bytea);
CREATE MATERIALIZED VIEW places AS SELECT place, count(*) AS n FROM flood GROUP BY place`

const (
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
	api    *weir.Client
	buffer []byte
}

// flood is a pool of producers. It grows with the requests under way, so a slow answer does not
// delay the next request.
type flood struct {
	*run
	ctx      context.Context
	requests sync.WaitGroup
	prepared *requests
	patience time.Duration // see OverloadOptions

	saturating int // the number of producers with the highest throughput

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
	return &producer{client: client{run: f.run, node: f.created[kind] % len(f.net.Nodes)}}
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
	ctx, cancel := context.WithTimeout(f.ctx, requestTimeout)
	defer cancel()
	if op.Node = p.node; isSigned(op.Value) {
		f.record(&op, f.submit(ctx, p, op.Value))
	} else {
		f.record(&op, f.insert(ctx, p, op.Value))
	}
	f.pool.Lock()
	defer f.pool.Unlock()
	f.idle[kind] = append(f.idle[kind], p)
}

// insert sends a request as a prepared statement. Its statement_timeout cancels it only if it has
// not been submitted by then.
func (f *flood) insert(ctx context.Context, p *producer, request int64) error {
	if p.conn == nil || p.conn.IsClosed() {
		err := p.connect(ctx)
		if err == nil {
			_, err = p.conn.Prepare(ctx, "flood",
				"INSERT INTO flood SELECT $1::bigint, get_byte(f, 0), f FROM unnest($2::bytea[]) f")
		}
		if err == nil {
			_, err = p.conn.Exec(ctx, fmt.Sprint("SET statement_timeout = ", f.patience.Milliseconds()))
		}
		if err != nil {
			p.client.disconnect()
			return err
		}
	}
	params := [][]byte{fmt.Append(nil, request), f.prepared.arrays[request%fillerSets]}
	formats := []int16{pgtype.TextFormatCode, pgtype.BinaryFormatCode}
	_, err := p.conn.PgConn().ExecPrepared(ctx, "flood", params, formats, nil).Close()
	return err
}

// submit sends a request as a signed batch, and again after a refusal while patience lasts.
func (f *flood) submit(ctx context.Context, p *producer, request int64) error {
	raw, err := f.prepared.batch(request, p.buffer)
	p.buffer = raw
	if err == nil && p.api == nil {
		p.api, err = weir.New(f.net.Nodes[p.node].HTTP())
	}
	for wait, end := backoff.New(), f.now()+f.patience; err == nil; err = wait.Wait(ctx) {
		_, err := p.api.Submit(ctx, raw)
		if errors.Is(err, weir.ErrOutcomeUnknown) {
			return &pgconn.PgError{Severity: "ERROR", Code: unknownOutcome, Message: err.Error()}
		}
		e, refused := errors.AsType[*api.Error](err)
		if !refused {
			return err
		}
		if backPressure[e.SQLState] == "" || f.now() >= end {
			return &pgconn.PgError{Severity: "ERROR", Code: e.SQLState, Message: e.Message}
		}
	}
	return err
}

// prepare makes n requests ready for producers with the given patience. It first waits for all
// requests under way.
func (f *flood) prepare(n float64, patience time.Duration) error {
	f.drain()
	f.patience = patience
	return f.prepared.prepare(f.ctx, f.next(Append)+1, int(n))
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
