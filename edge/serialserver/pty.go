package serialserver

import (
	"cmp"
	"path/filepath"
	"strconv"

	"weir/edge/settings"
)

// terminal is a virtual port: a pseudo-terminal and a symbolic link to it with a stable path.
type terminal struct {
	link string
	mode uint32 // file permissions
}

// DefaultPermissions allows the owner and the group to use a virtual port.
const DefaultPermissions = "660"

func parsePTY(at settings.Address, o *settings.OptionReader) Endpoint {
	text := cmp.Or(o.Text("mode"), DefaultPermissions)
	mode, err := strconv.ParseUint(text, 8, 9)
	if err != nil {
		o.Fail("mode=%s: it must be octal file permissions, such as 660 or 666", text)
	}
	if !filepath.IsAbs(at.Target) {
		o.Fail("%q: a virtual port needs an absolute path, such as /run/weir/scale1", at.Target)
	}
	return &terminal{link: at.Target, mode: uint32(mode)}
}
