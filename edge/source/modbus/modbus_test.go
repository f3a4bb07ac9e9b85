package modbus

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/simonvetter/modbus"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/internal/porttest"
)

// meter simulates a device. It lacks the holding registers from 110 upwards, except 113 and 114.
type meter struct {
	mu       sync.Mutex
	requests int
}

func (m *meter) HandleCoils(*modbus.CoilsRequest) ([]bool, error) {
	return nil, modbus.ErrIllegalFunction
}

func (m *meter) HandleDiscreteInputs(*modbus.DiscreteInputsRequest) ([]bool, error) {
	return nil, modbus.ErrIllegalFunction
}

func (m *meter) HandleHoldingRegisters(r *modbus.HoldingRegistersRequest) ([]uint16, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests++
	return holding(r.Addr, r.Quantity)
}

func holding(from, n uint16) (out []uint16, err error) {
	for at := from; at < from+n; at++ {
		if at >= 110 && at != 113 && at != 114 {
			return nil, modbus.ErrIllegalDataAddress
		}
		out = append(out, map[uint16]uint16{
			100: 0x0001, 101: 0xe240, 102: 0xe240, 103: 0x0001, 104: 0xffff, 105: 0x4148, 106: 0,
			107: 0x7fc0, 113: 0xfe00, 114: 0x4042,
		}[at])
	}
	return out, nil
}

func (m *meter) HandleInputRegisters(r *modbus.InputRegistersRequest) ([]uint16, error) {
	return make([]uint16, r.Quantity), nil
}

var registers = []settings.Register{
	{Name: "kwh", At: 40101, Type: "u32", Scale: -2},
	{Name: "swapped", At: 40103, Type: "u32", Order: "cdab"},
	{Name: "i", At: 104, Kind: "holding", Type: "i16", Scale: -3},
	{Name: "f", At: 40106, Type: "f32"},
	{Name: "none", At: 40108, Type: "f32"},
	{Name: "far", At: 400114, Type: "i32", Order: "dcba", Scale: 1},
	{Name: "in", At: 30001},
}

const want = `{"kwh":1234.56,"swapped":123456,"i":-0.001,"f":12.5,"none":null,` +
	`"far":11114908140,"in":0}`

// recordChan is a receiver that sends each record to a channel.
type recordChan chan record.Record

func (k recordChan) Add(r record.Record) error { k <- r; return nil }
func (k recordChan) Sync() error               { return nil }

func serve(t *testing.T, at string, m *meter) *modbus.ModbusServer {
	t.Helper()
	s, err := modbus.NewServer(&modbus.ServerConfiguration{URL: "tcp://" + at, MaxClients: 5}, m)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Start(); err != nil {
		t.Fatal(err)
	}
	return s
}

// A TCP device is polled, produces a gap while it is down, and is polled again.
func TestNetwork(t *testing.T) {
	address, m := porttest.Address(t), &meter{}
	server := serve(t, address, m)
	at, err := settings.Parse("modbus:" + address + "?every=100ms&unit=7")
	if err != nil {
		t.Fatal(err)
	}
	o, err := Open(t.Context(), &settings.Source{Registers: registers}, at,
		source.Env{Log: t.Logf})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	records, ended := make(recordChan), make(chan error, 1)
	go func() { ended <- o.Receive(ctx, records) }()
	for rows := 0; rows < 2; {
		if r := <-records; r.Gap != nil {
			continue // a busy machine skips polls
		} else if rows++; string(r.Body) != want {
			t.Fatalf("got %s\nwant %s", r.Body, want)
		}
	}
	m.mu.Lock()
	// One rejected request across the hole, then one on each side of it; later polls use only those
	// two.
	if m.requests > 7 {
		t.Errorf("%d requests for holding registers, want few", m.requests)
	}
	m.mu.Unlock()
	if err := server.Stop(); err != nil {
		t.Fatal(err)
	}
	for r := range records {
		if r.Gap != nil {
			if r.Gap.Missing < 1 || r.Gap.Cause == "" {
				t.Errorf("got the gap %+v", r.Gap)
			}
			break
		}
	}
	server = serve(t, address, m)
	for r := range records {
		if r.Gap == nil {
			break
		}
	}
	stop()
	go func() {
		for range records { // the source may be adding a record
		}
	}()
	defer close(records)
	if err := <-ended; err != nil {
		t.Error(err)
	}
	_ = server.Stop()
}

