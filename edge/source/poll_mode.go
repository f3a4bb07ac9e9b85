package source

import (
	"weir/edge/serialport"
	"weir/edge/settings"
)

// SerialMode removes the serial mode, such as 9600,8n1, from the options of an address and parses
// it. The mode is the option that starts with a digit. If there is none, it returns def.
func SerialMode(at *settings.Address, def serialport.Mode) (m serialport.Mode, err error) {
	m = def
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
