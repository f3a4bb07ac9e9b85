package rtu

import (
	"encoding/binary"
	"slices"
)

const (
	// MaxPDU is the maximum size of a request or response without its framing.
	MaxPDU = 253
	// Exception is the bit of the function code that marks an exception response.
	Exception = 0x80

	minFrame = 5
	maxFrame = 1 + MaxPDU + 2
)

// The function codes that read.
const (
	ReadCoils = 1 + iota
	ReadDiscreteInputs
	ReadHoldingRegisters
	ReadInputRegisters
)

// ReadRequest returns the unit ID and PDU of a request to read count items from an address.
func ReadRequest(unit, function byte, address, count uint16) []byte {
	request := binary.BigEndian.AppendUint16([]byte{unit, function}, address)
	return binary.BigEndian.AppendUint16(request, count)
}

// Frame returns a unit ID and a PDU followed by their CRC.
func Frame(message []byte) []byte {
	return binary.LittleEndian.AppendUint16(slices.Clone(message), crc(message))
}

// form is what the response to a request reveals about that request.
type form struct {
	function byte
	size     int // byte count of a read; 0 for other functions
}

func formOfRequest(request []byte) form {
	f := form{function: request[1]}
	if len(request) != 6 {
		return f
	}
	switch count := int(binary.BigEndian.Uint16(request[4:])); f.function {
	case ReadCoils, ReadDiscreteInputs:
		f.size = (count + 7) / 8
	case ReadHoldingRegisters, ReadInputRegisters:
		f.size = 2 * count
	}
	return f
}

// formOfResponse returns the form of a response. An exception keeps its marked function code, so
// that it equals the form of no request.
func formOfResponse(response []byte) form {
	if function := response[1]; function >= ReadCoils && function <= ReadInputRegisters {
		return form{function, int(response[2])}
	}
	return form{function: response[1]}
}

// responseAt returns the length of the complete and intact response at the start of got, including
// its CRC, or 0. got has at least minFrame bytes.
func responseAt(got []byte) int {
	n := len(got) // the length is unknown for a vendor's function
	switch function := got[1]; {
	case function&Exception != 0:
		n = minFrame
	case function <= 4 || function == 0x0C || function == 0x11 || function == 0x14 ||
		function == 0x15 || function == 0x17:
		n = 3 + int(got[2]) + 2
	case function == 5 || function == 6 || function == 8 || function == 0x0B || function == 0x0F ||
		function == 0x10:
		n = 8
	case function == 0x16:
		n = 10
	}
	if n > len(got) || binary.LittleEndian.Uint16(got[n-2:]) != crc(got[:n-2]) {
		return 0
	}
	return n
}

// crc computes the CRC-16 of Modbus RTU.
func crc(data []byte) uint16 {
	sum := uint16(0xFFFF)
	for _, b := range data {
		sum ^= uint16(b)
		for range 8 {
			odd := sum & 1
			if sum >>= 1; odd != 0 {
				sum ^= 0xA001
			}
		}
	}
	return sum
}
