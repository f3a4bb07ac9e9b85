package serialserver

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/simonvetter/modbus"

	"weir/edge/rtu"
	"weir/edge/serialport"
	"weir/edge/serialport/porttest"
)

// meter simulates a Modbus RTU device with unit ID 7, in which register n has the value 100+n. It
// supports functions 3 and 6 and registers 0 to 99, and precedes each response with noise.
func meter(device porttest.Device) {
	for request := make([]byte, 8); ; {
		if _, err := io.ReadFull(device, request); err != nil {
			return
		}
		if !bytes.Equal(request, rtu.Frame(request[:6])) || request[0] != 7 {
			continue
		}
		answer := []byte{7, 3, 2, 0, 100 + request[3]}
		switch {
		case request[1] == 6:
			answer = request[:6:6]
		case request[3] > 99:
			answer = []byte{7, 0x83, 2}
		}
		device.Write(rtu.Frame(answer))
	}
}

func modbusClient(t *testing.T, url string) *modbus.ModbusClient {
	t.Helper()
	c, err := modbus.NewClient(&modbus.ClientConfiguration{URL: url, Timeout: 10 * time.Second})
	if err == nil {
		err = c.Open()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.SetUnitId(7); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestModbus has four clients query a device concurrently.
func TestModbus(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.Mode{Speed: 115_200, Bits: 8, Parity: serialport.Even, Stop: 1})
	r := run(t, serialport.Config{Open: open, Mode: port.Device().Mode()},
		"modbus:0?units=7-9&timeout=300ms", "tcp:0?answers=own")
	go meter(port.Device())
	var asking sync.WaitGroup
	for program := range uint16(4) {
		url := "tcp://" + r.at["modbus"]
		if program == 3 { // this client shares the line and speaks Modbus RTU directly
			url = "rtuovertcp://" + r.at["tcp"]
		}
		c := modbusClient(t, url)
		asking.Go(func() {
			for i := range uint16(10) {
				n := 10*program + i
				if got, err := c.ReadRegister(n, modbus.HOLDING_REGISTER); err != nil || got != 100+n {
					t.Errorf("register %d is %d: %v", n, got, err)
				}
			}
		})
	}
	asking.Wait()
	c := modbusClient(t, "tcp://"+r.at["modbus"])
	if err := c.WriteRegister(5, 1234); err != nil {
		t.Error(err)
	}
	_, err := c.ReadRegister(100, modbus.HOLDING_REGISTER)
	if !errors.Is(err, modbus.ErrIllegalDataAddress) {
		t.Errorf("the refusal of the device arrives as %v", err)
	}
	for unit, want := range map[uint8]error{
		8: modbus.ErrGWTargetFailedToRespond, 1: modbus.ErrGWPathUnavailable,
	} {
		if err := c.SetUnitId(unit); err != nil {
			t.Fatal(err)
		}
		if _, err := c.ReadRegister(0, modbus.HOLDING_REGISTER); !errors.Is(err, want) {
			t.Errorf("unit %d: %v, want %v", unit, err, want)
		}
	}
}

// TestNoModbus checks that connections that speak another protocol are closed.
func TestNoModbus(t *testing.T) {
	t.Parallel()
	_, open := fake(serialport.DefaultMode)
	r := run(t, serialport.Config{Open: open}, "modbus:0")
	conn := r.dial("modbus")
	conn.Write([]byte("GET / HTTP/1.1\r\n\r\n"))
	if _, err := io.ReadAll(conn); err != nil && !errors.Is(err, net.ErrClosed) &&
		!r.logs.has("does not speak Modbus TCP") {
		t.Errorf("the connection goes on: %v", err)
	}
}

// The device holds back its first response until the next request arrives, which another client
// has caused.
func TestModbusLateResponseReachesNoOtherClient(t *testing.T) {
	t.Parallel()
	port, open := fake(serialport.Mode{Speed: 115_200, Bits: 8, Parity: serialport.Even, Stop: 1})
	r := run(t, serialport.Config{Open: open, Mode: port.Device().Mode()}, "modbus:0?timeout=300ms")
	go func() {
		var held []byte
		for request, n := make([]byte, 8), 0; ; n++ {
			if _, err := io.ReadFull(port.Device(), request); err != nil {
				return
			}
			answer := append([]byte{7, request[1], 2 * request[5]}, make([]byte, 2*request[5])...)
			answer[4] = 100 + request[3]
			if held = append(held, rtu.Frame(answer)...); n > 0 {
				port.Device().Write(held)
				held = nil
			}
		}
	}()
	url := "tcp://" + r.at["modbus"]
	_, err := modbusClient(t, url).ReadRegister(1, modbus.HOLDING_REGISTER)
	if !errors.Is(err, modbus.ErrGWTargetFailedToRespond) {
		t.Fatal(err)
	}
	got, c := uint16(0), modbusClient(t, url)
	for try := 0; try < 100 && err != nil; try++ { // a busy machine can cause more timeouts
		got, err = c.ReadRegister(2, modbus.HOLDING_REGISTER)
	}
	if got != 102 {
		t.Errorf("register 2 is %d: %v", got, err)
	}
}
