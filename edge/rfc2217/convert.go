package rfc2217

import (
	"encoding/binary"
	"strings"
	"time"

	"weir/edge/serialport"
)

// pollInterval is how often control lines and error counters are polled. Drivers do not report
// changes to them.
const pollInterval = 100 * time.Millisecond

// parities lists the parities in the order of their RFC 2217 codes, which start at 1.
const parities = "noems"

func parityCode(p serialport.Parity) byte { return byte(1 + strings.IndexByte(parities, byte(p))) }

func flowCode(f serialport.Flow) byte {
	switch f {
	case serialport.RTSCTS:
		return FlowRTS
	case serialport.XONXOFF:
		return FlowXON
	}
	return FlowNone
}

// withSetting returns the mode that results from applying a command. Unknown commands and values
// leave it unchanged.
func withSetting(m serialport.Mode, e Event) serialport.Mode {
	if len(e.Value) == 0 {
		return m
	}
	v := e.Value[0]
	switch {
	case e.Code == SetBaud && len(e.Value) == 4 && binary.BigEndian.Uint32(e.Value) > 0:
		m.Speed = int(min(binary.BigEndian.Uint32(e.Value), serialport.MaxSpeed+1))
	case e.Code == SetBits && v > 0:
		m.Bits = int(v)
	case e.Code == SetParity && v > 0 && int(v) <= len(parities):
		m.Parity = serialport.Parity(parities[v-1])
	case e.Code == SetStop && v > 0:
		m.Stop = int(v)
	case e.Code == SetControl:
		switch v {
		case FlowNone:
			m.Flow = serialport.NoFlow
		case FlowXON:
			m.Flow = serialport.XONXOFF
		case FlowRTS:
			m.Flow = serialport.RTSCTS
		}
	}
	return m
}

// setting returns the encoded value of the setting in m that code refers to.
func setting(m serialport.Mode, code Code) []byte {
	switch code {
	case SetBaud:
		return binary.BigEndian.AppendUint32(nil, uint32(m.Speed))
	case SetBits:
		return []byte{byte(m.Bits)}
	case SetParity:
		return []byte{parityCode(m.Parity)}
	case SetStop:
		return []byte{byte(m.Stop)}
	}
	return []byte{flowCode(m.Flow)}
}

func modemBits(in serialport.Inputs) byte {
	return setBits(map[byte]bool{ModemCTS: in.CTS, ModemDSR: in.DSR, ModemRI: in.RI, ModemCD: in.CD})
}

func setBits(bits map[byte]bool) (b byte) {
	for bit, on := range bits {
		if on {
			b |= bit
		}
	}
	return b
}
