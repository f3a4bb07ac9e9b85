package rtu

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

var timing = Timing{Timeout: time.Second, Silence: time.Millisecond, Late: DefaultLate}

// simulatedLine is a line on which respond decides what comes back, and after how long. Responses
// keep their order.
type simulatedLine struct {
	respond func(request []byte) (data []byte, delay time.Duration)
	queue   []delivery
}

type delivery struct {
	at   time.Time
	data []byte
}

func (l *simulatedLine) Write(frame []byte) error {
	if data, delay := l.respond(frame[:len(frame)-2]); data != nil {
		l.queue = append(l.queue, delivery{time.Now().Add(delay), data})
	}
	return nil
}

func (l *simulatedLine) Read(ctx context.Context) ([]byte, error) {
	if end, _ := ctx.Deadline(); len(l.queue) == 0 || l.queue[0].at.After(end) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	next := &l.queue[0]
	time.Sleep(time.Until(next.at))
	data := next.data[:min(3, len(next.data))]
	if next.data = next.data[len(data):]; len(next.data) == 0 {
		l.queue = l.queue[1:]
	}
	return data, nil
}

// numbered returns a response to a read whose first register is n.
func numbered(request []byte, n uint16) []byte {
	response := make([]byte, 3+2*request[5])
	copy(response, request[:2])
	response[2] = 2 * request[5]
	binary.BigEndian.PutUint16(response[3:], n)
	return Frame(response)
}

// Each response carries the number of its request. Requests are lost or answered late at random, by
// units that also differ in how they treat what they do not implement.
func TestLateResponseIsNeverTakenForTheNext(t *testing.T) {
	for seed := range uint64(60) {
		synctest.Test(t, func(t *testing.T) {
			r, requests, disturbed := rand.New(rand.NewPCG(seed, 1)), uint16(0), true
			line := &simulatedLine{respond: func(request []byte) ([]byte, time.Duration) {
				requests++
				response, delay := numbered(request, requests), 10*time.Millisecond
				if request[1] != ReadHoldingRegisters && seed%3 != 0 || request[1] == ReadDiscreteInputs {
					response = Frame([]byte{request[0], request[1] | Exception, 1})
					if seed%3 == 2 {
						response = nil
					}
				}
				if disturbed && r.IntN(6) == 0 {
					response = nil
				}
				if disturbed && r.IntN(6) == 0 {
					delay = time.Duration(r.Int64N(int64(8 * timing.Timeout)))
				}
				return response, delay
			}}
			var m Master
			for i := range 300 {
				if i == 200 {
					disturbed = false
				}
				request := ReadRequest(byte(1+r.IntN(2)), ReadHoldingRegisters, 0, uint16(1+r.IntN(3)))
				got, err := m.Exchange(t.Context(), line, timing, request)
				if err == nil && !bytes.Equal(Frame(got), numbered(request, requests)) {
					t.Fatalf("seed %d: request %d got %x", seed, requests, got)
				}
				if err != nil && (i > 280 || !errors.Is(err, ErrNoResponse)) {
					t.Fatalf("seed %d: exchange %d: %v", seed, i, err)
				}
			}
		})
	}
}

func TestUnitThatIgnoresProbesIsAskedAgainAfterLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		request, requests := ReadRequest(1, ReadHoldingRegisters, 5, 1), 0
		line := &simulatedLine{respond: func(got []byte) ([]byte, time.Duration) {
			if requests++; requests == 1 || !bytes.Equal(got, request) {
				return nil, 0
			}
			return numbered(got, 7), 0
		}}
		var m Master
		end := time.Now().Add(timing.Timeout + timing.Late)
		for _, at := range []time.Time{time.Now(), end.Add(-2 * timing.Timeout), end.Add(time.Second)} {
			time.Sleep(time.Until(at))
			if _, err := m.Exchange(t.Context(), line, timing, request); (err == nil) != at.After(end) {
				t.Errorf("%v before the limit: %v", end.Sub(at), err)
			}
		}
	})
}

func TestResponseIsFoundAmongOtherBytes(t *testing.T) {
	answer, request := Frame([]byte{7, 3, 2, 0, 9}), ReadRequest(7, 3, 1, 1)
	for name, c := range map[string]struct{ got, want []byte }{
		"alone":                  {answer, answer[:5]},
		"after noise":            {append(bytes.Repeat([]byte{0xFF, 7, 3}, 300), answer...), answer[:5]},
		"after the request echo": {append(Frame(request), answer...), answer[:5]},
		"an exception":           {Frame([]byte{7, 0x83, 2}), []byte{7, 0x83, 2}},
		"half":                   {answer[:6], nil},
		"of another unit":        {Frame([]byte{8, 3, 2, 0, 9}), nil},
		"damaged":                {slices.Concat([]byte{7, 3, 2, 0, 8}, answer[5:]), nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			line := &simulatedLine{respond: func([]byte) ([]byte, time.Duration) { return c.got, 0 }}
			got, _ := new(Master).Exchange(t.Context(), line, timing, request)
			if !bytes.Equal(got, c.want) {
				t.Errorf("%s: %x, want %x", name, got, c.want)
			}
		})
	}
}

// TestChecksum checks the example in the specification of Modbus over serial lines.
func TestChecksum(t *testing.T) {
	if got := crc([]byte{0x02, 0x07}); got != 0x1241 {
		t.Errorf("%#x", got)
	}
}

// The echo of a read has a valid CRC, and the high byte of its address looks like a byte count.
func TestEchoIsNotTakenForTheResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for address := uint16(0x200); address < 0x500; address++ {
			request := ReadRequest(4, ReadHoldingRegisters, address, address>>9)
			want := numbered(request, address<<8) // for one address, this is a prefix of the request
			for _, echo := range [][]byte{nil, append(Frame(request), 0)} {
				line := &simulatedLine{respond: func([]byte) ([]byte, time.Duration) {
					if echo != nil {
						want = numbered(request, 7)
					}
					return slices.Concat(echo, want), 0
				}}
				got, err := new(Master).Exchange(t.Context(), line, timing, request)
				if !bytes.Equal(Frame(got), want) {
					t.Fatalf("address %#x, echo %x: got %x, %v", address, echo, got, err)
				}
			}
		}
	})
}
