package modbus

import (
	"context"
	"encoding/binary"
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
	"weir/edge/settings"
	"weir/edge/source"
)

// lateDevice has the value n+111 in register n. It holds back its fourth response until two more
// requests have arrived. A deaf device ignores those, and another one answers them afterwards.
type lateDevice struct {
	deaf, mbap bool

	mu       sync.Mutex
	requests int
	held     []byte
}

func (d *lateDevice) serve(line io.ReadWriter) {
	q := make([]byte, 8)
	if d.mbap {
		q = make([]byte, 12)
	}
	for {
		if _, err := io.ReadFull(line, q); err != nil {
			return
		}
		request := q
		if d.mbap {
			request = q[mbapHeader:]
		}
		response := []byte{request[0], request[1], 2 * request[5]}
		for i := range request[5] {
			response = append(response, 0, request[3]+i+111)
		}
		if d.mbap {
			response = append([]byte{q[0], q[1], 0, 0, 0, byte(len(response))}, response...)
		} else {
			response = binary.LittleEndian.AppendUint16(response, crc(response))
		}
		d.mu.Lock()
		if d.requests++; !d.deaf || d.requests != 5 && d.requests != 6 {
			d.held = append(d.held, response...)
		}
		if d.requests != 4 && d.requests != 5 {
			_, _ = line.Write(d.held) // a failure shows as a missed poll
			d.held = nil
		}
		d.mu.Unlock()
	}
}

func (d *lateDevice) onPort(t *testing.T) string {
	far, near, err := pty.Open()
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { near.Close(); far.Close() })
	go d.serve(far)
	return near.Name()
}

// onNetwork serves the device like a converter, which sends each response to its current client.
func (d *lateDevice) onNetwork(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			d.serve(conn)
			conn.Close()
		}
	}()
	return l.Addr().String()
}

var (
	volts = settings.Register{Name: "volts", At: 40001}
	kwh   = settings.Register{Name: "kwh", At: 40101}
)

// receive runs a source until the test ends.
func receive(t *testing.T, address string, all ...settings.Register) (recordChan, <-chan error) {
	at, err := settings.Parse("modbus:" + address + "&every=100ms&timeout=200ms")
	if err != nil {
		t.Fatal(err)
	}
	o, err := Open(t.Context(), &settings.Source{Registers: all}, at, source.Env{Log: t.Logf})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	records, ended := make(recordChan, 10_000), make(chan error, 1)
	go func() { ended <- o.Receive(ctx, records); close(ended) }()
	t.Cleanup(func() { stop(); <-ended })
	return records, ended
}

// expectRows reads six rows, which must all be want, and returns the number of gaps among them.
func expectRows(t *testing.T, records recordChan, want string) (gaps int) {
	t.Helper()
	for rows := 0; rows < 6; {
		select {
		case r := <-records:
			if r.Gap != nil {
				gaps++
			} else if rows++; string(r.Body) != want {
				t.Fatalf("got %s, want %s", r.Body, want)
			}
		case <-time.After(2 * time.Minute):
			t.Fatalf("only %d rows came", rows)
		}
	}
	return gaps
}

func TestLateAnswerDoesNotLandInTheWrongColumn(t *testing.T) {
	for _, name := range []string{"port", "deaf port", "rtu", "deaf rtu", "tcp", "deaf tcp"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kind, deaf := strings.CutPrefix(name, "deaf ")
			d, address := &lateDevice{deaf: deaf, mbap: kind == "tcp"}, ""
			switch kind {
			case "port":
				address = d.onPort(t) + "?115200,8n1"
			case "rtu":
				address = d.onNetwork(t) + "?rtu"
			default:
				address = d.onNetwork(t) + "?unit=1"
			}
			records, _ := receive(t, address, volts, kwh)
			if expectRows(t, records, `{"volts":111,"kwh":211}`) == 0 {
				t.Error("the missed poll is no gap")
			}
		})
	}
}

// The speed is not one of the traditional constants of termios.
func TestTwoSourcesOnOnePortDoNotSwapValues(t *testing.T) {
	t.Parallel()
	port, alias := new(lateDevice).onPort(t), filepath.Join(t.TempDir(), "alias")
	if err := os.Symlink(port, alias); err != nil {
		t.Fatal(err)
	}
	a, _ := receive(t, port+"?14400,8n1", volts)
	b, _ := receive(t, alias+"?14400,8n1", kwh)
	expectRows(t, a, `{"volts":111}`)
	expectRows(t, b, `{"kwh":211}`)
	_, refused := receive(t, port+"?9600,8n1", kwh)
	if err := <-refused; err == nil || !strings.Contains(err.Error(), "another source uses") {
		t.Errorf("a source with another speed: %v", err)
	}
	_, err := serialport.OpenTTY(port, serialport.DefaultMode, serialport.TTYOptions{})
	if err == nil || !strings.Contains(err.Error(), "another program uses") {
		t.Errorf("the port is not locked: %v", err)
	}
}

// start returns a device with its link, for tests that poll it themselves.
func start(t *testing.T, address string, all ...settings.Register) *device {
	t.Helper()
	at, err := settings.Parse("modbus:" + address)
	if err != nil {
		t.Fatal(err)
	}
	d, _, err := newDevice(&settings.Source{Registers: all}, at)
	if err == nil {
		d.link, err = acquireLink(d.endpoint)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.link.release)
	return d
}
