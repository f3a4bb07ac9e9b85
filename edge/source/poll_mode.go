package source

import (
	"weir/edge/serialport"
	"weir/edge/settings"
)

// Mode takes the mode of a serial line from the options of an address, such as 9600,8n1: it is the
// one that begins with a digit.
func Mode(at *settings.Address, usual serialport.Mode) (m serialport.Mode, err error) {
	m = usual
	for name := range at.Options {
		if name == "" || name[0] < '0' || name[0] > '9' {
			continue
		}
		if m, err = serialport.ParseMode(name); err != nil {
			return m, err
		}
		delete(at.Options, name)
	}
	return m, nil
}
