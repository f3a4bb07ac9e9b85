package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/source/serial"
	"weir/edge/spool"
	"weir/internal/cputime"
)

// childWarmUp is how long a child process runs before measuring begins.
const childWarmUp = 2 * time.Second

// SerialChild runs the gateway in a child process. args is "serve PORT ADDRESS" or "record SECONDS
// PORT...".
func SerialChild(ctx context.Context, args []string) error {
	switch {
	case len(args) == 3 && args[0] == "serve":
		o, err := openSerial(ctx, &settings.Source{
			From: fmt.Sprintf("serial:%s?%d,8n1", args[1], serialBaud), Serve: []string{"tcp:" + args[2]},
		}, nil)
		if err != nil {
			return err
		}
		return o.Receive(ctx, &byteCounter{})
	case len(args) > 2 && args[0] == "record":
		seconds, err := strconv.Atoi(args[1])
		if err != nil {
			return err
		}
		return recordAll(ctx, time.Duration(seconds)*time.Second, args[2:])
	}
	return errors.New("this command is for internal use by weir bench line")
}

func openSerial(
	ctx context.Context, s *settings.Source, to source.Receiver,
) (*source.Instance, error) {
	at, err := settings.Parse(s.From)
	if err != nil {
		return nil, err
	}
	log := func(format string, args ...any) {
		if text := fmt.Sprintf(format, args...); !strings.HasPrefix(text, "open with") {
			fmt.Fprintln(os.Stderr, text)
		}
	}
	return serial.Open(ctx, s, at, source.Env{Log: log, Record: to})
}

// byteCounter counts the recorded bytes on their way to a spool.
type byteCounter struct {
	source.Receiver
	bytes *atomic.Int64
}

func (c *byteCounter) Add(r record.Record) error {
	if c.Receiver == nil {
		return nil
	}
	c.bytes.Add(int64(len(r.Body)))
	return c.Receiver.Add(r)
}

func recordAll(ctx context.Context, duration time.Duration, ports []string) error {
	dir, err := os.MkdirTemp("", "weir-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	times, err := spool.OpenClock("")
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	var bytes atomic.Int64
	limit := &spool.Capacity{Max: 1 << 30, Segment: 256 << 10}
	for i, port := range ports {
		to, err := spool.Open(spool.Options{
			Dir: filepath.Join(dir, strconv.Itoa(i)), Clock: times, Capacity: limit,
			Log: func(string, ...any) {},
		})
		if err != nil {
			return err
		}
		defer to.Close()
		o, err := openSerial(ctx, &settings.Source{
			From: fmt.Sprintf("serial:%s?%d,8n1", port, recordSpeed), Record: "bench.log",
		}, &byteCounter{to, &bytes})
		if err != nil {
			return err
		}
		running.Go(func() { _ = o.Receive(ctx, &byteCounter{}) }) // runs until ctx is cancelled
	}
	time.Sleep(childWarmUp)
	began, used, before := time.Now(), cputime.Now(), bytes.Load()
	select {
	case <-time.After(duration):
	case <-ctx.Done():
		return ctx.Err()
	}
	took := time.Since(began).Seconds()
	return json.NewEncoder(os.Stdout).Encode(childUsage{
		Core:   (cputime.Now() - used).Seconds() / took,
		Memory: anonymousRSS(), Bytes: float64(bytes.Load()-before) / took,
	})
}

// anonymousRSS returns the resident memory of the process without its executable, which is large
// for weir-bench.
func anonymousRSS() float64 {
	text, _ := os.ReadFile("/proc/self/status")
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, "RssAnon:"); ok {
			n, _ := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(rest), " kB"), 64)
			return n * 1024
		}
	}
	return 0
}
