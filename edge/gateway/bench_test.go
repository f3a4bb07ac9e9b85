package gateway_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"weir/edge/gateway"
	"weir/edge/source"
)

// scale returns a gateway with one source that reads from in.
func scale(b *testing.B, in io.Reader, wait string) *gateway.Gateway {
	w := newTestNetwork(b, "CREATE STREAM weights (id bigint, kg numeric(8,2), received timestamptz)")
	g, err := gateway.New(w.config(b, b.TempDir(), `
[network.plant]
nodes = ["NODE"]
[[source]]
name = "scale"
from = "stdin:"
match = '^(?P<id>\d+): (?P<kg>[0-9.]+) kg$'
time = "received"
to = ["plant.weights"]
wait = "`+wait+`"
`, map[string]source.Open{"stdin": source.FromReader(in)}))
	if err != nil {
		b.Fatal(err)
	}
	return g
}

// BenchmarkRows measures the throughput of lines through the spool into a network of one validator.
func BenchmarkRows(b *testing.B) {
	var text strings.Builder
	for i := range b.N {
		fmt.Fprintf(&text, "%d: %d.25 kg\n", i, i%1000)
	}
	g := scale(b, strings.NewReader(text.String()), "1s")
	b.ResetTimer()
	if err := g.Run(b.Context()); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rows/s")
}

// BenchmarkDelay measures the latency from receiving a line to committing its row.
func BenchmarkDelay(b *testing.B) {
	in, device := io.Pipe()
	g := scale(b, in, "0s")
	ended := make(chan error, 1)
	go func() { ended <- g.Run(b.Context()) }()
	weigh := func(n int) time.Duration {
		began := time.Now()
		fmt.Fprintf(device, "%d: 1.5 kg\n", n)
		for {
			s := g.Status()
			if len(s.Sources) > 0 && len(s.Sources[0].Flows) > 0 && s.Sources[0].Flows[0].Rows >= int64(n) {
				return time.Since(began)
			}
			time.Sleep(time.Millisecond)
		}
	}
	weigh(1) // establishes the connection
	took := make([]time.Duration, b.N)
	for i := range took {
		time.Sleep(time.Duration(i*7%50) * time.Millisecond) // vary the phase relative to blocks
		took[i] = weigh(i + 2)
	}
	_ = device.Close() // never fails
	if err := <-ended; err != nil {
		b.Fatal(err)
	}
	slices.Sort(took)
	for _, p := range []int{50, 99} {
		b.ReportMetric(float64(took[len(took)*p/100].Microseconds())/1000, fmt.Sprintf("ms-p%d", p))
	}
}
