// Package serialserver makes a serial line available to other programs and machines, through the
// endpoints that serial device servers commonly offer:
//
//	tcp:      raw bytes for several clients
//	rfc2217:  the same, and clients can configure the port
//	pty:      a local virtual port
//	connect:  outgoing connections to up to 8 hosts
//	pair:     a virtual cable to another gateway's port
//	udp:      datagrams
//	modbus:   a bridge from Modbus TCP to Modbus RTU
//
// Parse turns addresses into Endpoints, and Endpoints.Run serves them as clients of a
// serialport.Line. An endpoint that fails, for example because its TCP port is in use, is retried
// and must never stop the others.
package serialserver
