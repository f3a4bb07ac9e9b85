package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"weir/app/link"
	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/ledger/proof"
	"weir/node/setup"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/testnet"
	"weir/testnet/tree"
)

// LinkCosts are the measured constants of links.
type LinkCosts struct {
	// Verify is a validator's time for a message of ImportRows rows, without storing them.
	Verify time.Duration
	// Close holds, for each window, the time from its end until the parent's total is readable.
	Close []time.Duration
	// PerRow is all CPU time of a parent's validator per imported row: relaying, consensus, storing
	// and a view.
	PerRow time.Duration
}

const (
	// ImportRows is the number of totals that each part has in a window.
	ImportRows  = 1000
	scaleWindow = 3 * time.Second

	scalePartSQL = `CREATE STREAM events (at timestamptz, k int, v bigint, WATERMARK FOR at AS at);
		CREATE MATERIALIZED VIEW totals AS SELECT window_end, k, sum(v) AS v
		FROM TUMBLE(events, at, INTERVAL '3 seconds') GROUP BY window_end, k EMIT ON WINDOW CLOSE`
	scaleParentSQL = `CREATE STREAM totals FROM NETWORK %s VIEW totals;
		CREATE MATERIALIZED VIEW closed AS SELECT window_end, k, sum(v) AS v, count(*) AS parts
		FROM totals GROUP BY window_end, k EMIT ON WINDOW CLOSE`
)

// Links measures a parent with parts of one validator each, over a number of windows.
func Links(ctx context.Context, weir string, parts, windows int) (c LinkCosts, err error) {
	dir, err := os.MkdirTemp("", "weir-bench-")
	if err != nil {
		return c, err
	}
	defer os.RemoveAll(dir)
	names := tree.Names(parts)
	t, err := tree.Create(
		tree.Options{Dir: dir, Parts: names, PartNodes: 1, ParentNodes: 1, Executable: weir})
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, t.Down()) }()
	if err = t.Start(ctx, true); err == nil {
		err = t.Link(ctx, scalePartSQL, fmt.Sprintf(scaleParentSQL, strings.Join(names, ", ")))
	}
	if err == nil {
		_, err = tree.Await(ctx, t.Parent, tree.AllActive)
	}
	if err != nil {
		return c, err
	}
	metrics := []string{fmt.Sprintf("http://127.0.0.1:%d/metrics", t.Parent.Nodes[0].Ports.Metrics)}
	before, err := readUsage(ctx, metrics)
	for i := 0; i < windows && err == nil; i++ {
		var delay time.Duration
		delay, err = closeWindow(ctx, t)
		c.Close = append(c.Close, delay)
	}
	after, usageErr := readUsage(ctx, metrics)
	if err := errors.Join(err, usageErr); err != nil {
		return c, err
	}
	slices.Sort(c.Close)
	c.PerRow = time.Duration(
		(after.validators - before.validators) * 1e9 / float64(parts*windows*ImportRows))
	c.Verify, err = timeVerify(ctx, t.Parts[0])
	return c, err
}

// closeWindow fills a window in each part, sends the first event of the next one when it ends, and
// returns the time until the parent has the total of all parts.
func closeWindow(ctx context.Context, t *tree.Tree) (time.Duration, error) {
	end := time.Now().Add(time.Second + scaleWindow).Truncate(scaleWindow)
	insert := func(at time.Time, rows int) (err error) {
		sql := fmt.Sprintf("INSERT INTO events SELECT '%s', k, k FROM generate_series(1, %d) k",
			at.Format(time.RFC3339), rows)
		done := make(chan error)
		for _, part := range t.Parts {
			go func() { done <- tree.Exec(ctx, part.Nodes[0], setup.OwnerRole, sql) }()
		}
		for range t.Parts {
			err = errors.Join(err, <-done)
		}
		return err
	}
	err := insert(end.Add(-time.Second), ImportRows)
	time.Sleep(time.Until(end))
	if err := errors.Join(err, insert(end, 1)); err != nil {
		return 0, err
	}
	res, err := tree.Await(ctx, t.Parent, fmt.Sprintf(
		"SELECT v FROM closed WHERE window_end = '%s' AND k = %d", end.Format(time.RFC3339), ImportRows))
	if err == nil && *res.Rows[0][0] != fmt.Sprint(len(t.Parts)*ImportRows) {
		err = fmt.Errorf("the parent's total is %s", *res.Rows[0][0])
	}
	return time.Since(end), err
}

// linkUnit is the state of a new link.
type linkUnit map[string][]byte

// Get implements link.Reader.
func (u linkUnit) Get(key []byte) []byte { return u[string(key)] }

// Scan implements link.Reader. Verification scans only for other links.
func (linkUnit) Scan(_, _ []byte, _ func(key, value []byte) bool) {}

// timeVerify returns the median time that link.Import takes for the first rows of a part.
func timeVerify(ctx context.Context, part *testnet.Network) (time.Duration, error) {
	c, err := client.New(part.URLs()...)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	root, err := networks.NewestHeader(ctx, c)
	if err != nil {
		return 0, err
	}
	target := &catalog.Relation{
		Kind: catalog.Stream, Options: catalog.Options{{Name: catalog.OptionLinkName, Value: "totals"}},
		Columns: []catalog.Column{
			{Name: catalog.NetworkColumn},
			{Name: "window_end", Type: value.Of(value.TimestampTZ)},
			{Name: "k", Type: value.Of(value.Int4)},
			{Name: "v", Type: value.Of(value.Numeric)},
		},
	}
	unit := linkUnit{
		string(link.ServerKey("part")): (&link.Server{Height: root.Height, Hash: root.Hash}).Encode(),
		string(link.Key(0, "part")):    link.NewLink(target, "part").Encode(),
	}
	begin := func() *link.Import {
		i, _ := link.Begin(func(proof.Unit) link.Reader { return unit }, target, "part",
			time.Now().UnixMicro())
		return i
	}
	request, _ := json.Marshal(begin().Request(ImportRows, 1<<20))
	message, err := c.Ask(ctx, http.MethodPost, api.PathLink, request)
	if err != nil {
		return 0, err
	}
	times := make([]time.Duration, 201)
	for k := range times {
		start, i := time.Now(), begin()
		if rej := i.Verify(message); rej != nil || i.Rows() != ImportRows {
			return 0, fmt.Errorf("the import has %d rows: %v %s", i.Rows(), rej, i.Link.Detail)
		}
		times[k] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}
