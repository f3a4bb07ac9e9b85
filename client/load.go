package client

import (
	"context"
	"fmt"
)

// The number of rows in a batch of a load. Rows of more than 50 bytes fill a batch sooner.
const (
	DefaultBatchRows = 8192
	MaxBatchRows     = 8192
)

// LoadConfig says how a source is loaded.
type LoadConfig struct {
	BatchRows int // at most; 0 means DefaultBatchRows; no more than MaxBatchRows
	// CloseLane ends the lane's producer behind the last row, so that windows need not wait
	// for it.
	CloseLane bool
	// Skipped, if set, is told once how many rows were in already.
	Skipped func(rows uint64)
}

func (cfg *LoadConfig) check() error {
	if cfg.BatchRows == 0 {
		cfg.BatchRows = DefaultBatchRows
	}
	if cfg.BatchRows < 1 || cfg.BatchRows > MaxBatchRows {
		return fmt.Errorf("the batch size is %d rows, but it must be 1 to %d", cfg.BatchRows,
			MaxBatchRows)
	}
	return nil
}

// Load writes all rows of a source to a writer's lane and returns how many it sent, once they
// are committed. The lane must hold nothing but the source's first rows: those are passed over,
// so that a load that was cut short goes on where it was. On an error in a line, the lines
// before its batch are committed.
func Load(ctx context.Context, w *Writer, src Source, cfg LoadConfig) (sent uint64, err error) {
	if err := cfg.check(); err != nil {
		return 0, err
	}
	in := w.LastSeq()
	skipped, err := src.Skip(in)
	if err != nil {
		return 0, err
	}
	if skipped < in {
		return 0, fmt.Errorf("writer %s has already sent %d rows, but the source has only %d",
			w.config.Writer, in, skipped)
	}
	if cfg.Skipped != nil && skipped > 0 {
		cfg.Skipped(skipped)
	}
	if sent, err = send(ctx, w, src, cfg); err != nil {
		return sent, err
	}
	if cfg.CloseLane {
		if err := w.WriteClose(); err != nil {
			return sent, err
		}
	}
	return sent, w.Flush()
}

// send hands the rows of a source to the writer, a batch at a time.
func send(ctx context.Context, w *Writer, src Source, cfg LoadConfig) (sent uint64, err error) {
	cols := w.Schema().NewColumns(cfg.BatchRows)
	for ctx.Err() == nil {
		for _, c := range cols {
			c.Reset()
		}
		n, err := src.Fill(cols, w.Fitting(cfg.BatchRows))
		if err != nil {
			if flushErr := w.Flush(); flushErr != nil {
				return sent, flushErr
			}
			return sent, err
		}
		if n == 0 {
			break
		}
		if err := w.Write(cols); err != nil {
			return sent, err
		}
		sent += uint64(n)
	}
	return sent, ctx.Err()
}
