package settings

import (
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

// FORMER PACKAGE option reads the options behind the question mark of an address, each once, and
// refuses those that nobody has asked for.

// SetQuery are the options of an address. The first that is wrong is kept as the error of all.
type SetQuery struct {
	values url.Values
	known  []string
	err    error
}

// QueryOf are the options of an address.
func QueryOf(at Address) *SetQuery { return &SetQuery{values: at.Options} }

// Fail notes what is wrong with an option.
func (o *SetQuery) Fail(format string, args ...any) {
	if o.err == nil {
		o.err = fmt.Errorf(format, args...)
	}
}

// Text takes an option, empty if it is not there.
func (o *SetQuery) Text(name string) string {
	o.known = append(o.known, name)
	return o.values.Get(name)
}

// Number takes a number within bounds.
func (o *SetQuery) Number(name string, usual, least, most int) int {
	text := o.Text(name)
	if text == "" {
		return usual
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		o.Fail("%s=%s: it is a number from %d to %d", name, text, least, most)
	}
	return n
}

// Duration takes a time.
func (o *SetQuery) Duration(name string, usual time.Duration) time.Duration {
	text := o.Text(name)
	if text == "" {
		return usual
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		o.Fail("%s=%s: it is a time such as 50ms or 10m", name, text)
	}
	return d
}

// Yes takes what is true or false, which is usual.
func (o *SetQuery) Yes(name string) bool {
	text := o.Text(name)
	if text != "" && text != "true" && text != "false" {
		o.Fail("%s=%s: it is true or false", name, text)
	}
	return text == "true"
}

// List takes a,b,c.
func (o *SetQuery) List(name string) []string { return Split(o.Text(name)) }

// Split reads a,b,c.
func Split(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

// Units reads the numbers of Modbus devices, such as 1,5-9.
func Units(text string) (all []uint8, err error) {
	for _, part := range Split(text) {
		first, last, ranged := strings.Cut(part, "-")
		if !ranged {
			last = first
		}
		a, err1 := strconv.ParseUint(first, 10, 8)
		b, err2 := strconv.ParseUint(last, 10, 8)
		if err1 != nil || err2 != nil || a > b {
			return nil, fmt.Errorf("%q are no units: they are numbers from 0 to 255, such as 3 or 1,5-9",
				text)
		}
		for ; a <= b; a++ {
			all = append(all, uint8(a))
		}
	}
	return all, nil
}

// Networks are those from which connections are taken.
type Networks []netip.Prefix

// Allowed takes the networks of allow=.
func (o *SetQuery) Allowed() (all Networks) {
	for _, text := range o.List("allow") {
		if a, err := netip.ParseAddr(text); err == nil {
			all = append(all, netip.PrefixFrom(a, a.BitLen()))
		} else if p, err := netip.ParsePrefix(text); err == nil {
			all = append(all, p)
		} else {
			o.Fail("allow=%s: it is an address or a network such as 10.1.0.0/16", text)
		}
	}
	return all
}

// Has says whether an address is in one of them, or there are none.
func (n Networks) Has(a netip.Addr) bool {
	return len(n) == 0 || slices.ContainsFunc(n, func(p netip.Prefix) bool {
		return p.Contains(a.Unmap())
	})
}

// Host checks the address of another machine.
func (o *SetQuery) Host(target string) string {
	host, port, err := net.SplitHostPort(target)
	if err != nil || host == "" {
		o.Fail("%q is no address: write it as host:4001", target)
	}
	o.port(port)
	return target
}

func (o *SetQuery) port(text string) {
	if n, err := strconv.Atoi(text); err != nil || n < 0 || n > 65535 {
		o.Fail("%q is no port", text)
	}
}

// End says what is wrong, also with an option that nobody has taken.
func (o *SetQuery) End() error {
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
