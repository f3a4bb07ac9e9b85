package rtu

import (
	"bytes"
	"slices"
	"testing"
)

// FuzzResponses checks that whatever is taken from a noisy line is an intact response of the unit
// and the function that were asked.
func FuzzResponses(f *testing.F) {
	request := ReadRequest(7, ReadHoldingRegisters, 0, 1)
	f.Add(request[1], append([]byte{0, 7}, Frame([]byte{7, ReadHoldingRegisters, 2, 1, 2})...))
	f.Add(byte(6), Frame([]byte{7, 6 | Exception, 2}))
	f.Add(byte(0x41), Frame([]byte{7, 0x41, 1, 2, 3}))
	f.Fuzz(func(t *testing.T, function byte, line []byte) {
		m := &Master{received: slices.Clone(line)}
		m.units[7].unanswered = []sent{{form: formOfRequest(ReadRequest(7, function, 0, 1))}}
		response := m.next()
		if response == nil {
			return
		}
		if response[0] != 7 || response[1]&^Exception != function ||
			!bytes.Contains(line, Frame(response)) || m.next() != nil {
			t.Errorf("%x is taken for the response", response)
		}
	})
}
