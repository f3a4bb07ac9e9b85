package bench

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"weir/testnet"
)

const (
	// idleSettle is when Idle begins to measure a network that is awake, after its last request.
	idleSettle = 5 * time.Second
	// idleAsleep is when it ends that, and the network has gone to sleep.
	idleAsleep = 90 * time.Second
)

// Idle measures what a validator writes and stores without clients, before and after the network
// goes to sleep, and then the first request. It needs Linux.
func Idle(ctx context.Context, cfg Config) (figures []Figure, err error) {
	c, err := declare(ctx, cfg, []string{
		"CREATE TABLE t (k int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 1)",
		"CREATE MATERIALIZED VIEW total AS SELECT sum(v) FROM t",
	})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	var used [3]diskUsage
	for i, wait := range []time.Duration{idleSettle, idleAsleep - idleSettle, cfg.Phase} {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if used[i], err = readDiskUsage(cfg.processes); err != nil {
			return nil, err
		}
	}
	for i, name := range []string{"awake", "asleep"} {
		from, to := used[i], used[i+1]
		perDay := 24 / to.at.Sub(from.at).Hours() / float64(len(cfg.processes)) / 1e6
		figures = append(figures,
			Figure{name + ": a validator writes", (to.written - from.written) * perDay, "MB/day"},
			Figure{name + ": its data grows by", (to.stored - from.stored) * perDay, "MB/day"})
	}
	start := time.Now()
	res, err := c.Query(ctx, "SELECT extract(epoch FROM now())")
	if err != nil {
		return nil, err
	}
	took := time.Since(start)
	now, err := strconv.ParseFloat(*res.Rows[0][0], 64)
	return append(figures, Figure{"first query", took.Seconds() * 1000, "ms"},
		Figure{"age of its now()", float64(time.Now().UnixMilli()) - now*1000, "ms"}), err
}

// diskUsage holds the bytes that validators have written to disk, and the size of their data.
type diskUsage struct {
	at              time.Time
	written, stored float64
}

func readDiskUsage(nodes []*testnet.Node) (diskUsage, error) {
	u := diskUsage{at: time.Now()}
	for _, n := range nodes {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", n.PID))
		if err != nil {
			return u, err
		}
		var written float64
		_, rest, _ := strings.Cut(string(text), "\nwrite_bytes:")
		if _, err := fmt.Sscan(rest, &written); err != nil {
			return u, fmt.Errorf("reading the bytes that node %d has written: %w", n.Index, err)
		}
		u.written += written
		// The node may delete a file meanwhile.
		_ = filepath.Walk(filepath.Join(n.Home, "data"), func(_ string, f fs.FileInfo, err error) error {
			if err == nil {
				u.stored += float64(f.Size())
			}
			return nil
		})
	}
	return u, nil
}
