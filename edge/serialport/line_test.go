package serialport_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"weir/edge/record"
	"weir/edge/serialport"
	"weir/edge/serialport/porttest"
)

// start runs a line on a simulated port. It must be called in a synctest bubble.
func start(t *testing.T, cfg serialport.Config) (*serialport.Line, porttest.Device) {
	t.Helper()
	if cfg.Mode == (serialport.Mode{}) {
		cfg.Mode = serialport.DefaultMode
	}
	cfg.Log = t.Logf
	port := porttest.New(cfg.Mode)
	opened := false
	if cfg.Open == nil {
		cfg.Open = func(context.Context, serialport.Mode) (serialport.Port, error) {
			if opened {
				return nil, errors.New("there is no port test")
			}
			opened = true
			return port, nil
		}
	}
	l := serialport.New(cfg)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = l.Run(ctx) }()
	t.Cleanup(func() { stop(); <-ended; port.Close() })
	synctest.Wait()
	return l, port.Device()
}

// readBytes reads packets until it has n bytes.
func readBytes(t *testing.T, c *serialport.Client, n int) []byte {
	t.Helper()
	var got []byte
	for len(got) < n {
		p, err := c.Next(t.Context())
		if err != nil {
			t.Fatalf("after %d of %d bytes: %v", len(got), n, err)
		}
		got = append(got, p.Data...)
	}
	return got
}

func numbered(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(i)
	}
	return b
}

// TestSpeeds sends all byte values in both directions, and checks the transmission time.
func TestSpeeds(t *testing.T) {
	for _, speed := range []int{300, 9600, 115_200, 230_400} {
		t.Run(fmt.Sprint(speed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := serialport.DefaultMode
				m.Speed = speed
				l, device := start(t, serialport.Config{Mode: m})
				a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
				want := numbered(2048)
				began := time.Now()
				go device.Write(want)
				if got := readBytes(t, a, len(want)); !bytes.Equal(got, want) {
					t.Error("a got other bytes")
				}
				took, least := time.Since(began), time.Duration(len(want))*m.Char()
				if took < least || took > least+25*time.Millisecond {
					t.Errorf("took %v, want %v and a short pause", took, least)
				}
				if got := readBytes(t, b, len(want)); !bytes.Equal(got, want) {
					t.Error("b got other bytes")
				}
				go a.Write(want)
				got := make([]byte, len(want))
				if _, err := io.ReadFull(device, got); err != nil || !bytes.Equal(got, want) {
					t.Errorf("the device got other bytes: %v", err)
				}
			})
		})
	}
}

// TestTurns checks that two concurrent requests, each written in two parts, are not interleaved.
func TestTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		const part = 640
		var writing sync.WaitGroup
		for _, who := range []string{"A", "B", "C"} {
			c := l.Join(who, serialport.Options{Source: true})
			writing.Go(func() {
				for range 3 {
					for range 2 {
						if _, err := c.Write(bytes.Repeat([]byte(who), part)); err != nil {
							t.Error(err)
						}
						time.Sleep(5 * time.Millisecond)
					}
					time.Sleep(time.Second)
				}
			})
		}
		for range 9 {
			got := make([]byte, 2*part)
			if _, err := io.ReadFull(device, got); err != nil {
				t.Fatal(err)
			}
			if n := bytes.Count(got, got[:1]); n != len(got) {
				t.Fatalf("a request is torn after %d bytes", n)
			}
			time.Sleep(100 * time.Millisecond)
			device.Write([]byte("done"))
		}
		writing.Wait()
	})
}

// TestTurnEnds checks when the next client may write.
func TestTurnEnds(t *testing.T) {
	for _, c := range []struct {
		name   string
		answer time.Duration // delay after the request; 0 for no response
		want   time.Duration
	}{
		{"answered", 50 * time.Millisecond, 50*time.Millisecond + 20*time.Millisecond},
		{"not answered", 0, time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, device := start(t, serialport.Config{})
				a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
				char := l.Mode().Char()
				a.Write([]byte("?"))
				began := time.Now()
				if c.answer > 0 {
					go func() { time.Sleep(c.answer); device.Write([]byte("!")) }()
				}
				b.Write([]byte("?"))
				if took := time.Since(began); took < c.want || took > c.want+3*char {
					t.Errorf("b waited %v, want %v", took, c.want)
				}
			})
		})
	}
}

