// Package modbus implements the modbus: source, which polls the registers of devices over a serial
// line or TCP.
//
// The configured registers are planned into as few requests as possible: adjacent ones are read
// together, even across small holes. If a device rejects the addresses in a hole, each contiguous
// range is read separately from then on.
//
// The source must never take a late response for the response to a later request. Modbus TCP has
// transaction numbers for that purpose, and package rtu does without them.
//
// The sources of one process that use RTU on the same port or address share a link and take turns.
// A serial port is locked against other programs. To share the line with them, poll it through the
// Modbus bridge of package serialserver.
package modbus
