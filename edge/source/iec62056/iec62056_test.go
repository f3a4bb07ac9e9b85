package iec62056

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/edge/serialport"
	"weir/edge/serialport/porttest"
	"weir/edge/settings"
)

const data = "0.0.0(12345678)\r\n1-0:1.8.0*255(001234.56*kWh)\r\n" +
	"1.6.1(03.21*kW)(26-01-31 10:15)\r\n0.9.1(101500)\r\n!\r\n"

// framed wraps data in STX, ETX and the block check character.
func framed(data string) []byte {
	text := append([]byte(data), etx)
	sum := byte(0)
	for _, b := range text {
		sum ^= b
	}
	return append(append([]byte{stx}, text...), sum)
}

// fake simulates a meter on a port. Its first noise readouts are corrupted.
func fake(t *testing.T, p *porttest.Port, ident string, noise int, echo bool) {
	d := p.Device()
	var heard []byte
	piece := make([]byte, 64)
	for {
		n, err := d.Read(piece)
		if err != nil {
			return
		}
		if heard = append(heard, piece[:n]...); echo {
			_, _ = d.Write(piece[:n])
		}
		speed := d.Mode().Speed
		answer := framed(data)
		if noise > 0 {
			answer[20] ^= 4
		}
		switch {
		case bytes.HasSuffix(heard, []byte("!\r\n")) && speed == 300:
			_, _ = d.Write([]byte(ident))
			if ident[4] < '0' || ident[4] > '6' {
				time.Sleep(50 * time.Millisecond)
				_, _ = d.Write(answer)
				noise--
			}
		case bytes.HasSuffix(heard, []byte("\x06050\r\n")):
			for d.Mode().Speed != 9600 { // a real meter also waits for the switch
				time.Sleep(time.Millisecond)
			}
			_, _ = d.Write(answer)
			noise--
		default:
			continue
		}
		heard = nil
	}
}

func TestMeters(t *testing.T) {
	for _, c := range []struct {
		name, ident string
		noise       int
		echo        bool
	}{
		{"mode C", "/ISK5MT174-0001\r\n", 0, false},
		{"mode C with an echo and a disturbed answer", "/ISK5\\2MT174\r\n", 1, true},
		{"mode A", "/ABC meter\r\n", 0, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := porttest.New(initialMode)
			go fake(t, p, c.ident, c.noise, c.echo)
			m := &meter{
				open: func(context.Context) (serialport.Port, error) { return p, nil }, mode: initialMode,
				log: t.Logf,
				registers: []settings.Register{
					{Name: "kwh", Code: "1.8.0"},
					{Name: "watts", Code: "1.6.1", Scale: 3},
					{Name: "none", Code: "2.8.0"},
				},
			}
			got, err := m.poll(t.Context())
			want := `[{"kwh":"001234.56","watts":"03.21e3","none":null}]`
			if err != nil || fmt.Sprintf("%s", got) != want {
				t.Errorf("got %s, want %s: %v", got, want, err)
			}
		})
	}
}

// Memory use is bounded even if a device never stops sending.
func TestLongestReadout(t *testing.T) {
	for n, ok := range map[int]bool{MaxReadout: true, MaxReadout + 1: false} {
		fast := serialport.Mode{Speed: serialport.MaxSpeed, Bits: 8, Parity: serialport.None, Stop: 1}
		p := porttest.New(fast)
		w := newWire(p, fast)
		go func() { _, _ = p.Device().Write(make([]byte, n)) }()
		got, err := w.Receive(func(data []byte) bool { return len(data) == n }, silence)
		if ok != (err == nil) || ok && len(got) != n {
			t.Errorf("%d bytes: %d came: %v", n, len(got), err)
		}
		if err := w.close(); err != nil {
			t.Error(err)
		}
	}
}

func TestReadout(t *testing.T) {
	values, err := parseReadout(framed(data))
	if err != nil || len(values) != 4 || values[1] != (Value{"1-0:1.8.0*255", "001234.56", "kWh"}) {
		t.Errorf("got %v: %v", values, err)
	}
	for in, want := range map[string]string{
		"1.8.0\r\n!": "not a value",
		"1.8.0(1":    "not a value",
	} {
		if _, err := parseReadout(framed(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", in, err, want)
		}
	}
	spoilt := framed(data)
	spoilt[9] ^= 1
	if _, err := parseReadout(spoilt); err == nil || !strings.Contains(err.Error(), "corrupted") {
		t.Errorf("a disturbed readout: %v", err)
	}
	v := Value{Code: "1-0:1.8.0*255"}
	if !v.matches("1.8.0") || !v.matches("1-0:1.8.0*255") || v.matches("1.8.1") || v.matches("8.0") {
		t.Error("codes are not told apart")
	}
}

func FuzzReadout(f *testing.F) {
	f.Add(framed(data))
	f.Add([]byte("/ISK5MT\r\n"))
	f.Fuzz(func(t *testing.T, in []byte) {
		_, _ = parseReadout(in)
		_, _ = parseReadout(framed(string(in)))
		if id := identification(in); id != "" && !bytes.Contains(in, []byte(id)) {
			t.Errorf("%q identifies itself as %q", in, id)
		}
	})
}
