package serialserver

import (
	"path/filepath"
	"strconv"

	"weir/edge/settings"
)

// terminal is a virtual port. Its name is a link that stays where it is.
type terminal struct {
	link string
	mode uint32 // who may use it
}

// DefaultPermissions let the owner and the group use a virtual port.
const DefaultPermissions = "660"

func parsePTY(at settings.Address, o *settings.SetQuery) Mode {
	text := o.Text("mode")
	if text == "" {
		text = DefaultPermissions
	}
	mode, err := strconv.ParseUint(text, 8, 9)
	if err != nil {
		o.Fail("mode=%s: it is who may read and write, such as 660 or 666", text)
	}
	if !filepath.IsAbs(at.Target) {
		o.Fail("%q: a virtual port needs its whole name, such as /run/weir/scale1", at.Target)
	}
	return &terminal{link: at.Target, mode: uint32(mode)}
}
