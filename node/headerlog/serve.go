package headerlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/mod/sumdb/tlog"

	"weir/client/api"
	"weir/client/witness"
	"weir/node/httpapi"
)

// proofWait is how long a request waits for cosignatures: the round under way, and the next one.
const proofWait = 2 * (witnessWait + busyInterval)

// Routes returns the HTTP routes of the log.
func (p *Publisher) Routes() []httpapi.Route {
	return []httpapi.Route{
		{Pattern: "GET " + api.PathCosignatures, Handle: byHeight(p.Prove)},
		{Pattern: "GET " + api.PathHeaderLog, Handle: func(w http.ResponseWriter, r *http.Request) error {
			first, err := heightParameter(r, "from")
			if err != nil {
				return err
			}
			return byHeight(func(ctx context.Context, last int64) ([]byte, error) {
				return p.checkpoint(ctx, first, last)
			})(w, r)
		}},
	}
}

func heightParameter(r *http.Request, name string) (int64, error) {
	height, err := strconv.ParseInt(r.URL.Query().Get(name), 10, 64)
	if err != nil || height < 1 {
		return 0, &api.Error{
			Status: http.StatusBadRequest, SQLState: "22023", Message: name + " must be a block number",
		}
	}
	return height, nil
}

func byHeight(
	answer func(context.Context, int64) ([]byte, error),
) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		height, err := heightParameter(r, "height")
		if err != nil {
			return err
		}
		text, err := answer(r.Context(), height)
		if err != nil {
			return &api.Error{SQLState: "55000", Message: strings.ReplaceAll(err.Error(), "\n", "; ")}
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = w.Write(text) // an error means that the client has disconnected
		return nil
	}
}

// Prove returns the tlog-proof of a header, once the witnesses have cosigned it.
func (p *Publisher) Prove(ctx context.Context, height int64) ([]byte, error) {
	if _, err := os.Stat(filepath.Join(p.home, PolicyFile)); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: ask one that publishes to witnesses", errNoPolicy)
	}
	timeout := time.After(proofWait)
	for {
		p.mu.Lock()
		last := p.last
		p.mu.Unlock()
		index := height - last.origin.First
		if index < 0 {
			return nil, fmt.Errorf("the log starts at height %d", last.origin.First)
		}
		if c := last.checkpoint; c != nil && index < c.N {
			_, hashes, err := p.headers.HeaderLog(ctx, last.origin.First)
			if err != nil {
				return nil, err
			}
			return c.Prove(index, hashes)
		}
		select {
		case p.wanted <- struct{}{}:
		default:
		}
		select {
		case <-last.superseded:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-timeout:
			return nil, fmt.Errorf("header %d is not cosigned: %w", height,
				cmp.Or(last.err, errors.New("this node does not have it yet")))
		}
	}
}

// checkpoint returns the unsigned checkpoint of this node's own headers from first to last.
func (p *Publisher) checkpoint(ctx context.Context, first, last int64) ([]byte, error) {
	p.mu.Lock()
	published := p.last.origin.First
	p.mu.Unlock()
	if first != p.initial && first != published { // each start has its own stored subtree roots
		return nil, fmt.Errorf("this node keeps no log from height %d: save the policy as its %s",
			first, PolicyFile)
	}
	size, hashes, err := p.headers.HeaderLog(ctx, first)
	if err != nil {
		return nil, err
	}
	t := tlog.Tree{N: last - first + 1}
	if t.N < 1 || t.N > size {
		return nil, fmt.Errorf("this node has the headers from %d to %d, but not %d", first,
			first+size-1, last)
	}
	t.Hash, err = tlog.TreeHash(t.N, hashes)
	return []byte(witness.Origin{ChainID: p.chainID, First: first}.Text(t)), err
}

var cosignedMetric = prometheus.NewDesc("weir_witness_last_cosigned_timestamp_seconds",
	"When a witness last cosigned a checkpoint of this node; 0 if it has not since the start.",
	[]string{"witness"}, nil)

// Describe implements prometheus.Collector.
func (p *Publisher) Describe(to chan<- *prometheus.Desc) { to <- cosignedMetric }

// Collect implements prometheus.Collector.
func (p *Publisher) Collect(to chan<- prometheus.Metric) {
	p.mu.Lock()
	remotes := p.remotes
	p.mu.Unlock()
	for name, r := range remotes {
		to <- prometheus.MustNewConstMetric(cosignedMetric, prometheus.GaugeValue,
			float64(r.cosigned.Load()), name)
	}
}
