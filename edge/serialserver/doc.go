// Package serialserver lets programs and machines use a serial line, in the ways that serial
// servers have.
//
//	tcp:     a server for several programs       connect: bytes go to up to 8 hosts
//	rfc2217: the same, and they may set the port pair:    another gateway's port, as if by cable
//	pty:     a virtual port of this machine      udp:     datagrams
//	modbus:  Modbus TCP for devices that speak Modbus RTU
//
//	addresses --> Parse --> modes --> Run --> clients of a line.Line
//
// Each mode is a file. One that fails, such as by a port that another program has, is tried again
// and stops no other.
package serialserver
