package bench

import (
	"context"
	"time"

	"weir/client"
)

// SteadyParts is the number of intervals that Steady reports.
const SteadyParts = 10

// Part holds the measurements of one interval of Steady. CPU time, disk and memory are per
// validator; disk and memory are in bytes at the end of the interval.
type Part struct {
	Seconds   float64 `json:"until_second"`
	PerSecond float64 `json:"rows_per_second"`
	Micros    float64 `json:"cpu_us_per_row"`
	P50       float64 `json:"p50_ms"` // latency of single-row writes during the load
	Disk      float64 `json:"disk_bytes"`
	Memory    float64 `json:"resident_bytes"`
}

// Steady keeps a network under load for one phase, and calls progress after each interval.
func Steady(ctx context.Context, cfg Config, views bool, progress func()) ([]Part, error) {
	c, stream, err := prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	loaded := stream
	if views {
		loaded += viewed
	}
	cfg.Phase /= SteadyParts
	w, start, parts := newWriters(cfg, loaded), time.Now(), make([]Part, SteadyParts)
	for i := range parts {
		got, err := w.send(ctx, singleRows(c, cfg, stream))
		if err != nil {
			return nil, err
		}
		validators := float64(max(len(cfg.Metrics), 1))
		parts[i] = Part{
			Seconds: time.Since(start).Seconds(), PerSecond: got.perSecond,
			Micros: 1e6 * got.used.validators / validators / float64(max(got.rows, 1)),
			P50:    ms(quantile(got.latencies, 0.5)), Memory: got.used.resident / validators,
		}
		if parts[i].Disk, err = disk(ctx, c); err != nil {
			return nil, err
		}
		progress()
	}
	return parts, viewsLive(ctx, c, stream)
}

// disk returns the size of a node's data in bytes.
func disk(ctx context.Context, c *client.Client) (bytes float64, err error) {
	status, err := c.Status(ctx)
	if err != nil {
		return 0, err
	}
	for _, part := range status.Disk {
		bytes += float64(part.Bytes)
	}
	return bytes, nil
}
