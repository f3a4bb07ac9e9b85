package serialserver

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"

	"weir/edge/serialport"
	"weir/edge/serialport/porttest"
)

// rig is a served line and the addresses of its endpoints.
type rig struct {
	t    *testing.T
	line *serialport.Line
	at   map[string]string // listening address by endpoint kind
	logs *logs
}

type logs struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logs) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), text)
}

// run serves a line at the given addresses, and waits until they are listening.
func run(t *testing.T, cfg serialport.Config, addresses ...string) *rig {
	t.Helper()
	modes, err := Parse(addresses)
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, at: map[string]string{}, logs: &logs{}}
	cfg.Log = func(format string, args ...any) {
		r.logs.mu.Lock()
		defer r.logs.mu.Unlock()
		fmt.Fprintf(&r.logs.text, format+"\n", args...)
	}
	if cfg.Mode == (serialport.Mode{}) {
		cfg.Mode = serialport.DefaultMode
	}
	r.line = serialport.New(cfg)
	ctx, cancel := context.WithCancel(context.Background())
	var running, opening sync.WaitGroup
	for _, a := range addresses {
		if kind, _, _ := strings.Cut(a, ":"); strings.Contains("tcp rfc2217 udp modbus", kind) {
			opening.Add(1)
		}
	}
	var mu sync.Mutex
	running.Go(func() { _ = r.line.Run(ctx) })
	running.Go(func() {
		listening := func(kind string, at net.Addr) {
			mu.Lock()
			defer mu.Unlock()
			r.at[kind] = at.String()
			opening.Done()
		}
		modes.Run(ctx, Config{
			Line: r.line, Name: "test", Dir: t.TempDir(), Log: cfg.Log, listening: listening,
		})
	})
	t.Cleanup(func() {
		cancel()
		running.Wait()
		if t.Failed() {
			t.Log(r.logs.text.String())
		}
	})
	opening.Wait()
	r.await("the port is open", func() bool { return r.line.Status().Open })
	return r
}

func (r *rig) await(what string, met func() bool) {
	r.t.Helper()
	for end := time.Now().Add(2 * time.Minute); !met(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			r.t.Fatalf("waited in vain until %s", what)
		}
	}
}

func (r *rig) clients(n int) {
	r.t.Helper()
	r.await("the clients are there", func() bool { return r.line.Status().Clients == n })
}

func (r *rig) dial(kind string) net.Conn {
	r.t.Helper()
	conn, err := net.Dial("tcp", r.at[kind])
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(2 * time.Minute))
	return conn
}

// virtualPort creates a pseudo-terminal, which no baud rate limits. device is its master side.
func virtualPort(t *testing.T) (device *os.File, name string) {
	t.Helper()
	device, slave, err := pty.Open()
	if err != nil {
		t.Skip("no virtual ports here: ", err)
	}
	t.Cleanup(func() { device.Close(); slave.Close() })
	_ = device.SetDeadline(time.Now().Add(time.Minute)) // fail instead of hanging if data is lost
	return device, slave.Name()
}

// opener is the type of serialport.Config.Open.
type opener = func(context.Context, serialport.Mode) (serialport.Port, error)

// cable creates a virtual port and the function with which a line opens it.
func cable(t *testing.T) (device *os.File, open opener) {
	t.Helper()
	device, name := virtualPort(t)
	return device, func(_ context.Context, m serialport.Mode) (serialport.Port, error) {
		return serialport.OpenTTY(name, m, serialport.TTYOptions{})
	}
}

func pattern(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(i + i>>8)
	}
	return b
}

func same(t *testing.T, who string, from io.Reader, want []byte) {
	t.Helper()
	got := make([]byte, len(want))
	if n, err := io.ReadFull(from, got); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s got %d of %d bytes, or others: %v", who, n, len(want), err)
	}
}

// TestTCPThreeClients connects three clients, one of which never reads. All byte values must pass
// in both directions, and the other two clients must receive all 4 MB.
func TestTCPThreeClients(t *testing.T) {
	t.Parallel()
	device, open := cable(t)
	r := run(t, serialport.Config{Open: open}, "tcp:0")
	a, b, _ := r.dial("tcp"), r.dial("tcp"), r.dial("tcp")
	r.clients(3)
	all := pattern(512)
	if _, err := a.Write(all); err != nil {
		t.Fatal(err)
	}
	same(t, "the device", device, all)
	large := pattern(4 << 20)
	var reading sync.WaitGroup
	reading.Go(func() { same(t, "a", a, large) })
	reading.Go(func() { same(t, "b", b, large) })
	if _, err := device.Write(large); err != nil {
		t.Fatal(err)
	}
	reading.Wait()
}

