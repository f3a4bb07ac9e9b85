// Package rfc2217 implements RFC 2217, the protocol for using and configuring a serial port over
// Telnet, with the parts of RFC 854, 856 and 858 that it needs.
//
// Decoder splits the bytes of a connection into data, option negotiations and port commands, and
// the Append functions encode them. Neither performs any I/O. Dial implements the client end of a
// connection, as a serialport.Port, and the server end is in server.go.
package rfc2217