// TestPauseBeforeRequest checks that the pause of 3.5 character times, which devices require before
// a request, is observed after Release.
func TestPauseBeforeRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		a, b := l.Join("a", serialport.Options{Quiet: serialport.Immediate}),
			l.Join("b", serialport.Options{})
		a.Write([]byte("?"))
		go device.Write([]byte("!"))
		readBytes(t, a, 1)
		a.Release()
		began, char := time.Now(), l.Mode().Char()
		b.Write([]byte("?"))
		if took := time.Since(began); took < 7*char/2 || took > 4*char {
			t.Errorf("b wrote after %v, want 3.5 characters of %v", took, char)
		}
	})
}

// TestLongRequest writes a request that exceeds the driver's buffer. The next client may write one
// second after its last byte is transmitted.
func TestLongRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
		began, request := time.Now(), make([]byte, 50_000)
		go io.Copy(io.Discard, device)
		a.Write(request)
		b.Write([]byte("?"))
		want := time.Duration(len(request))*l.Mode().Char() + time.Second
		if took := time.Since(began); took < want || took > want+100*time.Millisecond {
			t.Errorf("b wrote after %v, want %v", took, want)
		}
	})
}

// TestSetWhileWriting has one client write and configure the port concurrently while another holds
// the line.
func TestSetWhileWriting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
		a.Write([]byte("a"))
		var waiting sync.WaitGroup
		for range 3 {
			waiting.Go(func() {
				if _, err := b.Write([]byte("b")); err != nil {
					t.Error(err)
				}
			})
			waiting.Go(func() {
				if err := b.Set(serialport.DTR, false); err != nil {
					t.Error(err)
				}
			})
		}
		waiting.Wait()
		got := make([]byte, 4)
		if _, err := io.ReadFull(device, got); err != nil || string(got) != "abbb" {
			t.Errorf("the device got %q: %v", got, err)
		}
		if device.Signal(serialport.DTR) {
			t.Error("DTR is still on")
		}
	})
}

// TestBusyClient checks that a client that sends requests continuously does not starve another.
func TestBusyClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
		go func() {
			for one := make([]byte, 1); ; {
				if _, err := device.Read(one); err != nil {
					return
				}
				device.Write(one)
			}
		}()
		done := make(chan struct{})
		var asking sync.WaitGroup
		asking.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
				}
				a.Write([]byte("a"))
				readBytes(t, a, 1)
			}
		})
		time.Sleep(time.Second)
		began := time.Now()
		if _, err := b.Write([]byte("b")); err != nil || time.Since(began) > 2*time.Second {
			t.Errorf("b waited %v: %v", time.Since(began), err)
		}
		close(done)
		asking.Wait()
	})
}

func TestPolicies(t *testing.T) {
	for _, c := range []struct {
		policy        serialport.Policy
		first, second error
	}{
		{serialport.Turns, nil, nil},
		{serialport.All, nil, nil},
		{serialport.First, nil, serialport.ErrReadOnly},
		{serialport.ReadOnly, serialport.ErrReadOnly, serialport.ErrReadOnly},
	} {
		t.Run(string(c.policy), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, _ := start(t, serialport.Config{Write: c.policy})
				l.Join("source", serialport.Options{Source: true})
				a, b := l.Join("a", serialport.Options{}), l.Join("b", serialport.Options{})
				if _, err := b.Write([]byte("b")); !errors.Is(err, c.second) {
					t.Errorf("second client: %v, want %v", err, c.second)
				}
				if _, err := a.Write([]byte("a")); !errors.Is(err, c.first) {
					t.Errorf("first client: %v, want %v", err, c.first)
				}
				a.Close()
				if _, err := b.Write([]byte("b")); !errors.Is(err, c.first) {
					t.Errorf("second client when it is the first: %v, want %v", err, c.first)
				}
			})
		})
	}
}