// TestRequestsNotInterleaved has two clients write 1,280 bytes concurrently, ten times.
func TestRequestsNotInterleaved(t *testing.T) {
	t.Parallel()
	device, open := cable(t)
	m := serialport.DefaultMode
	m.Speed = 230_400
	r := run(t, serialport.Config{Open: open, Mode: m}, "tcp:0")
	const size, times = 1280, 10
	var writing sync.WaitGroup
	for _, who := range []string{"A", "B"} {
		conn := r.dial("tcp")
		writing.Go(func() {
			answer := make([]byte, 1)
			for range times {
				if _, err := conn.Write(bytes.Repeat([]byte(who), size)); err != nil {
					t.Error(err)
				}
				for answer[0] = 0; answer[0] != who[0]; { // skip the responses to the other client
					if _, err := conn.Read(answer); err != nil {
						t.Error(err)
						return
					}
				}
			}
		})
	}
	for range 2 * times {
		got := make([]byte, size)
		if _, err := io.ReadFull(device, got); err != nil {
			t.Fatal(err)
		}
		if bytes.Count(got, got[:1]) != size {
			t.Fatal("a request is torn")
		}
		device.Write(got[:1])
	}
	writing.Wait()
}

// TestPair sends 10 MB from a device through two gateways to another device, and back.
func TestPair(t *testing.T) {
	t.Parallel()
	deviceA, openA := cable(t)
	deviceB, openB := cable(t)
	// Virtual ports ignore the baud rate. A low nominal speed gives clients a longer grace period,
	// which a busy machine needs.
	slow := serialport.Mode{Speed: 300, Bits: 8, Parity: serialport.None, Stop: 1}
	a := run(t, serialport.Config{Open: openA, Mode: slow}, "rfc2217:0")
	b := run(t, serialport.Config{Open: openB, Mode: slow}, "pair:"+a.at["rfc2217"])
	b.clients(1)
	sent := pattern(10 << 20)
	for _, way := range []struct{ from, to *os.File }{{deviceA, deviceB}, {deviceB, deviceA}} {
		go way.from.Write(sent)
		sum := sha256.New()
		if _, err := io.CopyN(sum, way.to, int64(len(sent))); err != nil {
			t.Fatal(err)
		}
		if want := sha256.Sum256(sent); !bytes.Equal(sum.Sum(nil), want[:]) {
			t.Error("other bytes have arrived")
		}
	}
}

// fake returns a simulated port, which has control lines, and its opener.
func fake(m serialport.Mode) (*porttest.Port, opener) {
	port := porttest.New(m)
	return port, func(context.Context, serialport.Mode) (serialport.Port, error) { return port, nil }
}

// TestPairControls checks that DTR, RTS, breaks and speed changes reach the other end.
func TestPairControls(t *testing.T) {
	t.Parallel()
	portA, openA := fake(serialport.DefaultMode)
	portB, openB := fake(serialport.DefaultMode)
	a := run(t, serialport.Config{Open: openA}, "rfc2217:0")
	b := run(t, serialport.Config{Open: openB}, "pair:"+a.at["rfc2217"])
	b.clients(1)
	for _, way := range []struct{ from, to porttest.Device }{
		{portA.Device(), portB.Device()}, {portB.Device(), portA.Device()},
	} {
		for _, on := range []bool{false, true} {
			way.from.SetInputs(serialport.Inputs{DSR: on, CTS: !on})
			b.await("the control lines are as at the other end", func() bool {
				return way.to.Signal(serialport.DTR) == on && way.to.Signal(serialport.RTS) == !on
			})
		}
		way.from.Break()
		b.await("there is a break at the other end",
			func() bool { return way.to.Signal(serialport.Break) })
		b.await("the break is over", func() bool { return !way.to.Signal(serialport.Break) })
	}
	fast := serialport.Mode{Speed: 115_200, Bits: 7, Parity: serialport.Even, Stop: 2}
	c := b.line.Join("program", serialport.Options{})
	if err := c.SetMode(fast); err != nil {
		t.Fatal(err)
	}
	b.await("the other end has the new speed", func() bool { return portA.Device().Mode() == fast })
	c.Close()
	b.await("it has the old one again", func() bool {
		return portA.Device().Mode() == serialport.DefaultMode
	})
}

// TestClientLimit checks that a client beyond the limit is refused, or with kick replaces the
// oldest.
func TestClientLimit(t *testing.T) {
	t.Parallel()
	_, open := fake(serialport.DefaultMode)
	r := run(t, serialport.Config{Open: open}, "tcp:0?clients=2")
	first := r.dial("tcp")
	r.dial("tcp")
	r.clients(2)
	if _, err := r.dial("tcp").Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a third client is not refused: %v", err)
	}
	first.Close()
	r.clients(1)
	r.dial("tcp")
	r.clients(2)

	r = run(t, serialport.Config{Open: open}, "tcp:0?clients=1&kick=true")
	first = r.dial("tcp")
	r.clients(1)
	r.dial("tcp")
	if _, err := first.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the first client keeps its place: %v", err)
	}
	r.clients(1)
}

