package wan

import (
	"bytes"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"testing"
	"time"
)

func TestArrivalTimes(t *testing.T) {
	const ms = time.Millisecond
	w, start := wire{Link: Link{RoundTrip: 80 * ms, Mbits: 8, Loss: 1}}, time.Unix(1, 0)
	for _, c := range []struct {
		name  string
		at    time.Duration
		bytes int
		luck  float64
		want  time.Duration
	}{
		{"an idle link", 0, 10_000, 0, 50 * ms},
		{"queued behind it", 0, 1000, 0.98, 51 * ms},
		{"idle time is not saved up", 100 * ms, 1000, 0, 141 * ms},
		{"a lost packet", 200 * ms, 1000, 0.995, 321 * ms},
		{"one of several is lost", 400 * ms, 10_000, 0.98, 530 * ms},
	} {
		if got := w.send(start.Add(c.at), c.bytes, c.luck).Sub(start); got != c.want {
			t.Errorf("%s: arrives at %v, want %v", c.name, got, c.want)
		}
	}
}

func TestBytesArriveLateAndUnchanged(t *testing.T) {
	listen := func() net.Listener {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ln.Close() })
		return ln
	}
	server, proxy, sent := listen(), listen(), make([]byte, 1_000_000)
	rand.NewChaCha8([32]byte{}).Read(sent)
	go Link{RoundTrip: 40 * time.Millisecond, Mbits: 100, Loss: 1}.Serve(proxy, server.Addr().String())
	go func() {
		if c, err := server.Accept(); err == nil {
			c.Write(sent)
			c.Close()
		}
	}()
	began := time.Now()
	c, err := net.Dial("tcp", proxy.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	got, err := io.ReadAll(c)
	if took := time.Since(began); err != nil || !bytes.Equal(got, sent) || took < time.Second/10 {
		t.Errorf("%d of %d bytes after %v: %v", len(got), len(sent), took, err)
	}
}

func TestLimits(t *testing.T) {
	for _, l := range []Link{{}, {MaxRoundTrip, MinMbits, MaxLoss}} {
		if err := l.Check(); err != nil {
			t.Error(err)
		}
	}
	for _, l := range []Link{
		{RoundTrip: -1},
		{RoundTrip: MaxRoundTrip + 1},
		{Mbits: 0.99},
		{Mbits: math.NaN()},
		{Mbits: math.Inf(1)},
		{Loss: MaxLoss + 1},
		{Loss: math.NaN()},
	} {
		if l.Check() == nil {
			t.Errorf("%+v is accepted", l)
		}
	}
}