// TestIdleConnection checks that no poll is missed if the device closes idle connections.
func TestIdleConnection(t *testing.T) {
	address := porttest.Address(t)
	s, err := modbus.NewServer(&modbus.ServerConfiguration{
		URL: "tcp://" + address, MaxClients: 5, Timeout: 20 * time.Millisecond,
	}, &meter{})
	if err == nil {
		err = s.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Stop() }()
	d := start(t, address, registers[0])
	for range 3 {
		if _, err := d.poll(t.Context()); err != nil {
			t.Error(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// TestDisturbedLine has the very first request go unanswered, and then polls a unit that never
// responds.
func TestDisturbedLine(t *testing.T) {
	far, near, err := pty.Open()
	if err != nil {
		t.Skip(err)
	}
	defer near.Close()
	defer far.Close()
	asked := make(chan byte, 10)
	go func() {
		for q, n := make([]byte, 8), 0; ; n++ {
			if _, err := io.ReadFull(far, q); err != nil {
				return
			}
			if asked <- q[0]; n > 0 && q[0] == 1 {
				a := []byte{1, 3, 4, 0, 1, 0xe2, 0x40}
				if q[1] != 3 {
					a = []byte{1, q[1] | 0x80, 1}
				}
				_, _ = far.Write(binary.LittleEndian.AppendUint16(a, crc(a)))
			}
		}
	}()
	d := start(t, near.Name()+"?19200,8n1&unit=1,9&timeout=500ms", registers[0])
	for range 2 {
		answers, err := d.poll(t.Context())
		if len(answers) != 1 || err == nil || strings.Contains(err.Error(), "unit 1:") {
			t.Errorf("got %s: %v", answers, err)
		}
	}
	var got []byte
	for len(asked) > 0 {
		got = append(got, <-asked)
	}
	if want := "\x01\x01\x01\x09\x09\x01\x09"; string(got) != want { // with probes
		t.Errorf("units %d were asked, want %d", got, []byte(want))
	}
}

// TestSlowLine reads 50 registers at 2,400 baud, where the transmission takes longer than the
// response timeout.
func TestSlowLine(t *testing.T) {
	far, near, err := pty.Open()
	if err != nil {
		t.Skip(err)
	}
	defer near.Close()
	defer far.Close()
	go func() {
		if _, err := io.ReadFull(far, make([]byte, 8)); err == nil {
			time.Sleep(500 * time.Millisecond)
			a := append([]byte{1, 3, 100}, make([]byte, 100)...)
			_, _ = far.Write(binary.LittleEndian.AppendUint16(a, crc(a)))
		}
	}()
	d := start(t, near.Name()+"?2400,8n1", settings.Register{Name: "a", At: 40001},
		settings.Register{Name: "b", At: 40050})
	d.plan = plan(d.registers, 50)
	if _, err := d.tryUnit(t.Context(), 1); err != nil {
		t.Error(err)
	}
}

// A device on a serial line is polled with Modbus RTU.
func TestSerialLine(t *testing.T) {
	far, near, err := pty.Open()
	if err != nil {
		t.Skip(err)
	}
	defer near.Close()
	defer far.Close()
	go func() {
		q := make([]byte, 8)
		for {
			if _, err := io.ReadFull(far, q); err != nil {
				return
			}
			words, _ := holding(binary.BigEndian.Uint16(q[2:]), binary.BigEndian.Uint16(q[4:]))
			a := []byte{q[0], q[1], byte(2 * len(words))}
			for _, w := range words {
				a = binary.BigEndian.AppendUint16(a, w)
			}
			_, _ = far.Write(binary.LittleEndian.AppendUint16(a, crc(a)))
		}
	}()
	d := start(t, near.Name()+"?19200,8e1&unit=1-2&timeout=5s", registers[:3]...)
	answers, err := d.poll(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprintf("%s", answers)
	if got != `[{"unit":1,"kwh":1234.56,"swapped":123456,"i":-0.001} `+
		`{"unit":2,"kwh":1234.56,"swapped":123456,"i":-0.001}]` {
		t.Errorf("got %s", got)
	}
}

func crc(data []byte) uint16 {
	sum := uint16(0xffff)
	for _, b := range data {
		sum ^= uint16(b)
		for range 8 {
			if sum&1 == 1 {
				sum = sum>>1 ^ 0xa001
			} else {
				sum >>= 1
			}
		}
	}
	return sum
}

func TestPlan(t *testing.T) {
	all, err := parseRegisters([]settings.Register{
		{Name: "a", At: 40001, Type: "u64"},
		{Name: "b", At: 40126},
		{Name: "c", At: 40013, Type: "u16"},
		{Name: "d", At: 40022, Type: "u16"},
		{Name: "e", At: 40125, Type: "u16"},
		{Name: "f", At: 30001, Type: "u16"},
	})
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(plan(all, maxHole), plan(all, 0))
	if got != "[{false 0 22 [0 2 3]} {false 124 2 [4 1]} {true 0 1 [5]}] "+
		"[{false 0 4 [0]} {false 12 1 [2]} {false 21 1 [3]} {false 124 2 [4 1]} {true 0 1 [5]}]" {
		t.Errorf("got %s", got)
	}
	var many []settings.Register
	for i := range MaxWords + 1 {
		many = append(many, settings.Register{Name: "r", At: 40001 + i})
	}
	if all, err = parseRegisters(many); err != nil {
		t.Fatal(err)
	}
	if p := plan(all, maxHole); len(p) != 2 || p[0].words != MaxWords {
		t.Errorf("%d registers are read by %d requests", len(many), len(p))
	}
}

func TestInvalidSettings(t *testing.T) {
	ok := settings.Register{Name: "a", At: 40001}
	for _, c := range []struct {
		address string
		r       settings.Register
		want    string
	}{
		{"modbus:h?unit=256", ok, "numbers from 0 to 255"},
		{"modbus:h?every=1ms", ok, "at least 100ms"},
		{"modbus:h?baud=9600", ok, `no option "baud"`},
		{"modbus:h:x", ok, "not the address"},
		{"modbus:h?late=0s", ok, "late must be"},
		{"modbus:h?timeout=0s", ok, "a time such as 500ms"},
		{"modbus:/dev/x?9600,8n1,rtscts", ok, "without flow control"},
		{"modbus:h", settings.Register{Name: "a", At: 7}, "such as 40001"},
		{"modbus:h", settings.Register{At: 40001}, "needs the name"},
		{"modbus:h", settings.Register{Name: "a", At: 465536, Type: "u32"}, "end at 65535"},
		{"modbus:h", settings.Register{Name: "a", At: 40001, Type: "u8"}, "type must be"},
		{"modbus:h", settings.Register{Name: "a", At: 40001, Order: "acbd"}, "order must be"},
		{"modbus:h", settings.Register{Name: "a", At: 40001, Type: "f32", Scale: 1}, "whole numbers"},
		{"modbus:h", settings.Register{Name: "a", At: 1, Kind: "coil"}, "kind must be"},
	} {
		at, err := settings.Parse(c.address)
		if err != nil {
			t.Fatal(err)
		}
		_, _, err = newDevice(&settings.Source{Registers: []settings.Register{c.r}}, at)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s, %+v: got %v, want %s", c.address, c.r, err, c.want)
		}
	}
	if all, err := settings.Units("254-255"); err != nil || len(all) != 2 {
		t.Errorf("units %d: %v", all, err)
	}
	at, _ := settings.Parse("modbus:h")
	if _, _, err := newDevice(&settings.Source{}, at); err == nil {
		t.Error("a device without registers was taken")
	}
}

func TestTwoValuesForOneColumnAreRefused(t *testing.T) {
	at, _ := settings.Parse("modbus:h?unit=1,2")
	for _, name := range []string{"a", "unit"} {
		all := []settings.Register{{Name: "a", At: 40001}, {Name: name, At: 40002}}
		if _, _, err := newDevice(&settings.Source{Registers: all}, at); err == nil {
			t.Errorf("a second value for %s was accepted", name)
		}
	}
}