// TestHalfClosed checks that a client that half-closes after its request still gets the response.
func TestHalfClosed(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.DefaultMode)
	r := run(t, serialport.Config{Open: open}, "tcp:0")
	conn := r.dial("tcp")
	conn.Write([]byte("?"))
	conn.(*net.TCPConn).CloseWrite()
	same(t, "the device", port.Device(), []byte("?"))
	port.Device().Write([]byte("answer"))
	if got, err := io.ReadAll(conn); err != nil || string(got) != "answer" {
		t.Errorf("got %q: %v", got, err)
	}
}

func TestIdleAndAllow(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.DefaultMode)
	r := run(t, serialport.Config{Open: open}, "tcp:0?idle=1s&on_open=hi&on_close=bye")
	conn := r.dial("tcp")
	same(t, "the device", port.Device(), []byte("hi"))
	for range 5 { // device output also counts as traffic
		time.Sleep(250 * time.Millisecond)
		port.Device().Write([]byte("x"))
	}
	same(t, "the client", conn, []byte("xxxxx"))
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a silent client stays: %v", err)
	}
	same(t, "the device", port.Device(), []byte("bye"))

	r = run(t, serialport.Config{Open: open}, "tcp:0?allow=10.0.0.0/8,192.168.1.4")
	if _, err := r.dial("tcp").Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a stranger is let in: %v", err)
	}
}

func TestParse(t *testing.T) {
	for _, good := range []string{
		"tcp:4001", "tcp:0.0.0.0:4001?clients=64&idle=10m&kick=true&gap=0", "udp:4003?to=10.0.0.1:5,h:6",
		"connect:a:1,b:2,c:3,d:4,e:5,f:6,g:7,h:8?when=data", "pty:/run/weir/x?mode=666",
		"modbus:502?units=1,5-9", "pair:host:4002", "rfc2217:[::1]:4002", "tcp:4001?end=%0D",
	} {
		if _, err := Parse([]string{good}); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for bad, want := range map[string]string{
		"4001":                "names no kind",
		"http:4001":           "a line is served by tcp",
		"tcp:":                "has no port",
		"tcp:4001?client=1":   `no option "client": it has allow, answers, clients`,
		"tcp:4001?clients=65": "from 1 to 64",
		"tcp:4001?clients=0":  "from 1 to 64",
		"tcp:4001?idle=5":     "a duration such as",
		"tcp:4001?kick=yes":   "true or false",
		"tcp:4001?allow=me":   "an address or a network",
		"tcp:4001?size=32769": "from 1 to 32768",
		"connect:a:1,b:2,c:3,d:4,e:5,f:6,g:7,h:8,i:9": "9 hosts: name 1 to 8",
		"connect::4001":                "not an address",
		"pty:scale":                    "absolute path",
		"pty:/run/x?mode=abc":          "file permissions",
		"modbus:502?units=9-5":         "numbers from 0 to 255",
		"tcp:4001?clients=1&clients=2": "twice",
	} {
		if _, err := Parse([]string{bad}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", bad, err, want)
		}
	}
}

// TestPluggedInElsewhere removes a port and points its name at another one, as udev does.
func TestPluggedInElsewhere(t *testing.T) {
	t.Parallel()
	link := filepath.Join(t.TempDir(), "usb-scale-if00")
	plug := func() (device, port *os.File) {
		device, port, err := pty.Open()
		if err != nil {
			t.Skip("no virtual ports here: ", err)
		}
		if err := os.Symlink(port.Name(), link); err != nil {
			t.Fatal(err)
		}
		return device, port
	}
	device, port := plug()
	r := run(t,
		serialport.Config{Open: func(_ context.Context, m serialport.Mode) (serialport.Port, error) {
			return serialport.OpenTTY(link, m, serialport.TTYOptions{})
		}}, "tcp:0")
	conn := r.dial("tcp")
	r.clients(1)
	device.Write([]byte("before"))
	same(t, "the client", conn, []byte("before"))
	os.Remove(link)
	device.Close()
	port.Close()
	r.await("the port is gone", func() bool { return !r.line.Status().Open })
	device, port = plug()
	defer device.Close()
	defer port.Close()
	r.await("the port is back", func() bool { return r.line.Status().Open })
	device.Write([]byte("after"))
	same(t, "the client", conn, []byte("after"))
}
