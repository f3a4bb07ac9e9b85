// Package serialport multiplexes one serial port among many clients, each of which reads at its own
// pace.
//
// A Line owns the port. Line.Run opens and reads it, and copies the received bytes into the buffer
// of each Client. An optional recorder captures the traffic in both directions. A port that
// disappears is reopened. This works even if the adapter is plugged into another socket, provided
// that its name is in /dev/serial/by-id.
//
// A slow client must never stall the line. It gets a buffer of 256 KiB and a short grace period,
// and is then disconnected.
//
// Writes are arbitrated by a Policy. By default, a client that writes holds the line until the
// device has responded, so that requests are never interleaved.
//
// The package accesses ports through the Port interface, and OpenTTY opens local ones. It must
// never use sockets; network endpoints belong in package serialserver.
package serialport