// TestSlowClient checks that a client may leave exactly MaxBuffered bytes unread, and that other
// clients are unaffected.
func TestSlowClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := serialport.DefaultMode
		m.Speed = 230_400
		l, device := start(t, serialport.Config{Mode: m})
		slow, good := l.Join("slow", serialport.Options{}), l.Join("good", serialport.Options{})
		source := l.Join("source", serialport.Options{Source: true})
		began := time.Now()
		go device.Write(numbered(serialport.MaxBuffered))
		readBytes(t, good, serialport.MaxBuffered)
		select {
		case <-slow.Done():
			t.Error("cut off too early")
		default:
		}
		device.Write([]byte("!"))
		readBytes(t, good, 1)
		if _, err := slow.Next(t.Context()); !errors.Is(err, serialport.ErrClosed) {
			t.Errorf("the slow client got %v", err)
		}
		took, least := time.Since(began), serialport.MaxBuffered*m.Char()
		if took > least+100*time.Millisecond {
			t.Errorf("the good client needed %v, want %v", took, least)
		}
		if n := len(readBytes(t, source, serialport.MaxBuffered)); n != serialport.MaxBuffered {
			t.Errorf("the source got %d bytes", n)
		}
		device.Write([]byte("?"))
		if p, err := source.Next(t.Context()); err != nil || p.Gap == nil {
			t.Errorf("the source got %+v, want a gap: %v", p, err)
		}
		if s := l.Status(); s.CutOff != 1 || s.Lost != 1 {
			t.Errorf("status %+v", s)
		}
	})
}

// TestFlowControl checks that a write blocks while the device pauses the line, until the client is
// closed.
func TestFlowControl(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := serialport.Mode{
			Speed: 300, Bits: 7, Parity: serialport.Even, Stop: 1,
			Flow: serialport.RTSCTS,
		}
		l, device := start(t, serialport.Config{Mode: m})
		c, next := l.Join("c", serialport.Options{}), l.Join("next", serialport.Options{})
		device.SetInputs(serialport.Inputs{})
		ended := make(chan error)
		go func() { _, err := c.Write(make([]byte, 1<<20)); ended <- err }()
		time.Sleep(time.Hour)
		select {
		case err := <-ended:
			t.Fatalf("the device takes nothing, and the client does not wait: %v", err)
		default:
		}
		c.Close()
		if err := <-ended; err == nil {
			t.Error("no error")
		}
		device.SetInputs(serialport.Inputs{CTS: true})
		go next.Write([]byte("x"))
		for b := make([]byte, 4096); ; {
			if n, err := device.Read(b); err != nil || n > 0 && b[n-1] == 'x' {
				break
			}
		}
	})
}

// TestPackets checks that packets end at a silence, a size limit and a terminator.
func TestPackets(t *testing.T) {
	for _, c := range []struct {
		name string
		opt  serialport.Options
		want string
	}{
		{"pause", serialport.Options{}, "[one;tw] [o;three]"},
		{"length", serialport.Options{MaxSize: 4}, "[one;] [tw] [o;th] [ree]"},
		{
			"character",
			serialport.Options{End: ';', HasEnd: true, Quiet: time.Second},
			"[one;] [two;] [three]",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, device := start(t, serialport.Config{})
				client := l.Join("c", c.opt)
				go func() {
					device.Write([]byte("one;tw"))
					time.Sleep(100 * time.Millisecond)
					device.Write([]byte("o;three"))
				}()
				var got []string
				for n := 0; n < 13; {
					p, err := client.Next(t.Context())
					if err != nil {
						t.Fatal(err)
					}
					n += len(p.Data)
					got = append(got, fmt.Sprintf("[%s]", p.Data))
				}
				if text := fmt.Sprint(got); text != "["+c.want+"]" {
					t.Errorf("got %s, want %s", text, c.want)
				}
			})
		})
	}
}

// TestOwnResponses checks that each client receives its own responses and all unsolicited output.
func TestOwnResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		a, b := l.Join("a", serialport.Options{OwnResponses: true}),
			l.Join("b", serialport.Options{OwnResponses: true})
		for _, c := range []*serialport.Client{a, b} {
			c.Write([]byte("?"))
			device.Write([]byte("for " + c.Name() + " "))
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(time.Second)
		device.Write([]byte("for all"))
		for _, c := range []*serialport.Client{a, b} {
			want := "for " + c.Name() + " for all"
			if got := readBytes(t, c, len(want)); string(got) != want {
				t.Errorf("%s got %q", c.Name(), got)
			}
		}
	})
}

