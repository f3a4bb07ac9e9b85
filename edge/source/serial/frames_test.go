package serial

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/serialport"
	"weir/edge/serialport/porttest"
	"weir/edge/source"
)

// slowSpool takes a second for each record.
type slowSpool struct{ fakeSpool }

func (s *slowSpool) Add(r record.Record) error {
	time.Sleep(time.Second)
	return s.fakeSpool.Add(r)
}

// simulate runs a source on a simulated port until the test ends. It needs a synctest bubble.
func simulate(t *testing.T, p *port, speed string, to source.Receiver) porttest.Device {
	t.Helper()
	mode, err := serialport.ParseMode(speed + ",8n1")
	if err != nil {
		t.Fatal(err)
	}
	simulated := porttest.New(mode)
	p.reads, p.line.Mode, p.line.Log = true, mode, t.Logf
	p.line.Open = func(context.Context, serialport.Mode) (serialport.Port, error) {
		return simulated, nil
	}
	ended := make(chan error)
	go func() { ended <- p.receive(t.Context(), to) }()
	t.Cleanup(func() { <-ended })
	synctest.Wait()
	return simulated.Device()
}

func TestSlowSpoolDoesNotMergeFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := &slowSpool{}
		device := simulate(t, &port{rule: frame.Rule{Framing: frame.Idle}}, "9600", got)
		for _, text := range []string{"12", "34", "56", "78"} {
			time.Sleep(100 * time.Millisecond)
			device.Write([]byte(text))
		}
		await(t, got, `"12" "34" "56" "78"`)
		if apart := got.all[2].At.Sub(got.all[1].At); apart != 100*time.Millisecond {
			t.Errorf("the frames were received %v apart", apart)
		}
	})
}

func TestRecordFirstDoesNotSplitFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got, traffic := &fakeSpool{}, &slowSpool{}
		device := simulate(t, &port{
			rule: frame.Rule{Framing: frame.Idle},
			line: serialport.Config{Record: traffic, RecordFirst: true},
		}, "9600", got)
		time.Sleep(time.Second)
		device.Write([]byte("12"))
		time.Sleep(16 * time.Millisecond) // as a USB adapter does
		device.Write([]byte("34"))
		await(t, got, `"1234"`)
		if !strings.Contains(traffic.String(), "4") {
			t.Errorf("the frame was delivered when only %s was recorded", traffic)
		}
	})
}

func TestSlowLineOpenedInTheMiddle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := &fakeSpool{}
		simulate(t, &port{}, "300", got).Write([]byte("2.5 kg\n12.5 kg\n"))
		await(t, got, `gap "12.5 kg"`)
	})
}
