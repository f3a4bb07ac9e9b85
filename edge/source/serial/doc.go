// Package serial implements the serial: and rfc2217: sources, which read a local or a remote serial
// port.
//
// The source runs a serialport.Line. One client of the line splits the device's output into
// records, and the endpoints of package serialserver share the line with other programs. All
// traffic can also be recorded through the Record receiver of source.Env.
//
// Anything that the device sends while the port is disconnected or the machine is off is lost. A
// gap is recorded whenever the port is reopened, and when the driver reports receive errors.
package serial