// TestSourceQuiet checks that a source does not mistake the delay between reads for silence while a
// device transmits for two seconds.
func TestSourceQuiet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		source := l.Join("source", serialport.Options{Source: true, Quiet: 20 * time.Millisecond})
		go device.Write(make([]byte, 2*960))
		for got := 0; got < 2*960; {
			p, err := source.Next(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if got += len(p.Data); p.Quiet != (got == 2*960) {
				t.Fatalf("quiet is %v after %d bytes", p.Quiet, got)
			}
		}
	})
}

// TestReplug disconnects and reconnects a port.
func TestReplug(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ports := make(chan *porttest.Port, 1)
		port := porttest.New(serialport.DefaultMode)
		ports <- port
		open := func(context.Context, serialport.Mode) (serialport.Port, error) {
			select {
			case p := <-ports:
				return p, nil
			default:
				return nil, errors.New("there is no port")
			}
		}
		l, _ := start(t, serialport.Config{OnOpen: []byte("hello"), Open: open})
		c := l.Join("c", serialport.Options{})
		source := l.Join("source", serialport.Options{Source: true})
		hello := make([]byte, 5)
		if io.ReadFull(port.Device(), hello); string(hello) != "hello" {
			t.Errorf("on opening the device gets %q", hello)
		}
		port.Device().Unplug()
		time.Sleep(time.Minute)
		if _, err := c.Write([]byte("x")); !errors.Is(err, serialport.ErrDisconnected) {
			t.Errorf("writing to an absent port: %v", err)
		}
		if s := l.Status(); s.Open || s.Cause != "there is no port" {
			t.Errorf("status %+v", s)
		}
		port = porttest.New(serialport.DefaultMode)
		defer port.Close()
		ports <- port
		p, err := source.Next(t.Context())
		if err != nil || p.Gap == nil || p.Gap.Until.Sub(p.Gap.Since) < time.Minute {
			t.Errorf("got %+v, want a gap of a minute: %v", p, err)
		}
		go port.Device().Write([]byte("again"))
		if got := readBytes(t, c, 5); string(got) != "again" {
			t.Errorf("got %q", got)
		}
	})
}

// TestFlapping checks that a port that fails on every read does not flood the log.
func TestFlapping(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged []string
		opened := 0
		l := serialport.New(serialport.Config{
			Mode: serialport.DefaultMode,
			Log:  func(format string, args ...any) { logged = append(logged, fmt.Sprintf(format, args...)) },
			Open: func(context.Context, serialport.Mode) (serialport.Port, error) {
				opened++
				port := porttest.New(serialport.DefaultMode)
				port.Device().Unplug()
				return port, nil
			},
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		if err := l.Run(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		if opened < 3000 || opened > 3700 || len(logged) != 6 {
			t.Errorf("opened %d times in an hour, and logged %q", opened, logged)
		}
	})
}

// TestErrors checks that receive errors are reported to sources.
func TestErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		source := l.Join("source", serialport.Options{Source: true})
		device.InjectErrors(serialport.Errors{Parity: 2, Overrun: 1})
		time.Sleep(2 * time.Second)
		device.Write([]byte("x"))
		p, err := source.Next(t.Context())
		const want = "3 characters came badly: 1 overruns, 2 parity errors, 0 framing errors"
		if err != nil || p.Gap == nil || p.Gap.Cause != want {
			t.Errorf("got %+v, want %s: %v", p, want, err)
		}
	})
}

// memoryStore is a RecordStore in memory.
type memoryStore struct {
	mu     sync.Mutex
	all    []record.Record
	synced int
	full   bool
}

func (k *memoryStore) Add(r record.Record) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.full {
		return errors.New("the spool is full")
	}
	r.Body = bytes.Clone(r.Body)
	k.all = append(k.all, r)
	return nil
}

func (k *memoryStore) Sync() error {
	time.Sleep(time.Millisecond)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.synced = len(k.all)
	return nil
}

