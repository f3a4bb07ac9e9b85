package edge

import (
	"maps"

	"weir/edge/source"
	"weir/edge/source/iec62056"
	"weir/edge/source/modbus"
	"weir/edge/source/mqtt"
	"weir/edge/source/serial"
)

// sources are the kinds of sources, by what their addresses begin with: those that every program
// has, and its own. Each costs a small machine room: what needs a large library is in Queues.
func (sh Shell) sources() map[string]source.Open {
	all := map[string]source.Open{
		"file":     source.OpenFile,
		"http":     source.OpenWebhook,
		"iec62056": iec62056.Open,
		"modbus":   modbus.Open,
		"mqtt":     mqtt.Open,
		"rfc2217":  serial.Open,
		"serial":   serial.Open,
		"stdin":    source.From(sh.In),
		"tcp":      source.OpenTCP,
		"udp":      source.OpenUDP,
	}
	maps.Copy(all, sh.Queues)
	return all
}
