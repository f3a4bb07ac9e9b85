package serial

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
)

// fakeSpool is a receiver that keeps records in memory.
type fakeSpool struct {
	mu  sync.Mutex
	all []record.Record
}

func (k *fakeSpool) Add(r record.Record) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	r.Body = bytes.Clone(r.Body)
	k.all = append(k.all, r)
	return nil
}

func (k *fakeSpool) Sync() error { return nil }

func (k *fakeSpool) String() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	var out []string
	for _, r := range k.all {
		who, _, _ := strings.Cut(r.Client, " ")
		switch {
		case r.Gap != nil:
			out = append(out, "gap")
		case r.ToDevice:
			out = append(out, fmt.Sprintf("%s>%q", who, r.Body))
		default:
			out = append(out, fmt.Sprintf("%q", r.Body))
		}
	}
	return strings.Join(out, " ")
}

func open(t *testing.T, s settings.Source, record source.Receiver) (*source.Instance, error) {
	t.Helper()
	at, err := settings.Parse(s.From)
	if err != nil {
		t.Fatal(err)
	}
	s.To = []string{"plant.lines"}
	return Open(t.Context(), &s, at, source.Env{Log: t.Logf, Record: record})
}

func await(t *testing.T, what fmt.Stringer, want string) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); what.String() != want; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("there is %s, want %s", what, want)
		}
	}
}

// TestSerial reads lines from a device that another program queries, and records both directions.
func TestSerial(t *testing.T) {
	for _, first := range []bool{false, true} {
		t.Run(fmt.Sprint(first), func(t *testing.T) {
			device, slave, err := pty.Open()
			if err != nil {
				t.Skip("no virtual ports here: ", err)
			}
			defer device.Close()
			defer slave.Close()
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			at := listener.Addr().String()
			listener.Close()
			lines, traffic := &fakeSpool{}, &fakeSpool{}
			o, err := open(t, settings.Source{
				Name: "scale1", From: "serial:" + slave.Name() + "?115200,8n1", Frame: "line",
				Serve: []string{"tcp:" + at}, Record: "plant.log", RecordFirst: first,
			}, traffic)
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			ended := make(chan error)
			go func() { ended <- o.Receive(ctx, lines) }()
			var conn net.Conn
			for conn == nil {
				conn, _ = net.Dial("tcp", at)
			}
			defer conn.Close()
			for o.Counters()["open"] == 0 {
				time.Sleep(time.Millisecond)
			}
			time.Sleep(2 * silence) // otherwise the first line would count as incomplete
			conn.Write([]byte("W\r\n"))
			buf := make([]byte, 100)
			if n, err := device.Read(buf); err != nil || string(buf[:n]) != "W\r\n" {
				t.Errorf("the device gets %q: %v", buf[:n], err)
			}
			device.Write([]byte("12.5 kg\r\n7"))
			await(t, lines, `"12.5 kg"`)
			await(t, traffic, `tcp>"W\r\n" "12.5 kg\r\n7"`)
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
			if n := o.Counters(); n["bytes_received"] != 10 || n["bytes_sent"] != 3 || n["speed"] != 115200 {
				t.Errorf("notes %v", n)
			}
		})
	}
}

func TestOpenRefuses(t *testing.T) {
	for want, s := range map[string]settings.Source{
		"/dev/serial/by-id":         {From: "serial:ttyUSB0"},
		"serial speed and format":   {From: "serial:/dev/ttyS0?9600bd"},
		`no option "speed"`:         {From: "serial:/dev/ttyS0?speed=9600"},
		"turns, first, all or none": {From: "serial:/dev/ttyS0", Write: "some"},
		"record_first needs record": {From: "serial:/dev/ttyS0", RecordFirst: true},
		"a line is served by":       {From: "serial:/dev/ttyS0", Serve: []string{"ftp:21"}},
		"not an address":            {From: "rfc2217:host"},
	} {
		if _, err := open(t, s, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %s", s, err, want)
		}
	}
}

// TestOpenedInTheMiddle checks that opening the port after the 1 of "12.5 kg" does not yield a row
// of 2.5 kg.
func TestOpenedInTheMiddle(t *testing.T) {
	device, slave, err := pty.Open()
	if err != nil {
		t.Skip("no virtual ports here: ", err)
	}
	defer device.Close()
	defer slave.Close()
	device.Write([]byte("2.5 kg\n12.5 kg\n"))
	lines := &fakeSpool{}
	o, err := open(t, settings.Source{From: "serial:" + slave.Name()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- o.Receive(ctx, lines) }()
	await(t, lines, `gap "12.5 kg"`)
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