func (k *memoryStore) text() (out string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, r := range k.all {
		arrow := "<"
		if r.ToDevice {
			arrow = ">"
		}
		out += fmt.Sprintf("%s%s%s ", r.Client, arrow, r.Body)
	}
	return out
}

// TestRecord checks that recorded traffic is split at pauses.
func TestRecord(t *testing.T) {
	for _, first := range []bool{false, true} {
		t.Run(fmt.Sprint(first), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := &memoryStore{}
				l, device := start(t, serialport.Config{Record: k, RecordFirst: first})
				c := l.Join("c", serialport.Options{})
				for _, say := range []string{"one", "two"} {
					c.Write([]byte(say + "?"))
					got := make([]byte, 4)
					io.ReadFull(device, got)
					device.Write([]byte(say + "!"))
					if first {
						readBytes(t, c, 4)
						if k.mu.Lock(); k.synced != len(k.all) {
							t.Error("bytes have passed that are not on disk")
						}
						k.mu.Unlock()
					}
					time.Sleep(time.Second)
				}
				if got := k.text(); got != "c>one? <one! c>two? <two! " {
					t.Errorf("recorded %s", got)
				}
			})
		})
	}
}

// TestRecordOfAbsentPort checks that a disconnection is a gap in the recording if the line has no
// source.
func TestRecordOfAbsentPort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k, port := &memoryStore{}, (*porttest.Port)(nil)
		open := func(context.Context, serialport.Mode) (serialport.Port, error) {
			port = porttest.New(serialport.DefaultMode)
			t.Cleanup(func() { port.Close() })
			return port, nil
		}
		l, _ := start(t, serialport.Config{Record: k, Open: open})
		port.Device().Unplug()
		time.Sleep(time.Minute)
		k.mu.Lock()
		defer k.mu.Unlock()
		if len(k.all) != 1 || k.all[0].Gap == nil || !l.Status().Open {
			t.Errorf("recorded %+v, want a gap", k.all)
		}
	})
}

// TestRecordFull checks that with RecordFirst nothing is forwarded while the store is full.
func TestRecordFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := &memoryStore{full: true}
		l, device := start(t, serialport.Config{Record: k, RecordFirst: true})
		c := l.Join("c", serialport.Options{})
		if _, err := c.Write([]byte("x")); err == nil {
			t.Error("the device got what is not recorded")
		}
		device.Write([]byte("y"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if p, err := c.Next(ctx); err == nil {
			t.Errorf("the client got %q, which is not recorded", p.Data)
		}
		k.mu.Lock()
		k.full = false
		k.mu.Unlock()
		if got := readBytes(t, c, 1); string(got) != "y" {
			t.Errorf("got %q", got)
		}
	})
}

// TestModeRestored checks that the speed is restored when the client that changed it leaves.
func TestModeRestored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, device := start(t, serialport.Config{})
		c := l.Join("c", serialport.Options{})
		fast := serialport.DefaultMode
		fast.Speed = 115_200
		if err := c.SetMode(fast); err != nil || device.Mode() != fast {
			t.Errorf("the port has %v: %v", device.Mode(), err)
		}
		if err := c.Set(serialport.Break, true); err != nil || !device.Signal(serialport.Break) {
			t.Errorf("no break: %v", err)
		}
		c.Close()
		synctest.Wait()
		if device.Mode() != serialport.DefaultMode || device.Signal(serialport.Break) {
			t.Errorf("the port still has %v, break %v", device.Mode(), device.Signal(serialport.Break))
		}
	})
}

func TestParseMode(t *testing.T) {
	for text, want := range map[string]string{
		"9600": "9600,8n1", "300,7E1": "300,7e1", "230400,8n2,rtscts": "230400,8n2,rtscts",
	} {
		if m, err := serialport.ParseMode(text); err != nil || m.String() != want {
			t.Errorf("%s is %s: %v", text, m, err)
		}
	}
	for _, text := range []string{
		"", "fast", "49", "4000001", "9600,8", "9600,9n1", "9600,8x1", "9600,8n3", "9600,8n1,dtr",
	} {
		if m, err := serialport.ParseMode(text); err == nil {
			t.Errorf("%q is taken as %s", text, m)
		}
	}
}
