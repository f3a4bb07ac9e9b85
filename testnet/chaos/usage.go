package chaos

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"weir/node/config"
)

// Sample is the resource usage of one node at one time. Sizes are in bytes.
type Sample struct {
	At         time.Duration `json:"at_ns"`
	Node       int           `json:"node"`
	PID        int           `json:"pid"`
	Height     float64       `json:"height"`
	Resident   float64       `json:"resident"`
	Heap       float64       `json:"live_heap"` // after the last garbage collection
	Goroutines float64       `json:"goroutines"`
	Files      float64       `json:"open_files"` // including sockets
	Mempool    float64       `json:"mempool"`
	CPU        float64       `json:"cpu_seconds"`
}

const mib = 1 << 20

// shrinkCaches makes the caches and the history of all nodes small. Eviction and pruning then begin
// within minutes, and a cache that fills is not mistaken for a leak.
func (r *run) shrinkCaches(openTables int) error {
	for _, node := range r.net.Nodes {
		conf, err := config.Load(node.Home)
		if err != nil {
			return err
		}
		conf.Ledger.CacheMiB, conf.Columns.MemoryMiB = 8, 4
		conf.Ledger.HistoryBlocks, conf.Ledger.SnapshotBlocks = 1000, 1000
		conf.Storage.OpenTables = openTables
		if err := conf.Write(node.Home); err != nil {
			return err
		}
	}
	return nil
}

// sample reads the Prometheus metrics of all nodes.
func (r *run) sample() ([]Sample, error) {
	samples := make([]Sample, len(r.net.Nodes))
	for i, node := range r.net.Nodes {
		text, err := fetch(node.Ports.Metrics, "/metrics")
		if err != nil {
			return nil, fmt.Errorf("read the metrics of node %d, whose log is %s: %w", i, node.Log(), err)
		}
		s := &samples[i]
		s.At, s.Node, s.PID = r.now(), i, node.PID
		fields := map[string]*float64{
			"weir_height": &s.Height, "process_resident_memory_bytes": &s.Resident,
			"go_gc_heap_live_bytes": &s.Heap, "go_goroutines": &s.Goroutines,
			"process_open_fds": &s.Files, "weir_pool_bytes": &s.Mempool,
			"process_cpu_seconds_total": &s.CPU,
		}
		for line := range strings.Lines(string(text)) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
			if field := fields[name]; field != nil {
				if *field, err = strconv.ParseFloat(value, 64); err == nil {
					delete(fields, name)
				}
			}
		}
		for name := range fields {
			return nil, fmt.Errorf("node %d does not report the metric %s on this system", i, name)
		}
	}
	return samples, nil
}

// fetch reads a page from a loopback port.
func fetch(port int, path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), RecoveryLimit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet,
		fmt.Sprintf("http://127.0.0.1:%d%s", port, path), nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", req.URL, res.Status)
	}
	return io.ReadAll(res.Body)
}

// idleSlack is how many more goroutines an idle node may have than before a load. Some pools of
// workers start with the first work.
const idleSlack = 16

// checkIdle waits until each node is back at the goroutines that it had before a load. Waiting
// makes the verdict independent of the speed of the machine.
func (r *run) checkIdle(before []Sample) Check {
	for end := time.Now().Add(RecoveryLimit); ; time.Sleep(200 * time.Millisecond) {
		c := Check{Name: "goroutines end when the clients have left"}
		after, err := r.sample()
		if err != nil {
			c.expect(false, "%v", err)
			return c
		}
		for i, s := range after {
			c.expect(s.Goroutines <= before[i].Goroutines+idleSlack,
				"node %d had %.0f, and now has %.0f", i, before[i].Goroutines, s.Goroutines)
		}
		if c.Passed() || time.Now().After(end) {
			return c
		}
	}
}
