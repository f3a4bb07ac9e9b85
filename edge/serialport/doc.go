// Package serialport lets many clients use one serial port, each at its own pace.
//
//	        Run opens, reads and closes              Write: who has the turn
//	Port ------> received --+--> Client --> socket, frames <----.
//	  ^                     +--> Client --> socket              |
//	  |                     '--> recorder: every byte, both ways|
//	  '---------------------------------------------------------'
//
// The line never waits for a client: one that does not read has 256 KiB and is then cut off. A
// client that writes holds the line until it is answered, so requests are never torn into each
// other. A port that is gone is opened anew, also when it was plugged in elsewhere, if its name is
// one of /dev/serial/by-id.
//
// It knows ports by an interface, and no sockets: edge/serialserver has those.
package serialport
