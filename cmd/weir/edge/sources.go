package edge

import (
	"maps"

	"weir/edge/source"
	"weir/edge/source/iec62056"
	"weir/edge/source/modbus"
	"weir/edge/source/mqtt"
	"weir/edge/source/serial"
)

// sources returns the source types by address scheme: the common ones and ExtraSources. The common
// ones add to the size of weir-edge, so a source that needs a large library belongs in
// ExtraSources.
func (sh Shell) sources() map[string]source.Open {
	all := map[string]source.Open{
		"file":     source.OpenFile,
		"http":     source.OpenWebhook,
		"iec62056": iec62056.Open,
		"modbus":   modbus.Open,
		"mqtt":     mqtt.Open,
		"rfc2217":  serial.Open,
		"serial":   serial.Open,
		"stdin":    source.FromReader(sh.In),
		"tcp":      source.OpenTCP,
		"udp":      source.OpenUDP,
	}
	maps.Copy(all, sh.ExtraSources)
	return all
}
