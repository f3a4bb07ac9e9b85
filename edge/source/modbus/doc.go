// Package modbus implements the modbus: source, which polls the registers of devices over a serial
// line or TCP.
//
// The configured registers are planned into as few requests as possible: adjacent ones are read
// together, even across small holes. If a device rejects the addresses in a hole, each contiguous
// range is read separately from then on.
//
// The source needs exclusive use of a serial port. To share the line with other programs, poll it
// through the Modbus bridge of package serialserver.
package modbus
