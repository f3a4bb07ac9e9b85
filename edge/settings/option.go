package settings

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// OptionReader reads the typed options of an address. It remembers the first error, which End
// returns. End also rejects options that are repeated or were never read.
type OptionReader struct {
	values url.Values
	known  []string
	err    error
}

// NewOptionReader returns a reader for the options of an address.
func NewOptionReader(at Address) *OptionReader { return &OptionReader{values: at.Options} }

// Fail records an error, unless one has already been recorded.
func (o *OptionReader) Fail(format string, args ...any) {
	o.err = cmp.Or(o.err, fmt.Errorf(format, args...))
}

// Text returns an option's value, or "" if it is not set.
func (o *OptionReader) Text(name string) string {
	o.known = append(o.known, name)
	return o.values.Get(name)
}

// Number returns an integer option, which must be between lo and hi inclusive. It returns def if
// the option is not set.
func (o *OptionReader) Number(name string, def, lo, hi int) int {
	text := o.Text(name)
	if text == "" {
		return def
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < lo || n > hi {
		o.Fail("%s=%s: it must be a number from %d to %d", name, text, lo, hi)
	}
	return n
}

// Duration returns a non-negative duration option, or def if it is not set.
func (o *OptionReader) Duration(name string, def time.Duration) time.Duration {
	text := o.Text(name)
	if text == "" {
		return def
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		o.Fail("%s=%s: it must be a duration such as 50ms or 10m", name, text)
	}
	return d
}

// Bool returns a boolean option, which defaults to false.
func (o *OptionReader) Bool(name string) bool {
	text := o.Text(name)
	if text != "" && text != "true" && text != "false" {
		o.Fail("%s=%s: it must be true or false", name, text)
	}
	return text == "true"
}

// List returns the elements of a comma-separated option.
func (o *OptionReader) List(name string) []string { return Split(o.Text(name)) }

// Split splits a comma-separated list. It returns nil for an empty text.
func Split(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

// Units parses a list of Modbus unit IDs, such as 1,5-9.
func Units(text string) (all []uint8, err error) {
	for _, part := range Split(text) {
		first, last, ranged := strings.Cut(part, "-")
		if !ranged {
			last = first
		}
		a, err1 := strconv.ParseUint(first, 10, 8)
		b, err2 := strconv.ParseUint(last, 10, 8)
		if err1 != nil || err2 != nil || a > b {
			return nil,
				fmt.Errorf("%q is not a list of units: use numbers from 0 to 255, such as 3 or 1,5-9",
					text)
		}
		for ; a <= b; a++ {
			all = append(all, uint8(a))
		}
	}
	return all, nil
}

// Networks is an allowlist of IP prefixes.
type Networks []netip.Prefix

// Allowed returns the allowlist in the option allow.
func (o *OptionReader) Allowed() (all Networks) {
	for _, text := range o.List("allow") {
		if a, err := netip.ParseAddr(text); err == nil {
			all = append(all, netip.PrefixFrom(a, a.BitLen()))
		} else if p, err := netip.ParsePrefix(text); err == nil {
			all = append(all, p)
		} else {
			o.Fail("allow=%s: it must be an address or a network such as 10.1.0.0/16", text)
		}
	}
	return all
}

// Allows reports whether a is in one of the networks. An empty list allows every address.
func (n Networks) Allows(a netip.Addr) bool {
	return len(n) == 0 || slices.ContainsFunc(n, func(p netip.Prefix) bool {
		return p.Contains(a.Unmap())
	})
}

// Host checks that target has the form host:port, and returns it.
func (o *OptionReader) Host(target string) string {
	host, port, err := net.SplitHostPort(target)
	if err != nil || host == "" {
		o.Fail("%q is not an address: write it as host:4001", target)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		o.Fail("%q is not a port", port)
	}
	return target
}

// End returns the first recorded error, or an error for an unknown or repeated option.
func (o *OptionReader) End() error {
	for _, name := range slices.Sorted(maps.Keys(o.values)) {
		if !slices.Contains(o.known, name) {
			slices.Sort(o.known)
			o.Fail("it has no option %q: it has %s", name, strings.Join(o.known, ", "))
		}
		if len(o.values[name]) > 1 {
			o.Fail("%s is set twice", name)
		}
	}
	return o.err
}
